package io.coordkit.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ContractRun;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each fault makes its own rule fail. Without a fault, all rules pass. */
@Tag("extended")
class SurroundingsContractSelfTest {
    private static volatile CounterFault fault = CounterFault.NONE;

    @ParameterizedTest
    @EnumSource(CounterFault.class)
    void eachFaultIsDetectedByItsOwnRule(CounterFault planted) {
        Servers.shared().pgBouncer(); // skips the test if the program is missing
        fault = planted;
        if (planted == CounterFault.NONE) {
            ContractRun.assertNoRuleFails(Broken.class, "none");
        } else {
            assertThat(ContractRun.brokenRules(Broken.class, planted.name(), Set.of(planted.rule())))
                    .containsExactly(planted.rule());
        }
    }

    /** Surefire does not run this class itself, because its name does not end in Test. */
    static class Broken extends SurroundingsContract {
        @Override
        protected SqlServer server() {
            return Servers.shared().postgreSql();
        }

        /** This counter keeps no connection, so it need not be closed. */
        @Override
        protected void createTables(String jdbcUrl) {
            var _ = new SqlCounter(new UrlDataSource(jdbcUrl), CounterFault.NONE);
        }

        @Override
        protected List<Object> tests(Surroundings surroundings) {
            return List.of(new Counting(surroundings));
        }
    }

    record Counting(Surroundings surroundings) {
        @InSurroundings
        void eachCallCountsOnce_alsoAfterItHasWaitedForAnotherWriter() throws Exception {
            try (SqlCounter counter = surroundings.open(pool -> new SqlCounter(pool, fault))) {
                for (int id = 1; id <= SqlCounter.COUNTERS; id++) {
                    assertThat(counter.next(id)).isOne();
                }
                assertThat(nextAfterAnotherWriter(counter).get()).isEqualTo(3);
            }
        }

        private CompletableFuture<Integer> nextAfterAnotherWriter(SqlCounter counter) throws SQLException {
            try (Connection other = DriverManager.getConnection(surroundings.jdbcUrl())) {
                other.setAutoCommit(false);
                SchemaAccount.execute(other, "UPDATE counter SET n = n + 1 WHERE id = 1");
                CompletableFuture<Integer> next = CompletableFuture.supplyAsync(() -> counter.next(1));
                String waiting =
                        "SELECT pid FROM pg_stat_activity WHERE usename = current_user AND wait_event_type = 'Lock'";
                Patiently.await(
                        "the counter waits for the row",
                        Duration.ofSeconds(20),
                        () -> !surroundings.query(waiting).isEmpty());
                other.commit();
                return next;
            }
        }
    }
}
