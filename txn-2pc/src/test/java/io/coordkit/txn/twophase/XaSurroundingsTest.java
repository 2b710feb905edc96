package io.coordkit.txn.twophase;

import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.sql.Surroundings;
import io.coordkit.testkit.sql.SurroundingsContract;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.XADataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Two-phase commit on the application's own schema and account. XA opens its own connections, so only the log is on a pool. */
class XaSurroundingsTest {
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
        /** Creates no rows, because they would tie the database to a name and a log. */
        @Override
        protected void createTables(String jdbcUrl) {
            try (Connection connection = new UrlDataSource(jdbcUrl).getConnection()) {
                Statements sql = Statements.on(connection);
                TableCatalog tables = TableCatalog.of(sql, Optional.empty());
                for (String table : List.of("resource", "outcome", "guard", "three_phase")) {
                    tables.create(sql, "coordkit_xa_" + table, XaDatabase.class);
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        protected List<Object> tests(Surroundings surroundings) {
            return List.of(
                    coordinatorRules(surroundings), participantRules(surroundings), new XaOnOneSchema(surroundings));
        }
    }

    private static TwoPhaseContract coordinatorRules(Surroundings surroundings) {
        return new TwoPhaseContract() {
            @Override
            XADataSource database() {
                return XaSources.of(surroundings.another().jdbcUrl());
            }

            @Override
            boolean refusesWrites() {
                return true;
            }

            @Override
            String sleep(XADataSource database) {
                throw new UnsupportedOperationException("No rule of the short part sleeps");
            }
        };
    }

    private static XaParticipantContract participantRules(Surroundings surroundings) {
        return new XaParticipantContract() {
            @Override
            XADataSource database() {
                return XaSources.of(surroundings.jdbcUrl());
            }

            @Override
            boolean refusesWrites() {
                return true;
            }
        };
    }
}
