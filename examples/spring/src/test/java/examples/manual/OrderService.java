package examples.manual;

import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Codec;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Stores an order, sends a message and starts a saga, all in one transaction. */
@Service
class OrderService {
    private final JdbcTemplate jdbc;
    private final Outbox outbox;
    private final Sagas sagas;
    private final Saga<String> shipment;

    OrderService(JdbcTemplate jdbc, Outbox outbox, Sagas sagas, Saga<String> shipment) {
        this.jdbc = jdbc;
        this.outbox = outbox;
        this.sagas = sagas;
        this.shipment = shipment;
    }

    @Transactional
    public void place(String id, String customer) {
        jdbc.update("INSERT INTO orders VALUES (?, 'placed')", id);
        outbox.send("invoices", customer, Codec.text(), id);
        sagas.start(shipment, "shipment-" + id, id);
    }
}
