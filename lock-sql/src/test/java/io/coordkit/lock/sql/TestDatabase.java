package io.coordkit.lock.sql;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.config.Settings;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.Sockets;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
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

    /** New databases on PostgreSQL, MariaDB and H2, in this order. */
    static List<TestDatabase> ofEachKind(String name) {
        return List.of(
                new TestDatabase(Servers.shared().postgreSql().createDatabase(name)),
                new TestDatabase(Servers.shared().mariaDb().createDatabase(name)),
                new TestDatabase("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1"));
    }

    /** Opens a pool as an application would. */
    static HikariDataSource pool(String url, int size) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMaximumPoolSize(size);
        config.setMinimumIdle(1);
        return new HikariDataSource(config);
    }

    /** Checks that no threads, held locks, waiters and connections are left after a test class. */
    static BaseLine baseLine(Supplier<SqlServer> server) {
        return BaseLine.ofThreads()
                .andStore("locks", () -> on(server.get()).used())
                .andConnections(() -> Sockets.connectedTo(server.get().port()));
    }

    LockBackend open() {
        return new SqlLockProvider().open(URI.create(url), Settings.NONE);
    }

    Jdbi sql() {
        return Jdbi.create(url);
    }

    /** The URL for another account. */
    String urlOf(String user, String password) {
        return url.replaceFirst("user=[^&]*&(password=[^&]*&)?", "user=" + user + "&password=" + password + "&");
    }

    void execute(String statement, Object... arguments) {
        sql().useHandle(handle -> handle.execute(statement, arguments));
    }

    /** @param rows a table, with or without a condition */
    int count(String rows) {
        return sql().withHandle(handle -> handle.select("SELECT COUNT(*) FROM " + rows)
                .mapTo(Integer.class)
                .one());
    }

    /** Deletes the row of a lock. */
    void delete(String name) {
        execute("DELETE FROM coordkit_lock WHERE name = ?", (Object) SqlRequest.bytes(name));
    }

    /** Reads a number from the row of a lock. */
    long number(String expression, String name) {
        return sql().withHandle(handle -> handle.select(
                        "SELECT " + expression + " FROM coordkit_lock WHERE name = ?", (Object) SqlRequest.bytes(name))
                .mapTo(Long.class)
                .one());
    }

    /** The length of a lock's queue. Only for PostgreSQL. */
    long waiters(String name) {
        return number("cardinality(waiters)", name);
    }

    /** The names of locks that are held or, on PostgreSQL, waited for. */
    List<String> used() {
        try (Handle handle = sql().open()) {
            Statements sql = Statements.on(handle.getConnection());
            Dialect dialect = sql.dialect();
            TableCatalog.of(sql, Optional.empty()).create(sql, "coordkit_lock", LockRows.class);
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
