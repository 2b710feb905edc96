package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The database's work for one saga grows neither with the backlog, nor with the number of processes that share it. */
@Tag("extended")
class BacklogTest {
    @RegisterExtension
    static final SagaDatabase DATABASE =
            new SagaDatabase(() -> Servers.shared().postgreSql().createDatabase("saga_backlog"));

    private static final int BACKLOG = 15_000;
    private static final AtomicInteger STEPS = new AtomicInteger();
    private static final Saga<String> SLOW = Saga.named("slow", 1, Codec.text())
            .pivot(SagaStep.local("only", (step, input) -> {
                Thread.sleep(20);
                STEPS.incrementAndGet();
            }));

    @BeforeAll
    static void storeBacklog() throws Exception {
        try (HikariDataSource pool = pool();
                Connection transaction = pool.getConnection()) {
            transaction.setAutoCommit(false);
            try (Sagas sagas = open(pool)) {
                DATABASE.execute("ALTER TABLE coordkit_saga SET (autovacuum_enabled = false)");
                for (int i = 0; i < BACKLOG; i++) {
                    sagas.start(transaction, SLOW, "saga-" + i, "");
                }
            }
            transaction.commit();
        }
    }

    @Test
    void aPage_isReadWithoutTheRestOfTheBacklog_alsoWithoutStatistics() throws Exception {
        assertThat(forEachSaga("seq_tup_read + idx_tup_fetch", 1, 200)).isLessThan(500);
    }

    /** A saga needs three lookups: to read it, to claim it and to finish it. */
    @Test
    void eightProcesses_doNotAllTryToClaimEachSaga() throws Exception {
        assertThat(forEachSaga("idx_scan", 8, 1_200)).isLessThan(9);
    }

    /** Runs so many sagas, and returns by how much each has raised a counter of the table. */
    private static double forEachSaga(String counter, int processes, int sagas) throws Exception {
        long before = read(counter);
        STEPS.set(0);
        try (HikariDataSource pool = pool()) {
            List<Sagas> open =
                    Stream.generate(() -> open(pool)).limit(processes).toList();
            try {
                Patiently.await(sagas + " sagas", Duration.ofMinutes(1), () -> STEPS.get() >= sagas);
            } finally {
                open.forEach(Sagas::close);
            }
        }
        double mean = (read(counter) - before) / (double) STEPS.get();
        System.out.println(counter + " for each saga: " + mean);
        return mean;
    }

    /** A connection reports its counts when it ends. */
    private static long read(String counter) throws Exception {
        String connections = "SELECT COUNT(*) FROM pg_stat_activity WHERE application_name = 'backlog'";
        Patiently.await("the end of the connections", Duration.ofMinutes(1), () -> DATABASE.number(connections) == 0);
        return DATABASE.number("SELECT " + counter + " FROM pg_stat_user_tables WHERE relname = 'coordkit_saga'");
    }

    private static HikariDataSource pool() {
        return DATABASE.pool(pool -> {
            pool.setMaximumPoolSize(24);
            pool.setConnectionInitSql("SET application_name = 'backlog'");
        });
    }

    private static Sagas open(HikariDataSource pool) {
        return SqlSagas.builder(pool)
                .threads(2)
                .pollInterval(Duration.ofSeconds(10))
                .open()
                .register(SLOW);
    }
}
