package examples.shop;

import io.coordkit.spring.Participants;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnAbortedException;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Takes orders. The customer chooses the key of an order, so a duplicate request buys nothing twice. */
@RestController
class Checkout {
    private final Products products;
    private final Tcc tcc;
    private final ParticipantType<OrderSteps.Order, Long> orders;
    private final ParticipantType<Line, Void> stock;

    Checkout(Products products, Tcc tcc, Participants participants) {
        this.products = products;
        this.tcc = tcc;
        this.orders = participants.type("orders", OrderSteps.Order.class, Long.class);
        this.stock = participants.type("stock", Line.class);
    }

    /** Returns the number of the order. */
    @PutMapping("/orders/{key:[\\w-]{1,50}}")
    long order(@PathVariable String key, @RequestBody Line line) throws InterruptedException {
        Product product =
                products.findById(line.sku()).orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
        return tcc.begin("order-" + key)
                .run(tx -> {
                    tx.enlist(stock, line);
                    return tx.call(orders, new OrderSteps.Order(line, product.price));
                })
                .orElseThrow();
    }

    @ExceptionHandler
    @ResponseStatus(HttpStatus.CONFLICT)
    String aborted(TxnAbortedException aborted) {
        return aborted.getMessage() + "\n";
    }

    @ExceptionHandler(ReusedGidException.class)
    @ResponseStatus(HttpStatus.CONFLICT)
    String reused() {
        return "An order with this key has been placed already, with another content or price.\n";
    }

    @ExceptionHandler(OutcomeUnknownException.class)
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String unknown() {
        return "The outcome is not known yet. Send the same request again.\n";
    }
}
