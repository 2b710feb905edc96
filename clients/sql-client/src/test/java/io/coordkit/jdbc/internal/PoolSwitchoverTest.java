package io.coordkit.jdbc.internal;

import static io.coordkit.jdbc.internal.TestDatabase.executor;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.BackendUnreachableException;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.OwnPool;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlEndpoint;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a switchover, the old primary keeps its connections, but is read-only and has stale data. */
class PoolSwitchoverTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final Duration BEYOND_ONE_CHECK = Duration.ofMillis(5_500);
    private static final SqlExecutor.Work<Integer> WRITE = sql -> sql.update("UPDATE t SET n = n + 1");
    private static final SqlExecutor.Work<Integer> READ = sql -> sql.one(row -> row.getInt(1), "SELECT n FROM t");

    private static OwnPool ownPool(TestDatabase database) {
        UrlSource source = new UrlSource(database.url(), DriverLogin.NONE, MAX_WAIT, MAX_WAIT);
        return OwnPool.open(source, "own", 2, MAX_WAIT, "The database");
    }

    @Test
    void ownPools_followTheSwitchover_evenIfTheyOnlyRead() throws SQLException {
        try (SqlEndpoint endpoint = SqlEndpoint.mariaDb()) {
            assertOwnPoolsFollow(endpoint);
        }
    }

    @Test
    @Tag("topology")
    void ownPools_followThePromotionOfAStandby() throws SQLException {
        try (SqlEndpoint endpoint = SqlEndpoint.postgreSql()) {
            assertOwnPoolsFollow(endpoint);
        }
    }

    private static void assertOwnPoolsFollow(SqlEndpoint endpoint) throws SQLException {
        TestDatabase database = TestDatabase.at(endpoint.createDatabase("own"));
        try (OwnPool reading = ownPool(database);
                OwnPool writing = ownPool(database)) {
            SqlExecutor reader = executor(reading);
            SqlExecutor writer = executor(writing);
            endpoint.promote();
            assertKeepsItsConnection(reading);
            endpoint.leadTo(endpoint.second());

            assertThat(writer.call(SqlRetryPolicy.NEVER, WRITE)).isEqualTo(1);

            Patiently.await("the reader sees the write", MAX_WAIT, () -> reader.call(SqlRetryPolicy.NEVER, READ) == 1);
        }
    }

    /** The address still leads to the read-only server, as for a pool that reads from a replica on purpose. */
    private static void assertKeepsItsConnection(OwnPool pool) throws SQLException {
        Connection kept;
        try (Connection borrowed = pool.getConnection()) {
            kept = borrowed.unwrap(Connection.class);
        }
        long began = System.nanoTime();
        while (System.nanoTime() - began < BEYOND_ONE_CHECK.toNanos()) {
            Patiently.pause(began);
            pool.getConnection().close();
        }
        assertThat(kept.isClosed()).as("the first connection is closed").isFalse();
    }

    /** A pool of 4 is too small for the regular exchange, so renewals keep one of its connections for good. */
    @ParameterizedTest
    @Tag("topology")
    @CsvSource({"STATEMENTS, 8", "RENEWALS, 8", "RENEWALS, 4"})
    void aReservedConnection_isReplaced(ConnectionUse use, int size) throws SQLException {
        try (SqlEndpoint endpoint = SqlEndpoint.mariaDb();
                HikariDataSource pool =
                        TestDatabase.at(endpoint.createDatabase("reserved")).hikari(size)) {
            pool.setConnectionTimeout(1_000);
            SqlExecutor executor = executor(pool, use, StatementTimeouts.MINUTE);
            executor.call(SqlRetryPolicy.NEVER, WRITE);
            endpoint.switchOver();

            Patiently.await("a write on the reserved connection", MAX_WAIT, () -> {
                boolean withPool = writes(executor);
                return writesWhileExhausted(executor, pool) && withPool;
            });
            executor.release();
        }
    }

    private static boolean writesWhileExhausted(SqlExecutor executor, HikariDataSource pool) {
        List<Connection> held = new ArrayList<>();
        try {
            while (held.size() < pool.getMaximumPoolSize() - 1) {
                held.add(pool.getConnection());
            }
            boolean hasWritten = executor.isPoolExhausted() && writes(executor);
            for (Connection connection : held) {
                connection.close();
            }
            return hasWritten;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean writes(SqlExecutor executor) {
        try {
            return executor.call(SqlRetryPolicy.NEVER, WRITE) == 1;
        } catch (BackendUnreachableException onOldPrimary) {
            return false;
        }
    }
}
