package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.TccCoordinator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On which threads participants are called, depending on {@link BranchEndpoint#mayBlock}. */
class CallingThreadTest {
    @TempDir
    private Path directory = Path.of("unset");

    /** Answers at once, or never. */
    private record Participant(boolean mayBlock, boolean answers, Set<Thread> callers, Semaphore cancels)
            implements BranchEndpoint {
        Participant(boolean mayBlock, boolean answers) {
            this(mayBlock, answers, ConcurrentHashMap.newKeySet(), new Semaphore(0));
        }

        @Override
        public CompletionStage<BranchReply> call(BranchCall call) {
            callers.add(Thread.currentThread());
            if (call.operation() == Operation.CANCEL) {
                cancels.release();
            } else if (!answers) {
                return new CompletableFuture<>();
            }
            return CompletableFuture.completedStage(new BranchReply.Done());
        }
    }

    private Outcome<?> run(BranchEndpoint participant, int times, Duration timeout) throws InterruptedException {
        try (TxnLog log = FileTxnLog.open(directory);
                Tcc tcc = TccCoordinator.builder()
                        .log(log)
                        .participant("stock", participant)
                        .permits(1)
                        .callTimeout(Duration.ofMillis(50))
                        .open()) {
            Outcome<?> last = new Outcome.Aborted<>("none", "not run");
            for (int i = 0; i < times; i++) {
                last = tcc.begin("order-" + i)
                        .timeout(timeout)
                        .awaitPhase2(Duration.ofSeconds(20))
                        .run(tx -> tx.enlist(raw("stock"), new byte[0]));
            }
            return last;
        }
    }

    @Test
    void participantThatNeverBlocks_isCalledOnTheThreadOfTheTransaction() throws Exception {
        Participant quick = new Participant(false, true);
        assertThat(run(quick, 3, Duration.ofSeconds(20))).isInstanceOf(Outcome.Committed.class);
        assertThat(quick.callers()).containsExactly(Thread.currentThread());
    }

    @Test
    void participantThatMayBlock_isCalledOnOtherThreads() throws Exception {
        Participant slow = new Participant(true, true);
        assertThat(run(slow, 3, Duration.ofSeconds(20))).isInstanceOf(Outcome.Committed.class);
        assertThat(slow.callers()).isNotEmpty().doesNotContain(Thread.currentThread());
    }

    @Test
    void participantThatNeverBlocksNorAnswers_isCancelled_andItsPermitIsReturned() throws Exception {
        Participant silent = new Participant(false, false);
        assertThat(run(silent, 2, Duration.ofMillis(200))).isInstanceOf(Outcome.Aborted.class);
        assertThat(silent.cancels().availablePermits()).isEqualTo(2);
    }
}
