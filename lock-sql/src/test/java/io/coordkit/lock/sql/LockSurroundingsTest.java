package io.coordkit.lock.sql;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.sql.Surroundings;
import io.coordkit.testkit.sql.SurroundingsContract;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Nested;

/** Locks on the application's own pool, schema and account. */
class LockSurroundingsTest {
    @Nested
    class PostgreSql extends Cases {
        @Override
        protected SqlServer server() {
            return Servers.shared().postgreSql();
        }
    }

    @Nested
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
            return List.of(new LockBackendContract() {
                @Override
                protected LockBackend openBackend() {
                    return surroundings.open(
                            pool -> new SqlLockBackend(SqlDatabase.open(pool, Optional.empty(), () -> {})));
                }

                /** The table has no other locks. */
                @Override
                protected void loseFromStore(String name) {
                    surroundings.execute("DELETE FROM coordkit_lock");
                }
            });
        }
    }
}
