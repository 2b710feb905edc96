package io.coordkit.txn.saga;

import com.zaxxer.hikari.HikariDataSource;
import java.util.UUID;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The database of a participant, for all tests of one class. */
final class GuardDatabase implements BeforeAllCallback, AfterAllCallback {
    private final Supplier<String> url;
    private HikariDataSource pool = new HikariDataSource();

    GuardDatabase(Supplier<String> url) {
        this.url = url;
    }

    static GuardDatabase h2() {
        return new GuardDatabase(() -> "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0");
    }

    DataSource pool() {
        return pool;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        pool.setJdbcUrl(url.get());
        pool.setMaximumPoolSize(12);
        pool.setMinimumIdle(1);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        pool.close();
        pool = new HikariDataSource(); // PIT runs a class many times in one JVM
    }
}
