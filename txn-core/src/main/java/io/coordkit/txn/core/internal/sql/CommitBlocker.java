package io.coordkit.txn.core.internal.sql;

import java.sql.SQLException;

/** Keeps the name of a type that a released method of {@code BorrowedConnection} takes. */
public final class CommitBlocker {
    private CommitBlocker() {}

    /** Asks the database whether it would commit. */
    @FunctionalInterface
    public interface Check {
        void run() throws SQLException;
    }
}
