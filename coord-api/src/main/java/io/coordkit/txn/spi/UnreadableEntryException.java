package io.coordkit.txn.spi;

import io.coordkit.txn.TxnException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when an entry of the log has an unknown format or is damaged. The entry must stay in the log until a version
 * that can read it starts, or until an operator has checked it.
 */
public final class UnreadableEntryException extends TxnException {
    private static final long serialVersionUID = 1L;

    private final String gid;

    /**
     * Creates the exception for the entry of that transaction.
     *
     * @param why the cause in a few words, for the message
     */
    public UnreadableEntryException(String gid, String why, @Nullable Throwable cause) {
        super("Transaction '" + gid + "' cannot be read from the log: " + why, cause);
        this.gid = gid;
    }

    /** The transaction's global ID. */
    public String gid() {
        return gid;
    }
}
