package io.coordkit.id.sql;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.id.RangeAllocator;
import io.coordkit.testkit.id.RangeAllocatorContract;
import io.coordkit.testkit.server.SqlServer;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;

/**
 * Runs the contract of range allocators on a server, with one kind of table or with several databases. The allocators
 * of one table share a connection pool, because a new connection takes much longer than a new range.
 */
abstract class SqlServerRanges extends RangeAllocatorContract {
    private final SqlServer server;
    private final HikariDataSource pool = new HikariDataSource();

    SqlServerRanges(SqlServer server) {
        this.server = server;
        pool.setJdbcUrl(server.createDatabase("ids"));
        pool.setMinimumIdle(1);
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    @Override
    protected RangeAllocator openWith(String wrongPassword) {
        return SqlRangeAllocator.connect(
                pool.getJdbcUrl() + "&password=" + wrongPassword, new Properties(), SqlRangeOptions.DEFAULTS);
    }

    @Override
    protected void crash() {
        server.kill9();
        server.restart();
        if (pool.isRunning()) {
            pool.getHikariPoolMXBean().softEvictConnections(); // they are all broken
        }
    }

    /** Opens an allocator on one kind of table. */
    final RangeAllocator table(SqlRangeTable table) {
        return SqlRangeAllocator.using(pool, SqlRangeOptions.DEFAULTS.withTable(table));
    }

    /** Opens an allocator on three databases. */
    final RangeAllocator severalDatabases() {
        SqlRangeGroup group = SqlRangeGroup.of(16, SqlRangeOptions.DEFAULTS.withStep(100));
        for (int number = 1; number <= 3; number++) {
            group.add(number, server.createDatabase("ids" + number), new Properties());
        }
        return group;
    }
}
