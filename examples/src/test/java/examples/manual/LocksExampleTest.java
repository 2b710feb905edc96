package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import java.sql.Connection;
import java.time.Duration;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/guides/locks.md. */
class LocksExampleTest {
    @Test
    void theFenceExample_writes() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:fence-example-" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        try (LockClient locks = MemoryLocks.create().connect();
                Connection connection = database.getConnection();
                Handle products = Jdbi.open(database)) {
            products.execute("CREATE TABLE product (sku VARCHAR(20) PRIMARY KEY, price INT,"
                    + " fence_era INT NOT NULL DEFAULT 0, fence_token BIGINT NOT NULL DEFAULT 0)");
            products.execute("INSERT INTO product (sku, price) VALUES ('4711', 4)");
            LocksExample.fence(locks, connection);
            assertThat(products.select("SELECT price FROM product")
                            .mapTo(Integer.class)
                            .one())
                    .isEqualTo(5);
        }
    }

    @Test
    void theExamplesRun() throws Exception {
        // The example with a forced release ends before the next renewal.
        LockOptions options = LockOptions.DEFAULTS.withTtl(Duration.ofHours(1));
        try (LockClient locks = MemoryLocks.create().connect(options, CoordObserver.NONE)) {
            LocksExample.mutex(locks);
            LocksExample.reentrant(locks);
            LocksExample.job(locks);
            assertThat(locks.mutex("daily-invoices").tryAcquire()).isEmpty();
            LocksExample.shared(locks, Duration.ofSeconds(20));
            try (Hold hold = locks.mutex("sku:4711").acquire(Duration.ofSeconds(20))) {
                LocksExample.admin(locks);
                LockStatus status = locks.admin().inspect("sku:4711").orElseThrow();
                assertThat(status.revoked()).isTrue();
                assertThat(hold.isHeld()).as("until it is renewed next").isTrue();
            }
        }
    }
}
