package io.coordkit.jdbc.internal;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.testkit.server.Servers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;

/** A new database with the table {@code t}, which has the row 1. */
record TestDatabase(String url) {
    enum Kind {
        POSTGRESQL,
        MARIADB,
        H2
    }

    static TestDatabase of(Kind kind) throws SQLException {
        String name = "client_" + UUID.randomUUID().toString().replace("-", "");
        return at(
                switch (kind) {
                    case POSTGRESQL -> Servers.shared().postgreSql().createDatabase(name);
                    case MARIADB -> Servers.shared().mariaDb().createDatabase(name);
                    case H2 -> Servers.shared().h2().createDatabase(name);
                });
    }

    static TestDatabase at(String url) throws SQLException {
        TestDatabase database = new TestDatabase(url);
        database.execute("CREATE TABLE t (id INT PRIMARY KEY, n INT)");
        database.execute("INSERT INTO t VALUES (1, 0)");
        return database;
    }

    /** Starts a client, and returns an executor that has asked for a reserved connection. */
    static SqlExecutor executor(DataSource source, ConnectionUse use, StatementTimeouts limits) {
        SqlClient client = new SqlClient(source, "The database");
        client.start(Optional.empty(), (session, tables) -> tables.find(session, "t"));
        SqlExecutor executor = client.sqlExecutor(use, limits);
        executor.reserve();
        return executor;
    }

    static SqlExecutor executor(DataSource source) {
        return executor(source, ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE);
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url);
    }

    HikariDataSource hikari(int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        pool.setMaximumPoolSize(size);
        return pool;
    }

    /** By default, a borrower waits for ever in this pool. */
    DruidDataSource druid(int size) {
        DruidDataSource pool = new DruidDataSource();
        pool.setUrl(url);
        pool.setMaxActive(size);
        return pool;
    }

    /** By default, this pool neither resets nor checks a connection. */
    org.apache.tomcat.jdbc.pool.DataSource tomcat(int size) throws SQLException {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setDriverClassName(DriverManager.getDriver(url).getClass().getName());
        pool.setUrl(url);
        pool.setInitialSize(0);
        pool.setMinIdle(0);
        pool.setMaxIdle(size);
        pool.setMaxActive(size);
        return pool;
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = connect()) {
            Statements.on(connection).execute(sql);
        }
    }

    long number(String query) {
        try (Connection connection = connect()) {
            return Statements.on(connection).one(row -> row.getLong(1), query);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
