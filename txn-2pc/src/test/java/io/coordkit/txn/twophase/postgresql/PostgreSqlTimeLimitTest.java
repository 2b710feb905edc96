package io.coordkit.txn.twophase.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.twophase.TestShop;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A timeout of the server ends a transaction. Before PostgreSQL 17, there is only the limit for idle ones. */
@Tag("conformance")
class PostgreSqlTimeLimitTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theAbortNamesTheLimit_andNoConflict(boolean onePhase) throws Exception {
        try (TestShop shop = new TestShop(TestShop.Kind.POSTGRESQL)) {
            String limit = shop.query("SELECT name FROM pg_settings WHERE name = 'transaction_timeout'").stream()
                    .findFirst()
                    .orElse("idle_in_transaction_session_timeout");
            String session = "SELECT pid FROM pg_stat_activity WHERE application_name = '" + shop.name() + "'";

            Outcome<String> outcome = TestShop.run(shop.coordinator(shop.source(), onePhase), "slow", tx -> {
                TestShop.write(
                        tx,
                        TestShop.insert("a"),
                        "SET LOCAL application_name = " + shop.name(),
                        "SET LOCAL " + limit + " = '2s'");
                Patiently.await(
                        "the server ends the session",
                        TestShop.MAX_WAIT,
                        () -> shop.query(session).isEmpty());
                return "done";
            });

            assertThat(outcome)
                    .isInstanceOf(Outcome.Aborted.class)
                    .asString()
                    .contains(limit)
                    .doesNotContain("conflict");
            assertThat(shop.items()).isEmpty();
        }
    }
}
