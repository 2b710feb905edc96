package examples.manual;

import io.coordkit.id.IdGenerator;
import io.coordkit.spring.Locked;
import io.coordkit.spring.Participants;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Uses a lock, an ID and the participant {@link Stock} in one transaction. */
@Service
class CreditCheckout {
    private final JdbcTemplate jdbc;
    private final IdGenerator ids;
    private final Tcc tcc;
    private final ParticipantType<Stock.Line, Long> stock;

    CreditCheckout(JdbcTemplate jdbc, @Qualifier("order") IdGenerator ids, Tcc tcc, Participants participants) {
        this.jdbc = jdbc;
        this.ids = ids;
        this.tcc = tcc;
        this.stock = participants.type("stock", Stock.Line.class, Long.class);
    }

    @Locked("customer:#{#customer}")
    @Transactional
    public long buy(String customer, Stock.Line line) throws InterruptedException {
        long credit = jdbc.queryForObject("SELECT credit FROM customers WHERE id = ?", Long.class, customer);
        long order = ids.next();
        long price = tcc.begin("sale-" + order).run(tx -> tx.call(stock, line)).orElseThrow();
        long total = price * line.pieces();
        if (total > credit) {
            throw new IllegalStateException("too little credit"); // also cancels the reservation
        }
        jdbc.update("UPDATE customers SET credit = ? WHERE id = ?", credit - total, customer);
        jdbc.update("INSERT INTO sales VALUES (?, ?, ?)", order, customer, total);
        return order;
    }
}
