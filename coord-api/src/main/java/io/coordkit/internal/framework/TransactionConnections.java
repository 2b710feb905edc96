package io.coordkit.internal.framework;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one {@link OwnTransaction}, and what holds for all of them: its isolation level, its savepoints, and
 * the failure that prevents its commit. Thread-safe.
 */
public final class TransactionConnections {
    /** Leaves the isolation level to each data source. */
    public static final int DEFAULT_ISOLATION = -1;

    private final List<Connection> all = new ArrayList<>(2);
    private final List<Mark> marks = new ArrayList<>(0);
    private int isolation = DEFAULT_ISOLATION;
    private volatile @Nullable Throwable failure;

    /** A savepoint in all connections, also in those that join later. */
    public static final class Mark {
        private final List<Savepoint> savepoints = new ArrayList<>(2);
        private final @Nullable Throwable failure;

        private Mark(@Nullable Throwable failure) {
            this.failure = failure;
        }
    }

    /** Call this before the application gets the connection. If it fails, the transaction cannot commit. */
    public synchronized void add(Connection connection) {
        all.add(connection);
        try {
            for (Mark mark : marks) {
                mark.savepoints.add(connection.setSavepoint());
            }
        } catch (SQLException e) {
            marks.clear();
            fail(e);
        }
    }

    public synchronized int size() {
        return all.size();
    }

    synchronized boolean contains(Connection connection) {
        return all.contains(connection);
    }

    /** The level with which a further connection must begin, as a constant of {@link Connection}. */
    public synchronized int isolation() {
        return isolation;
    }

    /** Sets the level of further connections, and rejects it if an earlier one has begun with another. */
    public synchronized void isolate(int level) throws SQLException {
        if (level != isolation) {
            for (Connection each : all) {
                requireIsolation(each, level);
            }
            isolation = level;
        }
    }

    public static void requireIsolation(Connection begun, int level) throws SQLException {
        if (begun.getTransactionIsolation() != level) {
            throw new SQLFeatureNotSupportedException(
                    "The transaction has already begun with another isolation level. Set the level where it begins:"
                            + " on the outermost @Transactional, or on the data source of its connections",
                    "0A000");
        }
    }

    synchronized void fail(Throwable cause) {
        failure = failure == null ? cause : failure;
    }

    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    public synchronized Mark setSavepoint() throws SQLException {
        Mark mark = new Mark(failure);
        for (Connection each : all) {
            mark.savepoints.add(each.setSavepoint());
        }
        marks.add(mark);
        return mark;
    }

    /** Also forgets a failure since the mark, unless this call fails. */
    public synchronized void rollBackTo(Mark mark) throws SQLException {
        if (!marks.contains(mark)) {
            throw new SQLException("The savepoint is gone, so the transaction can only be rolled back", failure);
        }
        for (int i = 0; i < all.size(); i++) {
            all.get(i).rollback(mark.savepoints.get(i));
        }
        failure = mark.failure;
    }

    public synchronized void release(Mark mark) throws SQLException {
        if (marks.remove(mark)) {
            for (int i = 0; i < all.size(); i++) {
                all.get(i).releaseSavepoint(mark.savepoints.get(i));
            }
        }
    }
}
