package io.coordkit.txn;

import org.jspecify.annotations.Nullable;

/**
 * A participant had no capacity for a call. Too many other calls were waiting, or the rows that the call needed stayed
 * locked. The coordinator retries the call. If the participant is still busy at the transaction's deadline, the
 * transaction is aborted with {@link AbortCode#BUSY}.
 */
public final class ParticipantBusyException extends TxnException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message names the transaction and the participant
     */
    public ParticipantBusyException(String message, @Nullable Throwable cause) {
        super(Kind.REFUSED, message, cause);
    }
}
