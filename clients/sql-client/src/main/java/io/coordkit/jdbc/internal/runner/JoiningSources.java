package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.sql.WatchedConnection;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * The joining sources that the application still refers to. Coordkit may have been given only their pools, and a pool
 * does not know its wrappers. Static, because a source is older than any coordinator. Thread-safe.
 */
public final class JoiningSources {
    private static final Set<JoiningSource> ALL = Collections.newSetFromMap(new WeakHashMap<>());

    private JoiningSources() {}

    public static DataSource create(String database, DataSource pool) {
        JoiningSource source = new JoiningDataSource(database, pool);
        synchronized (ALL) {
            ALL.add(source);
        }
        return source;
    }

    /** Returns the joining sources that are one database with this source. A router is asked for its present target. */
    public static Stream<JoiningSource> of(DataSource source) {
        return JoiningSource.behind(source)
                .map(Stream::of)
                .orElseGet(() -> all().filter(each -> each.pool().equals(JoiningSource.poolOf(source))));
    }

    public static boolean exist() {
        synchronized (ALL) {
            return !ALL.isEmpty();
        }
    }

    /** Returns a connection of the transaction, if the source is or has a joining source that takes part in it. */
    public static Optional<Connection> connection(OwnTransaction transaction, DataSource source) {
        JoiningSource joining = of(source).filter(transaction::covers).findAny().orElse(null);
        try {
            return joining == null ? Optional.empty() : Optional.of(transaction.branch(joining));
        } catch (SQLException e) {
            throw new TxnException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Whether the source lends a connection of a joining source, also if it cannot be unwrapped. Borrows one. */
    public static boolean areHiddenBy(DataSource source) throws SQLException {
        try (Connection connection = source.getConnection()) {
            return connection.isWrapperFor(JoiningSource.class);
        }
    }

    /** Borrows a connection that runs a check before each statement that may write. */
    public static Connection borrowWatched(DataSource source, CommitBlocker.Check check) throws SQLException {
        Connection connection = source.getConnection();
        return WatchedConnection.of(connection, sql -> {
            if (UserSql.mayWrite(sql, connection)) {
                check.run();
            }
        });
    }

    private static Stream<JoiningSource> all() {
        synchronized (ALL) {
            return List.copyOf(ALL).stream();
        }
    }
}
