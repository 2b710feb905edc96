package io.coordkit.outbox;

import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * An idempotent consumer (inbox), which deduplicates messages so that each takes effect only once at a receiver. For
 * example, the message "add 10 points" arrives twice. The receiver calls {@code once} with the message's ID both times,
 * and only the first call adds the points. This also works for requests with an idempotency key.
 *
 * <p>The ID is stored in the same transaction as the receiver's writes. A concurrent call with the same ID waits until
 * that transaction has ended.
 *
 * <p>On MySQL and MariaDB, a duplicate can delay calls with other IDs. This happens if the duplicate waits for the
 * first call, and that call rolls back. The database then gives the duplicate a gap lock, which blocks neighbouring IDs
 * until its transaction ends. {@code once} releases this lock before the work if it has begun the transaction itself,
 * and the wait took over 250 ms.
 *
 * <p>An ID is 1 to 255 bytes in UTF-8. It is forgotten when no call with it has committed for the retention period, by
 * default 7 days. A later duplicate takes effect again. Thread-safe.
 */
public interface Inbox {

    /**
     * Runs the work in the connection's open transaction, unless a transaction with this ID has committed. If this
     * method throws an exception, roll the transaction back. The ID can then be used again.
     *
     * @return true if the work has run; false for a duplicate
     * @throws IllegalStateException if the connection is in auto-commit mode
     */
    boolean once(Connection connection, String id, Action work) throws SQLException;

    /**
     * As {@link #once(Connection, String, Action)}, and stores the result of the work. A duplicate gets the stored
     * result. Only the IDs are compared, and not the requests. If two customers send the same ID, the second one would
     * get the result of the first. So make the caller's identity a part of the ID.
     *
     * @param codec converts the result to at most {@link Message#MAX_BYTES}
     * @throws IllegalArgumentException if the codec cannot write the new result and read it back
     * @throws IllegalStateException also if the ID was used without a result, or the codec cannot read the result
     */
    <T> T once(Connection connection, String id, Codec<T> codec, Outbox.Work<T> work) throws SQLException;

    /**
     * As {@link #once(Connection, String, Action)}, in this thread's current transaction. Without a current
     * transaction, or after its end, it runs as {@link Outbox#inTransaction} does, and has committed when it returns.
     */
    boolean once(String id, Action work) throws SQLException;

    /**
     * As {@link #once(Connection, String, Codec, Outbox.Work)}, but without a connection from the caller. It uses this
     * thread's current transaction, or a new one if there is none; see {@link #once(String, Action)}.
     */
    <T> T once(String id, Codec<T> codec, Outbox.Work<T> work) throws SQLException;

    /** Work in an open database transaction that has no result. */
    @FunctionalInterface
    interface Action {
        /** Does the work. Must not end the transaction. */
        void run(Connection connection) throws SQLException;
    }
}
