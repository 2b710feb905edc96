package io.coordkit.testkit.sql;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Opens pools of HikariCP, and closes them together. Thread-safe. */
final class HikariPools implements AutoCloseable {
    private final Queue<HikariDataSource> pools = new ConcurrentLinkedQueue<>();

    /** Opens a pool that connects only when it needs to. */
    HikariDataSource open(String jdbcUrl, Consumer<HikariConfig> settings) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(jdbcUrl);
        config.setMaximumPoolSize(ConnectionSetUp.POOL_SIZE);
        config.setMinimumIdle(0);
        settings.accept(config);
        HikariDataSource pool = new HikariDataSource(config);
        pools.add(pool);
        return pool;
    }

    @Override
    public void close() {
        pools.forEach(HikariDataSource::close);
    }
}
