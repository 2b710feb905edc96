package examples.shop;

import io.coordkit.codec.JacksonCodecs;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A saga packs and ships a confirmed purchase. A message then tells the customer. */
@Configuration
class Shipping {
    record Shipped(long purchase, String sku, int quantity) {}

    private static final Codec<Shipped> SHIPPED = JacksonCodecs.of(Shipped.class);
    private static final int MAX_IN_A_PARCEL = 20;

    @Bean
    Saga<Long> shipment(Purchases purchases, Outbox outbox) {
        SagaStep<Long, Void> pack = SagaStep.local(
                "pack",
                (step, id) -> purchases.findById(id).orElseThrow().packed = true,
                (step, id) -> purchases.findById(id).orElseThrow().packed = false);
        SagaStep<Long, Void> ship = SagaStep.local("ship", (step, id) -> {
            Purchase purchase = purchases.findById(id).orElseThrow();
            if (purchase.quantity > MAX_IN_A_PARCEL) {
                throw new RefusedException("the parcel is too heavy");
            }
            outbox.send("mail", null, SHIPPED, new Shipped(id, purchase.sku, purchase.quantity));
        });
        return Saga.named("shipment", 1, JacksonCodecs.of(Long.class))
                .step(pack)
                .pivot(ship);
    }

    /** Gets the messages for its name. The inbox hides duplicates. */
    @Bean
    Destination mail(Inbox inbox, Purchases purchases) {
        return message -> {
            Shipped shipped = message.read(SHIPPED);
            inbox.once(
                    message.id(),
                    connection -> purchases.findById(shipped.purchase()).orElseThrow().mails++);
        };
    }
}
