package io.coordkit.id.sql;

import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.testkit.id.RangeAllocatorContract;
import io.coordkit.testkit.id.WorkerLeaseContract;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.sql.Surroundings;
import io.coordkit.testkit.sql.SurroundingsContract;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Ranges and worker leases on the application's own pool, schema and account. */
class IdSurroundingsTest {
    @Nested
    @Tag("extended")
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
        /** Of the tables for ranges, only Leaf's can be partitioned. The others have two unique keys. */
        @Override
        protected void createTables(String jdbcUrl) {
            ranges(new UrlDataSource(jdbcUrl), SqlRangeTable.LEAF_ALLOC).close();
            SqlWorkerLeases.using(new UrlDataSource(jdbcUrl)).close();
        }

        @Override
        protected List<Object> tests(Surroundings surroundings) {
            return List.of(
                    rangeRules(surroundings, SqlRangeTable.ID_GENERATOR),
                    rangeRules(surroundings, SqlRangeTable.LEAF_ALLOC),
                    rangeRules(surroundings, SqlRangeTable.AUTO_INCREMENT),
                    workerRules(surroundings));
        }
    }

    private static RangeAllocator ranges(DataSource database, SqlRangeTable table) {
        return SqlRangeAllocator.using(database, SqlRangeOptions.DEFAULTS.withTable(table));
    }

    private static RangeAllocatorContract rangeRules(Surroundings surroundings, SqlRangeTable table) {
        return new RangeAllocatorContract() {
            @Override
            protected RangeAllocator open() {
                return surroundings.open(pool -> ranges(pool, table));
            }

            @Override
            protected void crash() {
                throw new UnsupportedOperationException("Other tests share the server");
            }
        };
    }

    private static WorkerLeaseContract workerRules(Surroundings surroundings) {
        return new WorkerLeaseContract() {
            @Override
            protected WorkerLeaseSource open() {
                return surroundings.open(SqlWorkerLeases::using);
            }

            // The table has no other tags.
            @Override
            protected void forget(String tag, int worker) {
                surroundings.execute("DELETE FROM coordkit_worker_lease WHERE worker = " + worker);
            }
        };
    }
}
