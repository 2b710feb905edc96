package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.spring.InMemoryLocksAndIds;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;

/** A test as an application would write it. {@link ManualBeansTest} runs it. */
@SpringBootTest
@InMemoryLocksAndIds
class SpringTestExample {
    @Autowired
    Coordkit kit;

    @Autowired
    OrderService orders;

    @Autowired
    JdbcTemplate jdbc;

    @Test
    void anOrder_isShippedAndBilled() throws InterruptedException {
        orders.place("order-17", "customer-1");
        kit.awaitIdle(Duration.ofMinutes(1));

        assertThat(jdbc.queryForList("SELECT state FROM orders", String.class)).containsExactly("shipped");
        assertThat(jdbc.queryForList("SELECT id FROM invoices", String.class)).containsExactly("order-17");
    }
}
