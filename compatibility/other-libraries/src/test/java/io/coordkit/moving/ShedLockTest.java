package io.coordkit.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.provider.jdbc.JdbcLockProvider;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two instances start the same job, the second one a little later. */
@Tag("compatibility")
class ShedLockTest {
    private static final String JOB = "daily-invoices";

    enum Version {
        OLD,
        INTERMEDIATE,
        INTERMEDIATE_WITHOUT_LEASE,
        FINAL
    }

    private final JdbcDataSource database = new JdbcDataSource();
    private final AtomicInteger runs = new AtomicInteger();

    @BeforeEach
    void createTable() {
        database.setURL(Databases.onH2());
        Jdbi.create(database)
                .useHandle(sql -> sql.execute("CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY,"
                        + " lock_until TIMESTAMP, locked_at TIMESTAMP, locked_by VARCHAR(255))"));
    }

    @ParameterizedTest
    @CsvSource({"OLD, INTERMEDIATE", "INTERMEDIATE, OLD", "INTERMEDIATE, FINAL", "FINAL, INTERMEDIATE"})
    void inBothDeploys_theJobRunsOnce(Version first, Version second) {
        start(first, () -> {
            runs.incrementAndGet();
            start(second, runs::incrementAndGet);
        });
        assertThat(runs).as("runs after a start during the job").hasValue(1);

        start(second, runs::incrementAndGet);
        assertThat(runs).as("runs after a start after the job").hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"OLD, FINAL", "INTERMEDIATE_WITHOUT_LEASE, FINAL"})
    void withoutTheRecipe_theJobRunsTwice(Version first, Version second) {
        start(first, runs::incrementAndGet);
        start(second, runs::incrementAndGet);

        assertThat(runs).hasValue(2);
    }

    private void start(Version version, Runnable job) {
        try (LockClient locks = Locks.open(database.getURL())) {
            Instance withLease = work -> ComingFromExample.job(locks, work);
            Instance instance = switch (version) {
                case OLD -> underShedLock(Runnable::run);
                case INTERMEDIATE -> underShedLock(withLease);
                case INTERMEDIATE_WITHOUT_LEASE ->
                    underShedLock(work -> {
                        Hold hold = locks.mutex(JOB).acquire(Duration.ofSeconds(30));
                        work.run();
                        hold.closeAndWait(Duration.ofSeconds(30));
                    });
                case FINAL -> withLease;
            };
            assertDoesNotThrow(() -> instance.run(job));
        }
    }

    /** Uses the executor behind {@code @SchedulerLock}. It lets a thread re-enter, so each instance has its own thread. */
    private Instance underShedLock(Instance method) {
        return work -> {
            Runnable task = () -> assertDoesNotThrow(() -> method.run(work));
            var times = new LockConfiguration(Instant.now(), JOB, Duration.ofHours(1), Duration.ofMinutes(5));
            var shedLock = new DefaultLockingTaskExecutor(new JdbcLockProvider(database));
            CompletableFuture.runAsync(() -> shedLock.executeWithLock(task, times), run -> new Thread(run).start())
                    .get();
        };
    }
}
