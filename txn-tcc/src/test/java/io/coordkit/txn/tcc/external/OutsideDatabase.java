package io.coordkit.txn.tcc.external;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.util.UUID;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A pool for all tests of one class. */
public final class OutsideDatabase implements BeforeAllCallback, AfterAllCallback {
    private final Supplier<String> url;
    private @Nullable HikariDataSource pool;

    OutsideDatabase(Supplier<String> url) {
        this.url = url;
    }

    /** The URL of a new database in memory, which ends with its last connection. */
    public static String h2() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0";
    }

    public static HikariDataSource open(String url, int size) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMaximumPoolSize(size);
        config.setMinimumIdle(1);
        return new HikariDataSource(config);
    }

    DataSource pool() {
        if (pool == null) {
            throw new IllegalStateException("the pool is not open");
        }
        return pool;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        pool = open(url.get(), 10);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (pool != null) {
            pool.close();
        }
    }
}
