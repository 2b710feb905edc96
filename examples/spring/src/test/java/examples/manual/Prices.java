package examples.manual;

import io.coordkit.spring.Locked;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Methods and a job that run under locks. The job needs {@code @EnableScheduling} in the application. */
@Service
class Prices {
    private final JdbcTemplate jdbc;

    Prices(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Locked("sku:#{#sku}")
    @Transactional
    public void raise(String sku, long cents) {
        long price = jdbc.queryForObject("SELECT price FROM products WHERE sku = ?", Long.class, sku);
        jdbc.update("UPDATE products SET price = ? WHERE sku = ?", price + cents, sku);
    }

    @Locked("sku:#{#skus}")
    @Transactional
    public void raiseAll(List<String> skus, long cents) {
        skus.forEach(sku -> raise(sku, cents));
    }

    @Scheduled(cron = "0 0 3 * * *")
    @Locked("price-history")
    public void recordHistory() {
        jdbc.update("INSERT INTO price_history SELECT CURRENT_DATE, sku, price FROM products");
    }
}
