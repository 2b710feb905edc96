package io.coordkit.jdbc.internal.notify;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;

/** A new PostgreSQL database with the table {@code t}. It closes the pools and hints that it has opened. */
final class HintedDatabase implements AutoCloseable {
    static final Duration MAX_WAIT = Duration.ofMinutes(1);

    final String name = "hints_" + UUID.randomUUID().toString().replace("-", "");
    final String url = Servers.shared().postgreSql().createDatabase(name);
    private final Deque<Runnable> closers = new ArrayDeque<>();

    HintedDatabase() throws SQLException {
        execute("CREATE TABLE t (n INT)");
    }

    HikariDataSource pool(String jdbcUrl, int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(jdbcUrl);
        pool.setMinimumIdle(0);
        pool.setMaximumPoolSize(size);
        closers.push(pool::close);
        return pool;
    }

    Hints hints(DataSource pool) {
        return hints(new SqlClient(pool, "The database"), "public");
    }

    Hints hints(SqlClient client, String schema) {
        QualifiedTable table = new QualifiedTable(schema, "t", schema + ".t", "t");
        Hints hints = client.start(Optional.empty(), (session, tables) -> Hints.open(client, session, table));
        closers.push(hints::close);
        return hints;
    }

    /** The server processes whose last statement was a {@code LISTEN}. */
    List<Integer> listeners() {
        try (Connection connection = DriverManager.getConnection(url)) {
            return Statements.on(connection)
                    .list(
                            row -> row.getInt(1),
                            "SELECT pid FROM pg_stat_activity WHERE datname = ? AND query LIKE 'LISTEN %'",
                            name);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            Statements.on(connection).execute(sql);
        }
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
