package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.TccCoordinator;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a coordinator keeps in memory about transactions that need attention. */
class GivenUpTransactionsTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int KEPT = 1_000;

    private final Queue<WeakReference<Payload>> payloads = new ConcurrentLinkedQueue<>();
    private volatile boolean repaired;
    private final BranchEndpoint willing = call -> CompletableFuture.completedStage(new BranchReply.Done());
    private final BranchEndpoint broken = call -> {
        payloads.add(new WeakReference<>(call.payload()));
        return repaired || call.operation() == Operation.TRY
                ? willing.call(call)
                : CompletableFuture.failedStage(new IllegalStateException("down"));
    };
    private final JdbcConnectionPool database =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0", "", "");
    private final Tcc tcc = TccCoordinator.builder()
            .log(SqlTxnLog.using(database))
            .maxAttempts(1)
            .participant("stock", broken)
            .participant("mail", willing)
            .open();

    @AfterEach
    void close() {
        tcc.close();
        database.dispose();
    }

    private void run(String gid) throws InterruptedException {
        tcc.begin(gid).timeout(LONG).run(tx -> {
            tx.enlist(raw("stock"), new byte[] {1});
            return tx.enlist(raw("mail"), new byte[] {2});
        });
    }

    private int attempts(String gid) {
        return tcc.admin().show(gid).orElseThrow().branches().get(0).attempts();
    }

    private void awaitAttention() {
        Patiently.await(
                "attention", LONG, () -> !tcc.admin().needingAttention(1).isEmpty());
    }

    @Test
    void payloadsAreDropped_andTheProgressIsKept() throws Exception {
        run("order");
        awaitAttention();
        Patiently.await("the payloads are collected", LONG, () -> {
            System.gc();
            return payloads.stream().allMatch(payload -> payload.get() == null);
        });
        assertThat(attempts("order")).isEqualTo(1);
    }

    @Test
    void oldestProgressIsForgotten_andItsTransactionCanStillBeRetried() throws Exception {
        run("oldest");
        awaitAttention();
        for (int i = 0; i < 2 * KEPT && attempts("oldest") > 0; i += 100) {
            for (int j = i; j < i + 100; j++) {
                run("order-" + j);
            }
        }
        assertThat(attempts("oldest")).isZero();
        repaired = true;
        assertThat(tcc.admin().retry("oldest")).isTrue();
        Patiently.await(
                "the end",
                LONG,
                () -> tcc.outcome("oldest").orElseThrow().state().isFinished());
    }
}
