package io.coordkit.testkit.sql;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Patiently;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Rule S3: partitioned tables, and pools whose connections the callers hold. As soon as the backend is open, the
 * callers take every connection that is free or becomes free. They keep it until the end of the test.
 */
final class CrowdedSetUp implements ConnectionSetUp {
    private final SchemaAccount account;
    private final HikariPools pools = new HikariPools();
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final Queue<Connection> held = new ConcurrentLinkedQueue<>();

    /** @param createTables creates the backend's tables at a JDBC URL */
    CrowdedSetUp(SchemaAccount account, Consumer<String> createTables) {
        this.account = account;
        createTables.accept(account.jdbcUrl());
        TablePartitions.partitionAll(account);
    }

    @Override
    public <T> T open(Function<DataSource, T> backend) {
        HikariDataSource pool = pools.open(jdbcUrl(), config -> {});
        T opened = backend.apply(pool);
        callers.execute(() -> takeAll(pool));
        Patiently.await(
                "callers hold all free connections",
                Duration.ofMinutes(1),
                () -> pool.getHikariPoolMXBean().getActiveConnections() == POOL_SIZE);
        return opened;
    }

    private void takeAll(HikariDataSource pool) {
        while (!pool.isClosed() && !Thread.currentThread().isInterrupted()) {
            try {
                held.add(pool.getConnection());
            } catch (SQLException noneIsFree) {
                // The pool has waited for its timeout. The next caller waits again.
            }
        }
    }

    @Override
    public String jdbcUrl() {
        return account.jdbcUrl();
    }

    /** The rules themselves show whether the backend has got its connections. */
    @Override
    public void verify() {}

    /** A pool that is closed also ends the connections that are in use. */
    @Override
    public void close() {
        callers.shutdownNow();
        pools.close();
    }
}
