package io.coordkit.txn;

import org.jspecify.annotations.Nullable;

/**
 * Thrown to the retry of a committed transaction if it cannot return the first run's value; see
 * {@link Outcome.Committed}. The transaction has taken effect, so do not retry it under another transaction ID
 * ({@code gid}).
 */
public final class AlreadyCommittedException extends TxnException {
    private static final long serialVersionUID = 1L;

    private final String gid;

    /**
     * Creates the exception for the transaction with that ID.
     *
     * @param cause the failure of this run's body, if it has failed
     */
    public AlreadyCommittedException(String gid, @Nullable Throwable cause) {
        super(
                "An earlier run has committed transaction '" + gid + "', but this retry cannot return its value."
                        + " Use runOrLoad to load the value from your tables, or let the body return a text, a number"
                        + " or a UUID",
                cause);
        this.gid = gid;
    }

    /** The transaction ID. */
    public String gid() {
        return gid;
    }
}
