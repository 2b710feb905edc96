package io.coordkit.outbox;

import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages to an {@link Outbox}. Every outbox is a writer, and {@link Outbox#withHeaders} also returns one.
 * Thread-safe.
 *
 * <p>On MySQL and MariaDB, a rollback can delay keys that are new or were not used lately. Suppose that transaction B
 * waits for A, which has the same new key, and A rolls back. Until B ends, a transaction with another new key may have
 * to wait, and a third one with the same key can fail with a deadlock.
 */
public interface MessageWriter {

    /**
     * Writes a message in the connection's open transaction. The connection must lead to the database of the outbox.
     * This process need not know the destination; any process that knows it delivers the message.
     *
     * <p>A key stays locked until the transaction ends. So transactions with the same key wait for each other. They can
     * deadlock if they use several keys in different orders.
     *
     * @param destination 1 to 64 printable ASCII characters without spaces
     * @param key 1 to 255 bytes in UTF-8; null if the order does not matter
     * @param message at most {@link Message#MAX_BYTES}
     * @return the {@link Message#id}
     * @throws IllegalStateException if the connection is in auto-commit mode or leads to another database, or the
     *     outbox is closed
     * @throws SQLException if the database fails. Roll the transaction back
     */
    String send(Connection connection, String destination, @Nullable String key, byte[] message) throws SQLException;

    /** As {@link #send(Connection, String, String, byte[])}, for an object that the codec converts to bytes. */
    default <T> String send(Connection connection, String destination, @Nullable String key, Codec<T> codec, T message)
            throws SQLException {
        return send(connection, destination, key, MessageLimits.content(codec, message));
    }

    /**
     * As {@link #send(Connection, String, String, byte[])}, in this thread's current transaction. That is the
     * transaction of {@link Outbox#inTransaction}, or that of Spring or JTA on the data source of the outbox.
     *
     * <p>In a listener that runs after the end of that transaction, the message commits at once, in a transaction of its
     * own. It is then lost if the process dies between the two commits.
     *
     * @throws IllegalStateException if there is no such transaction
     * @throws io.coordkit.txn.TxnException if the database fails. Roll the transaction back
     */
    String send(String destination, @Nullable String key, byte[] message);

    /** As {@link #send(String, String, byte[])}, for an object that the codec converts to bytes. */
    default <T> String send(String destination, @Nullable String key, Codec<T> codec, T message) {
        return send(destination, key, MessageLimits.content(codec, message));
    }
}
