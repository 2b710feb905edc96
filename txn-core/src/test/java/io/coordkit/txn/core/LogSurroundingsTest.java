package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.testkit.sql.Surroundings;
import io.coordkit.testkit.sql.SurroundingsContract;
import io.coordkit.testkit.txn.TxnLogContract;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The transaction log on the application's own pool, schema and account. */
@Tag("extended")
class LogSurroundingsTest {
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

    /** A log keeps reserved connections only while a coordinator uses it. */
    private static TransactionalLog inUse(DataSource pool) {
        TransactionalLog log = SqlTxnLog.using(pool);
        log.join("surroundings", Duration.ofMinutes(10));
        return log;
    }

    abstract static class Cases extends SurroundingsContract {
        @Override
        protected void createTables(String jdbcUrl) {
            SqlTxnLog.using(new UrlDataSource(jdbcUrl)).close();
        }

        @Override
        protected List<Object> tests(Surroundings surroundings) {
            TxnLogContract rules = new TxnLogContract() {
                @Override
                protected TxnLog openLog() {
                    return surroundings.open(LogSurroundingsTest::inUse);
                }
            };
            return List.of(rules, new LocalWorkAttempt(surroundings));
        }
    }

    /** The application's writes in the transaction of a decision. */
    record LocalWorkAttempt(Surroundings surroundings) {
        @InSurroundings
        void areCommittedOnlyWithTheirDecision() {
            surroundings.execute("CREATE TABLE orders (gid VARCHAR(64))");
            try (TransactionalLog log = surroundings.open(LogSurroundingsTest::inUse)) {
                // Several rounds, so that the writes meet connections in different states.
                List<String> gids =
                        IntStream.range(0, 7).mapToObj(i -> "order-" + i).toList();
                for (String gid : gids) {
                    assertThatThrownBy(() -> log.decide(commit(log, gid), connection -> {
                                order(connection, "failed");
                                throw new IllegalStateException("no credit");
                            }))
                            .isInstanceOf(WorkFailedException.class)
                            .hasRootCauseMessage("no credit");
                    log.decide(commit(log, gid), connection -> order(connection, gid));
                    log.decide(commit(log, gid), connection -> order(connection, "repeated"));
                }
                assertThat(surroundings.query("SELECT gid FROM orders")).containsExactlyInAnyOrderElementsOf(gids);
                assertThat(surroundings.query("SELECT gid FROM coordkit_txn_log"))
                        .containsAll(gids);
            }
        }

        private static TxnProposal commit(TxnLog log, String gid) {
            return new TxnProposal(gid, Decision.COMMIT, log.now().plusSeconds(600), "shop/1", List.of());
        }

        private void order(Connection connection, String gid) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO " + surroundings.schema() + ".orders VALUES ('" + gid + "')");
            }
        }
    }
}
