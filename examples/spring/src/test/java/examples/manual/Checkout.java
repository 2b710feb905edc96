package examples.manual;

import io.coordkit.id.IdGenerator;
import io.coordkit.spring.Participants;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Service;

/** Runs a transaction with the participant {@link Stock}. */
@Service
class Checkout {
    private final IdGenerator ids;
    private final Tcc tcc;
    private final ParticipantType<Stock.Line, Long> stock;

    Checkout(@Qualifier("order") IdGenerator ids, Tcc tcc, Participants participants) {
        this.ids = ids;
        this.tcc = tcc;
        this.stock = participants.type("stock", Stock.Line.class, Long.class);
    }

    long newOrder() {
        return ids.next();
    }

    long buy(long order, Stock.Line line) throws InterruptedException {
        return tcc.begin("shop-order-" + order).run(tx -> tx.call(stock, line)).orElseThrow();
    }
}
