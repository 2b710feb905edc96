package examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.saga.Saga;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** Tests a saga and its message as an application would: with the real parts, on an embedded database. */
@SpringBootTest(properties = {"spring.config.name=shop", "EXAMPLE_SECRET=the-secret-of-this-test"})
@Tag("platform")
@Tag("slow")
class ShippingTest {
    @Autowired
    Coordkit kit;

    @Autowired
    Saga<Long> shipment;

    @Autowired
    Purchases purchases;

    @Test
    void aSmallPurchase_isPacked_andMailedOnce() throws InterruptedException {
        long id = purchase(2);

        kit.sagas().start(shipment, "shipment-" + id, id);
        kit.awaitIdle(Duration.ofMinutes(1));

        Purchase after = purchases.findById(id).orElseThrow();
        assertThat(after.packed).isTrue();
        assertThat(after.mails).isOne();
    }

    @Test
    void aHeavyPurchase_isUnpacked_andNotMailed() throws InterruptedException {
        long id = purchase(21);

        kit.sagas().start(shipment, "shipment-" + id, id);
        kit.awaitIdle(Duration.ofMinutes(1));

        Purchase after = purchases.findById(id).orElseThrow();
        assertThat(after.packed).isFalse();
        assertThat(after.mails).isZero();
        assertThat(kit.sagas().admin().show("shipment-" + id).orElseThrow().reason())
                .contains("too heavy");
    }

    private long purchase(int quantity) {
        Purchase purchase = new Purchase();
        purchase.sku = "tea";
        purchase.quantity = quantity;
        return purchases.save(purchase).id;
    }
}
