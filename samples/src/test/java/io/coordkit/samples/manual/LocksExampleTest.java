package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** The examples of docs/guides/locks.md are those compiled here, and they do what they say. */
class LocksExampleTest {
    private final BlockingQueue<String> done = new LinkedBlockingQueue<>();

    @Test
    void theExamplesShownAreThoseCompiledHere() throws Exception {
        List<String> shown = ShownCode.in(Path.of("../docs/guides/locks.md"));
        List<String> marks = List.of("mutex", "fence", "job", "shared", "election", "admin", "memory");
        assertThat(shown).hasSameSizeAs(marks);
        for (int i = 0; i < marks.size(); i++) {
            ShownCode.requireCompiled(shown.get(i), "LocksExample.java", marks.get(i));
        }
    }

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
        LocksExample.memory(done::add);
        assertThat(done.poll()).isEqualTo("sku:4711 is busy for others: true");
        // The example with a forced release ends before the next renewal.
        LockOptions options = LockOptions.DEFAULTS.withTtl(Duration.ofHours(1));
        try (LockClient locks = MemoryLocks.create().connect(options, CoordObserver.NONE)) {
            LocksExample.mutex(locks, done::add);
            assertThat(done.poll()).startsWith("holding it with token ");
            assertThat(done.poll()).startsWith("called with token ");
            LocksExample.job(locks, done::add);
            assertThat(done.poll()).startsWith("writing invoices with token ");
            LocksExample.shared(locks, done::add);
            assertThat(done).hasSize(4);
            done.clear();
            LeaderElection election = LocksExample.election(locks, done::add);
            assertThat(done.poll(20, TimeUnit.SECONDS)).startsWith("leading with token ");
            election.close();
            try (Hold hold = locks.mutex("sku:4711").acquire(Duration.ofSeconds(20))) {
                LocksExample.admin(locks, done::add);
                assertThat(done.poll()).startsWith("sku:4711 is held by ");
                assertThat(done.poll()).isEqualTo("free soon");
                assertThat(hold.isHeld()).as("until it is renewed next").isTrue();
            }
        }
    }
}
