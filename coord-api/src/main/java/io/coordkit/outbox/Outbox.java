package io.coordkit.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A transactional outbox, which stores messages in the caller's database transaction, and delivers them after its
 * commit.
 *
 * <p><b>Promised.</b> A message is delivered at least once after the commit, and never after a rollback. Messages with
 * the same destination and key arrive in commit order, apart from duplicates. A failed message is retried until it
 * succeeds or an operator skips it. It blocks only the later messages of its key. Any number of processes share the
 * deliveries.
 *
 * <p><b>Not promised.</b> A message can arrive twice, also after later messages of its key. An {@link Inbox} filters
 * out such duplicates. Thread-safe.
 *
 * <h2>Locked keys and generated IDs</h2>
 *
 * <p>{@code outbox.send} locks the key of its message until your transaction ends. At an isolation level above
 * {@code READ COMMITTED}, this lock can cause a serialization failure. If so, retry the transaction.
 *
 * <p>On MySQL and MariaDB, {@code outbox.send} can also wait for a transaction that uses a different key, or fail with
 * a deadlock. This is rare: your key must be new or idle (not used recently), and a transaction that also used a new or
 * idle key must have just rolled back. Messages without a key are not affected.
 *
 * <p>On MySQL and MariaDB, {@code send} and {@code Inbox.once} change the value of {@code LAST_INSERT_ID()}, so read it
 * before these calls.
 */
public interface Outbox extends MessageWriter, AutoCloseable {

    /**
     * Returns a writer whose messages have these {@linkplain Message#headers headers}. It is cheap, so each message can
     * have its own. This outbox does not change.
     *
     * @param headers at most 32, whose names and values have at most 2,048 bytes in UTF-8 together. A name has 1 to 64
     *     printable ASCII characters without spaces, and keeps its case. {@code traceparent} and names that begin with
     *     {@code coordkit-} are reserved. A value is any text
     * @throws IllegalArgumentException if the headers are outside these limits
     * @throws io.coordkit.ConfigurationException if the tables have no column for headers. The text names the script
     */
    MessageWriter withHeaders(Map<String, String> headers);

    /**
     * Runs the work in a new transaction on the database of this outbox, and commits it. The delivery of its messages
     * begins at once. If the work throws an exception, the transaction is rolled back. After a deadlock or a
     * serialization failure, the work runs again.
     *
     * <p>If this thread already has a writing transaction on that database, such as a step or a {@code @Transactional}
     * method, the work joins it. It then runs once, and its failure makes that transaction roll back.
     *
     * <p>If a JPA transaction manager uses its own connection, a statement of JPA can end the transaction early on
     * MySQL and MariaDB. This method then fails. But it cannot notice that early end if the work has run DDL or called
     * a stored procedure on the connection that it gets.
     *
     * @param work cannot commit or roll back. Each of its statements has a timeout, by default one minute. It may
     *     return null
     * @throws SQLException if the work or the database fails. After a lost connection, the commit may have succeeded
     */
    <T extends @Nullable Object> T inTransaction(Work<T> work) throws SQLException;

    /**
     * Makes this process look for messages now. Call it after you have committed a transaction yourself. Without this
     * call, the messages wait for the next poll. Does not block.
     */
    void wake();

    /**
     * Starts to deliver the messages of a destination in this process, including those that are waiting.
     *
     * @throws IllegalStateException if this outbox already has a destination of that name, or is closed
     * @throws io.coordkit.ConfigurationException if a service with another name delivers this destination from the same
     *     tables; see the setting {@code coordkit.outbox.other-services}
     * @throws io.coordkit.BackendUnreachableException if the database does not answer that check
     */
    void deliverTo(String name, Destination destination);

    /**
     * As {@link #deliverTo}, for a client that returns a future. The outbox keeps each message until its future has
     * succeeded.
     */
    default void deliverToAsync(String name, AsyncDestination destination) {
        deliverTo(name, destination);
    }

    /**
     * Returns the inbox of a receiver, in the database of this outbox. Each receiver has its own set of IDs.
     *
     * @param receiver 1 to 64 printable ASCII characters without spaces
     */
    Inbox inbox(String receiver);

    /** Returns the operators' view of the messages of all processes. */
    OutboxAdmin admin();

    /**
     * Stops the deliveries of this process. Waits up to 5 s for running deliveries, which can still use this outbox.
     * Then it interrupts them, and rejects their commits. Running transactions then get 5 s too. The remaining messages
     * are delivered by other processes, or after the next startup. Idempotent.
     */
    @Override
    void close();

    /** Work in an open database transaction that returns a result. */
    @FunctionalInterface
    interface Work<T extends @Nullable Object> {
        /** Does the work. Must not end the transaction. */
        T run(Connection connection) throws SQLException;
    }
}
