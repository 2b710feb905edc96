package examples.manual;

import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/** The destination and the saga that {@link OrderService} uses. */
@Configuration
class Fulfilment {
    @Bean
    Destination invoices(Inbox inbox, JdbcTemplate jdbc) {
        return message -> {
            String order = message.read(Codec.text());
            inbox.once(message.id(), connection -> jdbc.update("INSERT INTO invoices VALUES (?)", order));
        };
    }

    @Bean
    Saga<String> shipment(JdbcTemplate jdbc) {
        String mark = "UPDATE orders SET state = ? WHERE id = ?";
        SagaStep<String, Void> pack = SagaStep.local(
                "pack", (step, id) -> jdbc.update(mark, "packed", id), (step, id) -> jdbc.update(mark, "placed", id));
        SagaStep<String, Void> ship = SagaStep.local("ship", (step, id) -> jdbc.update(mark, "shipped", id));
        return Saga.named("shipment", 1, Codec.text()).step(pack).pivot(ship);
    }
}
