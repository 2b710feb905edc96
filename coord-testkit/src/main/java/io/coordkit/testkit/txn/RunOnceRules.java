package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.txn.UnreliableLog.Fate;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnService;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests {@link TxnService#runOnce}. Part of {@link CoordinatorContract}. */
abstract class RunOnceRules extends LogOutageRules {
    @Test
    final void T90_runOnce_runsNoGidThatIsRunningOrDecided_andWaitsForTheDecision() throws Exception {
        UnreliableLog log = new UnreliableLog(log());
        Tcc tcc = coordinator(log);
        ExecutorService callers = Executors.newCachedThreadPool();
        closeLater(callers::shutdownNow);
        AtomicInteger runs = new AtomicInteger();
        CountDownLatch mayRun = new CountDownLatch(1);
        TxnService.Run work = () -> {
            if (runs.incrementAndGet() == 1) {
                mayRun.await();
            }
            return run(tcc);
        };
        Duration wait = patience().multipliedBy(2);

        Future<Outcome<Void>> first = callers.submit(() -> tcc.runOnce(gid, wait, work));
        await("the first caller runs", () -> runs.get() == 1);
        Future<Outcome<Void>> second = callers.submit(() -> tcc.runOnce(gid, wait, work));
        assertThatThrownBy(() -> tcc.runOnce(gid, Duration.ofMillis(50), work))
                .isInstanceOf(OutcomeUnknownException.class);
        mayRun.countDown();
        assertThat(first.get()).isInstanceOf(Outcome.Committed.class).isEqualTo(second.get());
        assertThat(tcc.runOnce(gid, wait, work)).isInstanceOf(Outcome.Committed.class);
        assertThat(runs).as("runs of the work").hasValue(1);

        String lost = gid + "-lost";
        log.nextDecision(Fate.WRITTEN);
        assertThat(tcc.runOnce(
                        lost, wait, () -> tcc.begin(lost).timeout(patience()).run(tx -> tx.enlist(ONE, PAYLOAD))))
                .isInstanceOf(Outcome.Committed.class);
    }
}
