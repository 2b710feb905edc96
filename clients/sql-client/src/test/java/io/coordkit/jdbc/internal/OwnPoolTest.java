package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.TestDatabase.Kind;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.OwnPool;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.testkit.Patiently;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class OwnPoolTest {
    /** When the pool closes, it waits for its threads as long as the login timeout. With 0, it logs a warning. */
    @Test
    void pool_canReadItsLoginTimeout() throws SQLException {
        Duration wait = Duration.ofSeconds(3);
        UrlSource source = new UrlSource(TestDatabase.of(Kind.H2).url(), DriverLogin.NONE, wait, wait);
        try (OwnPool pool = OwnPool.open(source, "own", 1, wait, "The database")) {
            assertThat(pool.getLoginTimeout()).isPositive();
        }
    }

    /** The test opens the connections as the pool's thread does, which may still run when the pool closes. */
    @Test
    void connectionsThatThePoolHasMissed_areClosedWithIt() throws SQLException {
        Duration wait = Duration.ofSeconds(20);
        UrlSource source = new UrlSource(TestDatabase.of(Kind.POSTGRESQL).url(), DriverLogin.NONE, wait, wait);
        OwnPool pool = OwnPool.open(source, "own", 1, wait, "The database");
        Connection before = pool.getDataSource().getConnection();

        pool.close();

        assertThat(before.isClosed()).isTrue();
        assertThat(pool.getDataSource().getConnection().isClosed()).isTrue();
    }

    @Test
    void withMariaDbsDriver_closeLetsARunningStatementEnd() throws Exception {
        TestDatabase database = TestDatabase.of(TestDatabase.Kind.MARIADB);
        Duration wait = Duration.ofSeconds(20);
        UrlSource source =
                new UrlSource(database.url().replace("jdbc:mysql:", "jdbc:mariadb:"), DriverLogin.NONE, wait, wait);
        OwnPool pool = OwnPool.open(source, "own", 2, wait, "The database");
        String running =
                "SELECT count(*) FROM information_schema.processlist WHERE db = DATABASE() AND info LIKE '%SET n%' AND id <> CONNECTION_ID()";
        try (Connection operator = database.connect()) {
            operator.setAutoCommit(false);
            Statements.on(operator).update("UPDATE t SET n = 0");
            FutureTask<Integer> write = new FutureTask<>(() -> {
                try (Connection borrowed = pool.getConnection()) {
                    return Statements.on(borrowed).update("UPDATE t SET n = 7 WHERE id = 1");
                }
            });
            new Thread(write).start();
            Patiently.await("the write waits", wait, () -> database.number(running) == 1);

            pool.close();
            operator.rollback();

            assertThat(write).succeedsWithin(wait).isEqualTo(1);
        }
        Patiently.await("the pool has closed", wait, pool::isClosed);
    }
}
