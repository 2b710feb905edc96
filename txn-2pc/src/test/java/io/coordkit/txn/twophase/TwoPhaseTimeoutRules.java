package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.TooLate;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** The body of a transaction takes longer than its timeout. */
abstract class TwoPhaseTimeoutRules extends TwoPhaseStartRules {

    @Test
    void X6_aBodyThatTakesTooLong_losesItsConnections() throws Exception {
        TwoPhase coordinator = coordinator();
        long began = System.nanoTime();
        assertThatThrownBy(() -> coordinator
                        .begin(gid)
                        .timeout(SECOND.multipliedBy(2))
                        .run(tx -> {
                            insert(tx, "orders", "late");
                            LockSupport.parkNanos(SECOND.multipliedBy(4).toNanos());
                            insert(tx, "orders", "later");
                            return "late";
                        }))
                .isInstanceOf(TxnException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(MAX_WAIT);
        assertThat(coordinator
                        .begin(gid)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            insert(tx, "orders", "late");
                            return "done";
                        }))
                .isEqualTo(new Outcome.Committed<>(gid, "done"));
    }

    @Test
    void X6_aStatementUnderWay_goesWithItsConnection() throws Exception {
        String sleep = sleep(orders.source());
        TwoPhase coordinator = coordinator();
        connect(coordinator);
        CompletableFuture<Outcome<String>> slow = new CompletableFuture<>();
        CountDownLatch written = new CountDownLatch(1);
        long began = System.nanoTime();
        new Thread(() -> slow.completeAsync(() -> sleepy(coordinator, sleep, written), Runnable::run)).start();
        if (!written.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TooLate("The timeout passed before the statement began", null);
        }
        assertThat(slow.<Object>handle((outcome, failure) -> outcome == null ? failure : outcome)
                        .get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOfAny(TxnException.class, CompletionException.class, Outcome.Aborted.class);
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("it was under way until then")
                .isGreaterThanOrEqualTo(SECOND.multipliedBy(2));
        assertThat(coordinator
                        .begin(gid)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            insert(tx, "orders", "late");
                            return "done";
                        }))
                .isEqualTo(new Outcome.Committed<>(gid, "done"));
    }

    private Outcome<String> sleepy(TwoPhase coordinator, String sleep, CountDownLatch written) {
        try {
            return coordinator.begin(gid + "2").timeout(SECOND.multipliedBy(2)).run(tx -> {
                insert(tx, "orders", "late");
                written.countDown();
                try (Statement statement = tx.connection("orders").createStatement()) {
                    statement.execute(sleep);
                }
                return "late";
            });
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void X6_aBodyThatHasWaitedTooLongForItsConnection_doesNotGetIt() throws Exception {
        orders = orders.withMaxConnections(1).withPatience(MAX_WAIT);
        TwoPhase coordinator = coordinator();
        CountDownLatch wanted = new CountDownLatch(1);
        CompletableFuture<Outcome<String>> second = new CompletableFuture<>();
        assertThat(coordinator
                        .begin(gid)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            insert(tx, "orders", "first");
                            Thread other = new Thread(() -> second.completeAsync(
                                    () -> runWithShortTimeout(coordinator, wanted), Runnable::run));
                            other.start();
                            await("it is wanted", () -> wanted.getCount() == 0);
                            LockSupport.parkNanos(SECOND.multipliedBy(3).toNanos());
                            return "done";
                        }))
                .isInstanceOf(Outcome.Committed.class);
        assertThatThrownBy(() -> second.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .hasMessageContaining("run out of time");
        assertThat(items(orders)).containsExactly("first");
    }

    private Outcome<String> runWithShortTimeout(TwoPhase coordinator, CountDownLatch wanted) {
        try {
            return coordinator.begin(gid + "2").timeout(SECOND).run(tx -> {
                wanted.countDown();
                insert(tx, "orders", "second");
                return "done";
            });
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void X7_whatHasBeenPrepared_isNotAborted_norIsWhatWasAbortedPrepared() throws Exception {
        OpenDatabase database = OpenDatabase.open(asSeen(orders), identity());
        XaBranch late = begin(database, "late");
        late.prepare();
        late.abort(Runnable::run);
        assertThat(prepared(orders)).hasSize(1);
        assertThat(database.end(late.xid(), true)).isEqualTo(new BranchReply.Done());
        XaBranch early = begin(database, "early");
        early.abort(Runnable::run);
        assertThat(database.prepare(early.xid())).isInstanceOf(BranchReply.Refused.class);
        database.close();
        assertThat(prepared(orders)).isEmpty();
        assertThat(items(orders)).containsExactly("late");
    }
}
