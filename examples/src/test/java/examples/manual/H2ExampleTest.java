package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class H2ExampleTest {
    @Test
    void withoutAPool_theTablesOutliveTheirConnections() throws InterruptedException {
        ParticipantType<String, Void> stock = ParticipantType.of("stock", Codec.text());
        TccSteps<String, Void> steps =
                TccSteps.of((step, sku) -> null, (step, sku, none) -> {}, (step, sku, none) -> {});
        try (Coordkit kit = H2Example.setup().participant(stock, steps).open()) {
            Outcome<String> sale = kit.tcc().begin("order-1").run(tx -> {
                tx.call(stock, "book");
                return "sold";
            });

            assertThat(sale.orElseThrow()).isEqualTo("sold");
        }
    }

    /** An hour's window makes a wait for a leased worker ID outlast any test's timeout. */
    @Test
    @Timeout(60)
    void theFirstSnowflakeId_needsNoWait() {
        try (Coordkit kit =
                H2Example.setup().set("coordkit.ids.event.window", "1h").open()) {
            assertThat(kit.ids("event").next()).isPositive();
        }
    }
}
