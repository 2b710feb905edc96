package io.coordkit.txn.core.internal.sql;

import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.time.Duration;

/** The votes that are collected in the database transaction of a commit, just before its insert. Thread-safe. */
public interface LastVotes {
    /** Whether the transaction must have the lock on the log's table before the votes. */
    boolean locksLog();

    /** The rest of the transaction's timeout. */
    Duration timeLeft();

    /**
     * Returns if all have voted yes. A second call asks nobody.
     *
     * @throws TxnException otherwise. The commit must not be written then
     */
    void collect();

    /** Notes that the log's table has stayed locked, and returns the exception that ends the attempt to commit. */
    TxnException logIsLocked(SQLException cause);
}
