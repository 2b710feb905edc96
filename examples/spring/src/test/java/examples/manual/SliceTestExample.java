package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.spring.InMemoryLocksAndIds;
import io.coordkit.spring.OutboxAutoConfiguration;
import io.coordkit.spring.ParticipantAutoConfiguration;
import io.coordkit.spring.SagaAutoConfiguration;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.transaction.TestTransaction;

/** A test slice as an application would write it. {@link JpaSliceTest} runs it. */
@DataJpaTest
@ImportAutoConfiguration({
    CoordkitAutoConfiguration.class,
    ParticipantAutoConfiguration.class,
    OutboxAutoConfiguration.class,
    SagaAutoConfiguration.class
})
@Import({OrderService.class, Fulfilment.class, Checkout.class, Stock.class})
@InMemoryLocksAndIds
@DirtiesContext
class SliceTestExample {
    @Autowired
    Coordkit kit;

    @Autowired
    JdbcTemplate jdbc;

    @Test
    void anOrder_isSoldShippedAndBilled(@Autowired Checkout checkout, @Autowired OrderService orders)
            throws InterruptedException {
        jdbc.update("INSERT INTO products VALUES ('cup', 900, 5, 0)");
        TestTransaction.flagForCommit();
        TestTransaction.end();

        assertThat(checkout.buy(checkout.newOrder(), new Stock.Line("cup", 2))).isEqualTo(900);
        orders.place("order-18", "customer-1");
        kit.awaitIdle(Duration.ofMinutes(1));

        assertThat(jdbc.queryForList("SELECT state FROM orders", String.class)).containsExactly("shipped");
        assertThat(jdbc.queryForList("SELECT id FROM invoices", String.class)).containsExactly("order-18");
    }
}
