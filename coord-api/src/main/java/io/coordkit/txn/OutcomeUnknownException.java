package io.coordkit.txn;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the caller needs the outcome of a transaction, but this process does not know it. The transaction may have
 * committed. So do not retry it under another transaction ID ({@code gid}). Ask {@link TxnService#outcome} later.
 */
public final class OutcomeUnknownException extends TxnException {
    private static final long serialVersionUID = 1L;

    private final String gid;

    /** Creates the exception for the transaction with that ID. */
    public OutcomeUnknownException(String gid, @Nullable Throwable cause) {
        super(
                "The outcome of transaction '" + gid + "' is not known here, and it may be committed. Ask outcome(gid)"
                        + " before you repeat the work under another gid",
                cause);
        this.gid = gid;
    }

    /** The transaction ID. */
    public String gid() {
        return gid;
    }
}
