package io.coordkit.lock.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.testkit.sql.Surroundings;
import io.coordkit.testkit.sql.SurroundingsContract;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Locks on the application's own pool, schema and account. */
@Tag("extended")
class LockSurroundingsTest {
    @Nested
    class PostgreSql extends Cases {
        @Override
        protected SqlServer server() {
            return Servers.shared().postgreSql();
        }
    }

    @Nested
    @Tag("variant")
    class MariaDb extends Cases {
        @Override
        protected SqlServer server() {
            return Servers.shared().mariaDb();
        }
    }

    abstract static class Cases extends SurroundingsContract {
        @Override
        protected void createTables(String jdbcUrl) {
            SqlLocks.using(new UrlDataSource(jdbcUrl)).close();
        }

        @Override
        protected List<Object> tests(Surroundings surroundings) {
            LockBackendContract rules = new LockBackendContract() {
                @Override
                protected LockBackend openBackend() {
                    return new SqlLockBackend(surroundings.open(LockSurroundingsTest::open));
                }

                // The table has no other locks.
                @Override
                protected void loseFromStore(String name) {
                    surroundings.execute("DELETE FROM coordkit_lock");
                }
            };
            return List.of(rules, new Purge(surroundings));
        }
    }

    /** A client deletes the rows of locks that were not used for a day. */
    record Purge(Surroundings surroundings) {
        private static final int EACH = 20;

        @InSurroundings
        void deletesOldRows_andKeepsHeldLocks() throws Exception {
            try (LockClient earlier = SqlLocks.connect(surroundings.jdbcUrl())) {
                for (int i = 0; i < 2 * EACH; i++) {
                    earlier.mutex((i % 2 == 0 ? "old-" : "held-") + i)
                            .acquire(Duration.ofMinutes(1))
                            .close();
                }
            }
            surroundings.execute(
                    "UPDATE coordkit_lock SET last_grant = 1, reserved_until = 0",
                    "UPDATE coordkit_lock SET holder = 'other', expires_at = " + Long.MAX_VALUE
                            + " WHERE name LIKE 'held-%'");
            try (SqlDatabase database = surroundings.open(LockSurroundingsTest::open)) {
                LockRowPurgeTest.deleteAsIfLater(database, Duration.ofHours(1));
            }
            assertThat(surroundings.query("SELECT holder FROM coordkit_lock"))
                    .hasSize(EACH)
                    .containsOnly("other");
        }
    }

    private static SqlDatabase open(DataSource pool) {
        return SqlDatabase.open(pool, Optional.empty(), () -> {});
    }
}
