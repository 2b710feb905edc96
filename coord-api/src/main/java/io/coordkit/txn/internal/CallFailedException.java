package io.coordkit.txn.internal;

import io.coordkit.txn.TxnException;

/** Only names the call in which its cause was thrown. So {@link FailureText} leaves this exception out. */
public final class CallFailedException extends TxnException {
    private static final long serialVersionUID = 1L;

    /** @param call names the call, and says that it has failed */
    public CallFailedException(String call, Throwable cause) {
        super(call + ": " + FailureText.of(cause), cause);
    }
}
