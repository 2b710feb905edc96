package io.coordkit.jdbc.internal.notify;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.sql.DatabaseKind;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells other processes that a queue in one table has new work, so that they need not wait for their next poll. A hint
 * may be lost, so the polls give all guarantees. Only PostgreSQL has hints; on other databases, this class does nothing.
 *
 * <p>A hint is sent after the commit, never in the transaction that has written the work. That commit would hold the
 * server's one lock for notifications while it waits for the disk, and could not be prepared.
 *
 * <p>Every account of the database can listen, so the payload names only the queue: {@code SCHEMA.TABLE QUEUE}. Processes
 * of different releases exchange it. Thread-safe.
 */
public final class Hints implements AutoCloseable {
    static final String CHANNEL = "coordkit_hint";

    private static final StatementTimeouts LIMITS = StatementTimeouts.atMost(Duration.ofSeconds(5));
    private static final Logger log = LoggerFactory.getLogger(Hints.class);

    private final String prefix;
    private final @Nullable HintSender sender;
    private final @Nullable NotificationListener listener;
    private final Receiver receiver = new Receiver();
    private final Map<String, Runnable> byPayload = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    private Hints(QualifiedTable table, @Nullable HintSender sender, @Nullable NotificationListener listener) {
        this.prefix = table.schema() + "." + table.name() + " ";
        this.sender = sender;
        this.listener = listener;
    }

    /** Call this during {@link SqlClient#start}. It starts no thread, and keeps no connection. */
    public static Hints open(SqlClient client, SqlSession session, QualifiedTable table) throws SQLException {
        if (session.dialect().kind() != DatabaseKind.POSTGRESQL || !hasFunctions(client, session)) {
            return new Hints(table, null, null);
        }
        SqlExecutor executor = client.sqlExecutor(ConnectionUse.STATEMENTS, LIMITS);
        return new Hints(table, new HintSender(executor, client.threads()), NotificationListener.of(client));
    }

    /** A missing function would fail the application's own transaction later. */
    private static boolean hasFunctions(SqlClient client, SqlSession session) throws SQLException {
        try {
            HintSender.requireFunctions(session);
            return true;
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION) {
                throw e;
            }
            log.info(
                    "{} cannot tell when a transaction has committed, so this process uses only polls for signals and"
                            + " messages between processes: {}",
                    client.database(),
                    SqlFailureKind.reason(e));
            return false;
        }
    }

    /** Returns the hint for one write to the queue. Use {@link Hint#NONE} if this process does the work itself. */
    public Hint forQueue(String queue) {
        return sender == null ? Hint.NONE : new Hint(sender, prefix + queue);
    }

    /** Runs the action for each hint that names the queue, until {@link #close}. The action must not block. */
    public void listen(String queue, Runnable action) {
        if (listener != null) {
            byPayload.put(prefix + queue, action);
            listener.add(receiver);
            listener.start();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        if (sender != null) {
            sender.close();
        }
        if (listener != null) {
            listener.remove(receiver);
        }
    }

    private final class Receiver implements NotificationListener.Subscriber {
        @Override
        public String channel() {
            return CHANNEL;
        }

        @Override
        public boolean isActive() {
            return !isClosed;
        }

        @Override
        public boolean needsRoom() {
            return true;
        }

        /** The next poll finds what was missed. A scan for each new connection would burden an idle application. */
        @Override
        public void listening() {}

        @Override
        public void received(String payload) {
            byPayload.getOrDefault(payload, () -> {}).run();
        }
    }
}
