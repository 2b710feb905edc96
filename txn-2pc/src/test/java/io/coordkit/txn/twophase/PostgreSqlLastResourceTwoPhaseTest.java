package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.postgresql.xa.PGXADataSource;

/** On PostgreSQL, with the log in the database of the orders. So their branch commits with the decision. */
class PostgreSqlLastResourceTwoPhaseTest extends PostgreSqlTwoPhaseTest {
    /** The rules that write a commit to the log themselves, or have local work. */
    private static final String DECIDED_OTHERWISE = "X(12|15|51)_.*";

    private @Nullable DecisionWatch decisions;

    private String urlOfOrders() {
        return Servers.shared()
                .postgreSql()
                .jdbcUrl(Objects.requireNonNull(((PGXADataSource) orders.source()).getDatabaseName()));
    }

    @Override
    DataSource databaseOfLog() {
        return new UrlDataSource(urlOfOrders());
    }

    @Override
    boolean preparesOrders() {
        return false;
    }

    @BeforeEach
    void watchTheLog() {
        decisions = new DecisionWatch(urlOfOrders());
    }

    @AfterEach
    void noCommitHasPreparedTheOrders(TestInfo test) {
        if (!test.getTestMethod().orElseThrow().getName().matches(DECIDED_OTHERWISE)) {
            assertThat(Objects.requireNonNull(decisions).byLog("orders")).isEmpty();
        }
    }
}
