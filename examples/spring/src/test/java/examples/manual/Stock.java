package examples.manual;

import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.txn.RefusedException;
import org.springframework.jdbc.core.JdbcTemplate;

/** A participant that reserves products. Its try returns their price. */
@Participant(name = "stock")
class Stock {
    record Line(String sku, int pieces) {}

    private final JdbcTemplate jdbc;

    Stock(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @OnTry
    Long reserve(Line line) {
        String take = "UPDATE products SET available = available - ? WHERE sku = ? AND available >= ?";
        if (jdbc.update(take, line.pieces(), line.sku(), line.pieces()) == 0) {
            throw new RefusedException("sold out");
        }
        return jdbc.queryForObject("SELECT price FROM products WHERE sku = ?", Long.class, line.sku());
    }

    @OnConfirm
    void sell(Line line) {
        jdbc.update("UPDATE products SET sold = sold + ? WHERE sku = ?", line.pieces(), line.sku());
    }

    @OnCancel
    void giveBack(Line line) {
        jdbc.update("UPDATE products SET available = available + ? WHERE sku = ?", line.pieces(), line.sku());
    }
}
