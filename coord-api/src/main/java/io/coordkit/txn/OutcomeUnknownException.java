package io.coordkit.txn;

import io.coordkit.txn.internal.OtherWorkException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the caller needs the outcome of a transaction, and it is not known here. The transaction may be committed.
 * So do not repeat the work under another global id. Ask {@link TxnService#outcome} later.
 */
public final class OutcomeUnknownException extends TxnException {
    private static final long serialVersionUID = 1L;

    private final String gid;

    /** Creates the exception for the transaction with that global id. */
    public OutcomeUnknownException(String gid, @Nullable Throwable cause) {
        super(
                cause instanceof OtherWorkException
                        ? String.valueOf(cause.getMessage())
                        : "The outcome of transaction '" + gid
                                + "' is not known here, and it may be committed. Ask outcome(gid)"
                                + " before you repeat the work under another gid",
                cause);
        this.gid = gid;
    }

    /** The transaction's global id. */
    public String gid() {
        return gid;
    }
}
