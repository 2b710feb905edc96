package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.sql.SqlLocks;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/** The locks that users can take in one database, several clients of each. Every client has its own pool, with HikariCP's default of 10 connections. */
final class SqlPeers implements AutoCloseable {
    private static final Duration WAIT = Duration.ofSeconds(30);
    /** ShedLock cannot wait for a busy lock, so its caller asks again after this time. */
    private static final Duration ASK_AGAIN = Duration.ofMillis(10);

    private final String url;
    private final List<Runnable> open = new ArrayList<>();

    SqlPeers(String url) throws SQLException {
        this.url = url;
        try (HikariDataSource pool = pool();
                Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE shedlock (name VARCHAR(64) NOT NULL PRIMARY KEY, lock_until TIMESTAMP(3) NOT"
                            + " NULL, locked_at TIMESTAMP(3) NOT NULL, locked_by VARCHAR(255) NOT NULL)");
        }
    }

    private HikariDataSource pool() {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        HikariDataSource pool = new HikariDataSource(config);
        open.add(pool::close);
        return pool;
    }

    Pair coordkit() {
        LockClient locks = SqlLocks.using(pool());
        open.add(0, locks::close);
        return Pair.reentrant(locks);
    }

    Pair shedLock() {
        LockProvider provider = new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(pool()))
                .usingDbTime()
                .build());
        return (name, held) -> {
            Optional<SimpleLock> lock = provider.lock(asked(name));
            while (lock.isEmpty()) {
                Thread.sleep(ASK_AGAIN.toMillis());
                lock = provider.lock(asked(name));
            }
            held.run();
            lock.get().unlock();
        };
    }

    private static LockConfiguration asked(String name) {
        return new LockConfiguration(Instant.now(), name, WAIT, Duration.ZERO);
    }

    @Override
    public void close() {
        open.forEach(Runnable::run);
    }
}
