package io.coordkit.jdbc.internal.xa;

import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Connections to one database that run no branches. They are used for queries, for recovery, and for ending other
 * connections. They are available even if all connections for branches are in use. A few stay open for later tasks,
 * and are used again only if their server has not become read-only. Thread-safe.
 */
public final class ControlConnections implements AutoCloseable {
    private static final int KEPT = 2;

    private final XaConnector connector;
    private final Queue<XaSession> idle = new ArrayBlockingQueue<>(KEPT);
    private volatile boolean closed;

    public ControlConnections(XaConnector connector) {
        this.connector = connector;
    }

    /**
     * A task that needs one connection.
     *
     * @param <T> the type of the result
     * @param <X> the type of exceptions that the task throws in addition to SQL exceptions
     */
    @FunctionalInterface
    public interface Task<T, X extends Exception> {
        T run(XaSession connection) throws SQLException, X;
    }

    /** Runs a task on a connection. Closes the connection if the task fails. */
    public <T, X extends Exception> T run(Task<T, X> task) throws SQLException, X {
        try {
            XaSession connection = borrow();
            boolean done = false;
            try {
                T result = task.run(connection);
                done = true;
                return result;
            } finally {
                if (done) {
                    giveBack(connection);
                } else {
                    connection.close();
                }
            }
        } catch (TxnException e) {
            throw e;
        } catch (RuntimeException e) {
            if (e.getCause() instanceof SQLException) { // some drivers report a lost connection in this way
                throw new SQLException(e.getMessage(), e);
            }
            throw e;
        }
    }

    /** Whether the server of a task's connection is read-only. If it is, the pool for branches is emptied. */
    public boolean isReadOnly(XaSession connection) throws SQLException {
        return connector.switchover().isReadOnly(connection);
    }

    private XaSession borrow() throws SQLException {
        for (XaSession kept = idle.poll(); kept != null; kept = idle.poll()) {
            if (connector.switchover().isUsable(kept)) {
                return kept;
            }
            kept.close();
        }
        return connector.connect();
    }

    private void giveBack(XaSession connection) {
        if (!idle.offer(connection)) {
            connection.close();
        } else if (closed) {
            closeIdle();
        }
    }

    private void closeIdle() {
        for (XaSession kept = idle.poll(); kept != null; kept = idle.poll()) {
            kept.close();
        }
    }

    /** Closes idle connections. Later tasks still run, each on a connection of its own. */
    @Override
    public void close() {
        closed = true;
        closeIdle();
    }
}
