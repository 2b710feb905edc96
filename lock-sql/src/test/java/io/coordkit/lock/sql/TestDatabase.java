package io.coordkit.lock.sql;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.Tables;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.Sockets;
import io.coordkit.testkit.server.SqlServer;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;

/** Locks in one database, seen by a test: opens backends, and reads and changes the lock table. */
record TestDatabase(String url) {
    private static final String LOCKS = "locks";

    /** The database for locks on a server. */
    static TestDatabase on(SqlServer server) {
        return new TestDatabase(server.createDatabase(LOCKS));
    }

    /** Checks that no threads, held locks, waiters and connections are left after a test class. */
    static BaseLine baseLine(Supplier<SqlServer> server) {
        return BaseLine.ofThreads()
                .andStore("locks", () -> on(server.get()).used())
                .andConnections(() -> Sockets.connectedTo(server.get().port()));
    }

    LockBackend open() {
        return new SqlLockBackend(SqlDatabase.connect(url, new Properties(), Optional.empty()));
    }

    Jdbi sql() {
        return Jdbi.create(url);
    }

    /** Deletes the row of a lock. */
    void delete(String name) {
        sql().useHandle(handle -> handle.execute("DELETE FROM coordkit_lock WHERE name = ?", SqlRequest.bytes(name)));
    }

    /** The length of a lock's queue. Only for PostgreSQL. */
    int waiters(String name) {
        return sql().withHandle(handle -> handle.select(
                        "SELECT cardinality(waiters) FROM coordkit_lock WHERE name = ?",
                        (Object) SqlRequest.bytes(name))
                .mapTo(Integer.class)
                .one());
    }

    /** The names of locks that are held or, on PostgreSQL, waited for. */
    List<String> used() {
        try (Handle handle = sql().open()) {
            Statements sql = Statements.on(handle.getConnection());
            Dialect dialect = sql.dialect();
            Tables.of(sql, Optional.empty()).create(sql, "coordkit_lock", LockRows.class);
            String waited = dialect.kind() == DatabaseKind.POSTGRESQL ? " OR waiters <> '{}'" : "";
            return handle.createQuery(
                            "SELECT name FROM coordkit_lock WHERE expires_at >= " + dialect.nowMillis() + waited)
                    .map((row, context) -> SqlRequest.text(row.getBytes(1)))
                    .list();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
