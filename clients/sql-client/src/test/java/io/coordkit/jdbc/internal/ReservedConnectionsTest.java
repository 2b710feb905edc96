package io.coordkit.jdbc.internal;

import static io.coordkit.jdbc.internal.TestDatabase.executor;
import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.coordkit.jdbc.internal.TestDatabase.Kind;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.pool.ConnectionUnwrapper;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.pool.RawConnection;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.testkit.Patiently;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.commons.dbcp2.DelegatingConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers may hold all connections of the pool while they wait for Coordkit. */
@Tag("slow")
class ReservedConnectionsTest {
    private static final SqlExecutor.Work<Integer> WRITE = sql -> sql.update("UPDATE t SET n = n + 1");

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final ExecutorService callers = Executors.newCachedThreadPool();

    @AfterEach
    void closeAll() throws Exception {
        callers.shutdownNow();
        while (!opened.isEmpty()) {
            opened.remove(opened.size() - 1).close();
        }
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.add(resource);
        return resource;
    }

    private SqlExecutor reserved(DataSource pool, ConnectionUse use) {
        SqlExecutor executor = executor(pool, use, StatementTimeouts.MINUTE);
        opened.add(executor::release);
        return executor;
    }

    private DataSource pool(String product, TestDatabase database, int size) throws SQLException {
        if (product.equals("HikariCP")) {
            return closeLater(database.hikari(size));
        }
        if (product.equals("Druid")) {
            return closeLater(database.druid(size));
        }
        if (product.equals("Tomcat")) {
            var tomcat = database.tomcat(size);
            opened.add(tomcat::close);
            return tomcat;
        }
        if (product.startsWith("Agroal")) {
            return closeLater(AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                    .metricsEnabled(product.endsWith("metrics"))
                    .connectionPoolConfiguration(pool -> pool.maxSize(size)
                            .acquisitionTimeout(Duration.ofSeconds(30))
                            .leakTimeout(Duration.ofSeconds(40))
                            .connectionFactoryConfiguration(factory -> factory.jdbcUrl(database.url())))));
        }
        BasicDataSource dbcp = closeLater(new BasicDataSource());
        dbcp.setUrl(database.url());
        dbcp.setMaxTotal(size);
        return dbcp;
    }

    private void hold(DataSource pool, int connections) throws SQLException {
        for (int i = 0; i < connections; i++) {
            closeLater(pool.getConnection());
        }
    }

    /** Waits much less than the pools do. */
    private void assertWritesArrive(SqlExecutor executor, int writes) throws Exception {
        CompletableFuture.allOf(Stream.generate(() ->
                                CompletableFuture.runAsync(() -> executor.call(SqlRetryPolicy.NEVER, WRITE), callers))
                        .limit(writes)
                        .toArray(CompletableFuture<?>[]::new))
                .get(20, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"HikariCP", "Tomcat", "DBCP", "Druid", "Agroal", "Agroal with metrics"})
    void exhaustedPool_stillServesEveryCall(String product) throws Exception {
        TestDatabase database = TestDatabase.of(Kind.H2);
        DataSource pool = pool(product, database, 8);
        SqlExecutor executor = reserved(pool, ConnectionUse.STATEMENTS);
        hold(pool, 7);

        assertWritesArrive(executor, 50);

        assertThat(database.number("SELECT n FROM t")).isEqualTo(50);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Tomcat", "DBCP", "Druid"})
    void listenersConnection_isReturnedBeforeThePoolRemovesItAsAbandoned(String product) throws SQLException {
        DataSource pool = pool(product, TestDatabase.of(Kind.H2), 2);
        Duration limit = Duration.ofSeconds(20);
        if (pool instanceof BasicDataSource dbcp) {
            dbcp.setRemoveAbandonedTimeout(limit);
        } else if (pool instanceof DruidDataSource druid) {
            druid.setRemoveAbandonedTimeoutMillis(limit.toMillis());
        } else if (pool instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
            tomcat.setRemoveAbandonedTimeout((int) limit.toSeconds());
        }

        assertThat(reserved(pool, ConnectionUse.STATEMENTS).longestHold()).isEqualTo(limit.dividedBy(2));
    }

    @Test
    void poolThatCallersEmptyAtTheLastMoment_stillServesTheCall() throws Exception {
        AtomicBoolean burst = new AtomicBoolean();
        HikariDataSource pool = closeLater(new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                if (Thread.currentThread().getName().startsWith("coordkit-sql-borrow") && burst.getAndSet(false)) {
                    for (int i = 0; i < 4; i++) {
                        super.getConnection(); // closed with the pool
                    }
                }
                return super.getConnection();
            }
        });
        pool.setJdbcUrl(TestDatabase.of(Kind.H2).url());
        pool.setMaximumPoolSize(5);
        SqlExecutor executor = reserved(pool, ConnectionUse.STATEMENTS);

        burst.set(true);

        assertWritesArrive(executor, 1);
    }

    @Test
    void agroal_getsTheSameBudgetAsHikari_andShowsItsLoad() throws SQLException {
        TestDatabase database = TestDatabase.of(Kind.H2);
        DataSource pool = pool("Agroal with metrics", database, 10);
        SqlExecutor agroal = reserved(pool, ConnectionUse.STATEMENTS);
        SqlExecutor hikari = reserved(pool("HikariCP", database, 10), ConnectionUse.STATEMENTS);

        assertThat(agroal.budget().limits()).isEqualTo(hikari.budget().limits());
        assertThat(agroal.longestHold()).hasSeconds(20);
        assertThat(agroal.isPoolExhausted()).isFalse();
        hold(pool, 9);
        assertThat(agroal.isPoolExhausted()).isTrue();
    }

    @Test
    void abortOnAgroal_endsTheConnection_andFreesItsSlot() throws SQLException {
        DataSource pool = pool("Agroal", TestDatabase.of(Kind.POSTGRESQL), 1);
        RawConnection loan = RawConnection.from(pool);
        Connection ofDriver = loan.connection().unwrap(Connection.class);

        loan.abort();

        assertThat(ofDriver.isClosed()).isTrue();
        loan.discard();
        assertThat(closeLater(pool.getConnection()).isValid(20)).isTrue();
    }

    @Test
    void abortBehindAWrapperOfAgroal_freesTheSlotToo() throws SQLException {
        DataSource pool = pool("Agroal with metrics", TestDatabase.of(Kind.POSTGRESQL), 1);
        Connection ofPool = pool.getConnection();
        // As Spring's wrappers do, this one unwraps to itself.
        Connection wrapper = new DelegatingConnection<>(ofPool);

        ConnectionUnwrapper.abort(wrapper);
        ofPool.close();

        assertThat(((AgroalDataSource) pool).getMetrics().activeCount()).isZero();
    }

    @Test
    void interruptedThread_hidesItsInterruptFromThePool() {
        List<Boolean> seenByPool = new ArrayList<>();
        Connection ofPool = new DelegatingConnection<Connection>(null) {
            @Override
            public void close() {
                seenByPool.add(Thread.currentThread().isInterrupted());
            }
        };

        Thread.currentThread().interrupt();
        new RawConnection(ofPool, null, 0).giveBack();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(seenByPool).containsExactly(false);
    }

    @Test
    void closedPool_endsTheKeeper_alsoWithoutARelease() throws SQLException {
        var pool = TestDatabase.of(Kind.H2).tomcat(8);
        SqlExecutor executor = reserved(pool, ConnectionUse.STATEMENTS);
        assertThat(executor.isIndependent()).isTrue();

        pool.close();

        Patiently.await("the spare is gone", Duration.ofSeconds(20), () -> !executor.isIndependent());
    }

    @Test
    void applicationsCodeOnItsSpareConnection_canCallCoordkit() throws Exception {
        HikariDataSource pool = closeLater(TestDatabase.of(Kind.H2).hikari(10));
        SqlExecutor statements = reserved(pool, ConnectionUse.STATEMENTS);
        SqlExecutor steps = reserved(pool, ConnectionUse.USER_CODE);
        hold(pool, 8);

        assertThat(steps.<Integer>call(SqlRetryPolicy.NEVER, step -> statements.call(SqlRetryPolicy.NEVER, WRITE)))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "4, 0", "5, 1", "10, 5"})
    void allClientsTogether_leaveHalfOfThePool_andAtLeastFour(int size, int kept) throws SQLException {
        HikariDataSource pool = closeLater(TestDatabase.of(Kind.H2).hikari(size));

        List<SqlExecutor> executors = Stream.generate(() -> reserved(pool, ConnectionUse.RENEWALS))
                .limit(7)
                .toList();

        assertThat(executors).filteredOn(SqlExecutor::isIndependent).hasSize(kept);
    }

    @Test
    void clientsOnOnePool_shareOneConnection_untilTheLastHasLeft() throws Exception {
        HikariDataSource pool = closeLater(TestDatabase.of(Kind.H2).hikari(5));
        SqlExecutor first = reserved(pool, ConnectionUse.STATEMENTS);
        SqlExecutor second = reserved(pool, ConnectionUse.STATEMENTS);
        hold(pool, 4);

        first.release();
        assertWritesArrive(second, 1);

        second.release();
        Patiently.await(
                "the spare is back",
                Duration.ofSeconds(20),
                () -> pool.getHikariPoolMXBean().getActiveConnections() == 4);
    }

    /** A pool reports a connection that stays away as a leak, and cannot retire it. */
    @Test
    void reservedConnection_isExchanged() throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        HikariDataSource pool = closeLater(database.hikari(5));
        reserved(pool, ConnectionUse.STATEMENTS);
        long newest = database.number("SELECT " + startedAt("max"));

        pool.getHikariPoolMXBean().softEvictConnections();

        Patiently.await(
                "all connections are new",
                Duration.ofSeconds(20),
                () -> database.number("SELECT " + startedAt("min")) > newest);
    }

    private static String startedAt(String which) {
        return "extract(epoch FROM " + which + "(backend_start)) * 1e6 FROM pg_stat_activity"
                + " WHERE datname = current_database()";
    }

    @Test
    void renewalsOnASmallPool_keepTheOfferedConnection_andReplaceItIfTheServerHasClosedIt() throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        HikariDataSource pool = closeLater(database.hikari(2));
        SqlExecutor renewals = reserved(pool, ConnectionUse.RENEWALS);
        reserved(pool, ConnectionUse.STATEMENTS).once(session -> {
            renewals.keep(session);
            session.execute("SET idle_session_timeout = '1s'; SET application_name = 'kept'");
            return true;
        });
        hold(pool, 1);
        assertWritesArrive(renewals, 1);

        String kept = "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
                + " AND application_name = 'kept'";
        Patiently.await("the server has closed it", Duration.ofSeconds(20), () -> database.number(kept) == 0);

        assertWritesArrive(renewals, 1);
    }

    @ParameterizedTest
    @CsvSource({
        "HikariCP, MARIADB, false",
        "HikariCP, MARIADB, true",
        "HikariCP, POSTGRESQL, false",
        "Tomcat, MARIADB, false",
        "DBCP, MARIADB, false",
        "Agroal, MARIADB, true",
        "Agroal, POSTGRESQL, false"
    })
    void keptConnectionThatDiedOverNight_isLentToNobody(String product, Kind kind, boolean released) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        DataSource pool = pool(product, database, 1);
        SqlExecutor renewals = reserved(pool, ConnectionUse.RENEWALS);
        boolean isMariaDb = kind == Kind.MARIADB;
        long kept = renewals.once(sql ->
                sql.one(row -> row.getLong(1), isMariaDb ? "SELECT CONNECTION_ID()" : "SELECT pg_backend_pid()"));
        database.execute(isMariaDb ? "KILL " + kept : "SELECT pg_terminate_backend(" + kept + ", 20000)");
        Thread.sleep(600); // a connection that was just used is not checked

        if (released) {
            renewals.release();
            try (Connection ofApplication = pool.getConnection()) {
                assertThat(ofApplication.isValid(20)).isTrue();
            }
        } else {
            assertWritesArrive(renewals, 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', false", "stat, true"})
    void druidWithAFilter_mayPrepareConnectionsForTheirThread(String filters, boolean isWrapped) throws SQLException {
        DruidDataSource pool = closeLater(TestDatabase.of(Kind.H2).druid(8));
        pool.setFilters(filters);

        assertThat(reserved(pool, ConnectionUse.USER_CODE).facts().has(Fact.WRAPPED))
                .isEqualTo(isWrapped);
    }
}
