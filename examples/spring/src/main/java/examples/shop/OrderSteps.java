package examples.shop;

import io.coordkit.saga.Saga;
import io.coordkit.saga.Sagas;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;

/** The shop's own part of an order. Each step runs in a transaction, and is idempotent. */
@Participant(name = "orders")
class OrderSteps {
    record Order(Line line, long price) {}

    private final Purchases purchases;
    private final Sagas sagas;
    private final Saga<Long> shipment;

    OrderSteps(Purchases purchases, Sagas sagas, Saga<Long> shipment) {
        this.purchases = purchases;
        this.sagas = sagas;
        this.shipment = shipment;
    }

    @OnTry
    Long create(Order order) {
        Purchase purchase = new Purchase();
        purchase.sku = order.line().sku();
        purchase.quantity = order.line().quantity();
        purchase.total = order.price() * purchase.quantity;
        return purchases.save(purchase).id;
    }

    @OnConfirm
    void confirm(Order order, Long id) {
        purchases.findById(id).orElseThrow().confirmed = true;
        sagas.startInTransaction(shipment, "shipment-" + id, id);
    }

    @OnCancel
    void cancel(Order order, Long id) {
        purchases.deleteById(id);
    }
}
