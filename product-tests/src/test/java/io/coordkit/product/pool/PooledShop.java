package io.coordkit.product.pool;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import javax.sql.DataSource;

/** A database with one row of stock and a journal, and the application's pool for it. */
final class PooledShop implements AutoCloseable {
    static final Duration MAX_WAIT = Duration.ofSeconds(40);
    static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    static final ParticipantType<String, Void> WALLET = ParticipantType.of("wallet", Codec.text());
    static final String TAKE = "UPDATE stock SET n = n - 1";
    static final String NOTE = "INSERT INTO journal DEFAULT VALUES";

    final HikariDataSource pool = new HikariDataSource();

    /** Is not from the pool. */
    private final Connection observer;

    /** How Coordkit gets the pool. */
    enum Access {
        BARE,
        WRAPPED,
        /** Behind a wrapper that does not show its pool. */
        HIDDEN
    }

    @FunctionalInterface
    interface Work {
        void run(Connection connection) throws Exception;
    }

    PooledShop(int size) throws SQLException {
        pool.setJdbcUrl(Servers.shared().postgreSql().createDatabase("pooled_" + System.nanoTime()));
        pool.setMaximumPoolSize(size);
        pool.setConnectionTimeout(MAX_WAIT.toMillis());
        observer = DriverManager.getConnection(pool.getJdbcUrl());
        execute(observer, "CREATE TABLE stock AS SELECT 0 AS n; CREATE TABLE journal ()");
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    DataSource source(Access access) {
        return access == Access.BARE
                ? pool
                : (DataSource) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, args) -> {
                            if (access == Access.HIDDEN && method.getName().equals("isWrapperFor")) {
                                return false;
                            }
                            try {
                                return method.getName().equals("equals") ? proxy == args[0] : method.invoke(pool, args);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
    }

    static TccSteps<String, Void> trying(Work work) {
        return TccSteps.of(
                (step, request) -> {
                    try {
                        work.run(step.handle().getConnection());
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                    return null;
                },
                (step, request, none) -> {},
                (step, request, none) -> {});
    }

    /** Throws unless the transaction commits, and waits for its confirm. */
    static String order(Coordkit kit, ParticipantType<String, Void> participant) throws InterruptedException {
        return kit.tcc()
                .begin(UUID.randomUUID().toString())
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(tx -> tx.enlist(participant, "book"))
                .orElseThrow();
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    void onPool(String sql) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            execute(connection, sql);
        }
    }

    /** Locks the row of stock, until the connection is closed or rolled back. */
    Connection lockStock() throws SQLException {
        Connection job = DriverManager.getConnection(pool.getJdbcUrl());
        job.setAutoCommit(false);
        execute(job, TAKE);
        return job;
    }

    int waitingForRow() {
        return number("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
                + " AND wait_event_type = 'Lock' AND query LIKE 'UPDATE stock%'");
    }

    int notes() {
        return number("SELECT count(*) FROM journal");
    }

    int number(String query) {
        try (Statement statement = observer.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getInt(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws SQLException {
        pool.close();
        observer.close();
    }
}
