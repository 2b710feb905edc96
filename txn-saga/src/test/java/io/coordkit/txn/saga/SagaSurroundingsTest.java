package io.coordkit.txn.saga;

import io.coordkit.saga.Sagas;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.sql.Surroundings;
import io.coordkit.testkit.sql.SurroundingsContract;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Sagas on the application's own pool, schema and account. */
@Tag("extended")
class SagaSurroundingsTest {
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
            SqlSagas.builder(new UrlDataSource(jdbcUrl)).open().close();
        }

        @Override
        protected List<Object> tests(Surroundings surroundings) {
            return List.of(new SqlSagaRules() {
                @Override
                String url() {
                    return surroundings.jdbcUrl();
                }

                @Override
                protected DataSource database() {
                    return new UrlDataSource(url());
                }

                @Override
                protected Sagas connect(Function<DataSource, Sagas> engine) {
                    return surroundings.open(engine);
                }

                @Override
                protected String qualified(String table) {
                    return surroundings.schema() + "." + table;
                }
            });
        }
    }
}
