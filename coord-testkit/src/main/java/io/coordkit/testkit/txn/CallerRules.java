package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.txn.UnreliableLog.Fate;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TransactionalLog.Work;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Tests what a coordinator tells the caller of a transaction. Also tests transactions inside others, and work in the
 * caller's database that commits with the transaction. Part of {@link CoordinatorContract}.
 */
abstract class CallerRules extends TryRules {
    @Test
    final void T51_anInterruptDuringTheTriesAborts() throws Exception {
        TxnLog log = log();
        assertThat(runAndInterrupt(coordinator(log)))
                .as("the caller gets the interrupt")
                .isEmpty();
        awaitState(log, TxnState.ABORTED);
        assertThat(two.effects(gid, CANCEL)).isEqualTo(1);
    }

    @Test
    final void T51_anInterruptWhileTheLogDoesNotAnswer_leavesTheOutcomeUnknown() throws Exception {
        UnreliableLog log = new UnreliableLog(log());
        Tcc tcc = coordinator(log);
        log.nextDecision(Fate.NOT_WRITTEN);
        assertThat(runAndInterrupt(tcc)).get().isInstanceOf(Outcome.Unknown.class);
    }

    /**
     * Interrupts the caller while a branch is tried. Returns the outcome; empty if the caller gets an
     * {@link InterruptedException}.
     */
    private Optional<Outcome<String>> runAndInterrupt(Tcc tcc) throws Exception {
        CountDownLatch tried = new CountDownLatch(1);
        one.script(call -> {
            if (call.operation() != TRY) {
                return Optional.empty();
            }
            tried.countDown();
            return ScriptedParticipant.never();
        });
        CompletableFuture<Optional<Outcome<String>>> answer = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            try {
                Outcome<String> outcome = run(tcc);
                assertThat(Thread.interrupted())
                        .as("the thread stays interrupted")
                        .isTrue();
                answer.complete(Optional.of(outcome));
            } catch (InterruptedException e) {
                answer.complete(Optional.empty());
            } catch (RuntimeException | Error e) {
                answer.completeExceptionally(e);
            }
        });
        caller.start();
        assertThat(tried.await(patience().toSeconds(), TimeUnit.SECONDS)).isTrue();
        caller.interrupt();
        return answer.get(patience().toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    final void T63_aTransactionInsideAnotherJoinsIt() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        Queue<Outcome<String>> inner = new ConcurrentLinkedQueue<>();
        Outcome<String> outer = tcc.begin(gid).timeout(patience()).run(tx -> {
            try {
                inner.add(tcc.begin(gid + "-inner").run(nested -> nested.enlist(TWO, PAYLOAD)));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return tx.enlist(ONE, PAYLOAD);
        });
        assertThat(outer).isInstanceOf(Outcome.Committed.class);
        assertThat(inner).containsExactly(new Outcome.Joined<>(gid, "1"));
        awaitState(log, TxnState.COMMITTED);
        assertEffects(one, 1, 1, 0);
        assertEffects(two, 1, 1, 0);
        assertThat(log.status(gid + "-inner")).isEmpty();
    }

    @Test
    final void T63_ifTheInnerTransactionFails_nothingOfTheOuterIsTried() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        assertThatThrownBy(() -> tcc.begin(gid).timeout(patience()).run(tx -> {
                    try {
                        return tcc.begin(gid + "-inner").run(nested -> {
                            nested.enlist(TWO, PAYLOAD);
                            throw new IllegalArgumentException("no more");
                        });
                    } catch (IllegalArgumentException e) {
                        return tx.enlist(ONE, PAYLOAD);
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                }))
                .isInstanceOf(TxnException.class)
                .hasMessageContainingAll(gid, gid + "-inner", "no more");
        assertThat(log.status(gid)).isEmpty();
        assertEffects(one, 0, 0, 0);
        assertEffects(two, 0, 0, 0);
    }

    @Test
    final void T64_aCallerThatWaitsForPhaseTwo_readsWhatWasWritten() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        AtomicInteger failures = new AtomicInteger(2);
        two.script(call -> call.operation() == CONFIRM && failures.getAndDecrement() > 0
                ? ScriptedParticipant.never()
                : Optional.empty());
        Outcome<String> outcome =
                tcc.begin(gid).timeout(patience()).awaitPhase2(patience()).run(tx -> tx.enlist(TWO, PAYLOAD));
        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertThat(two.effects(gid, CONFIRM)).isEqualTo(1);
        two.script(call -> call.operation() == CONFIRM ? ScriptedParticipant.never() : Optional.empty());
        assertThat(tcc.begin(gid + "-silent")
                        .timeout(patience())
                        .awaitPhase2(Duration.ofMillis(50))
                        .run(tx -> tx.enlist(TWO, PAYLOAD)))
                .as("the outcome after the maximum wait for phase two")
                .isInstanceOf(Outcome.Committed.class);
    }

    @Test
    final void T65_workCommitsWithTheDecision_orIsRefused() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        if (!(log instanceof TransactionalLog)) {
            assertThatThrownBy(() -> runWith(tcc, gid, connection -> {})).isInstanceOf(IllegalStateException.class);
            assertThat(one.deliveries(gid, TRY))
                    .as("tries of the refused transaction")
                    .isZero();
            return;
        }
        List<Optional<TxnStatus>> seen = new ArrayList<>();
        Work looking = connection -> {
            assertThat(one.effects(gid, TRY) + two.effects(gid, TRY)).isEqualTo(2);
            seen.add(log.status(gid));
        };
        assertThat(runWith(tcc, gid, looking)).isEqualTo(new Outcome.Committed<>(gid, "value"));
        assertThat(seen).as("after the tries, before the decision").containsExactly(Optional.empty());
        awaitState(log, TxnState.COMMITTED);
        assertThat(runWith(tcc, gid, looking)).isEqualTo(new Outcome.Committed<>(gid, "value"));
        assertThat(seen).as("the work does not run again").hasSize(1);

        assertThatThrownBy(() -> runWith(tcc, gid + "-failed", connection -> {
                    throw new UnsupportedOperationException("the work's own words");
                }))
                .isInstanceOf(UnsupportedOperationException.class);
        assertThat(log.status(gid + "-failed").orElseThrow().reason())
                .as("callers get only the text of refusals")
                .contains("local work")
                .doesNotContain("the work's own words");
        await("the branch that was tried is cancelled", () -> two.effects(gid + "-failed", CANCEL) == 1);

        assertThatThrownBy(() -> runWith(tcc, gid + "-error", connection -> {
                    throw new LinkageError("not even an exception");
                }))
                .isInstanceOf(LinkageError.class);
        assertThat(log.status(gid + "-error").orElseThrow().state().isCommit()).isFalse();

        two.script(
                call -> call.operation() == TRY ? ScriptedParticipant.refusal(Code.BUSINESS, "no") : Optional.empty());
        assertThat(runWith(tcc, gid + "-refused", looking)).isInstanceOf(Outcome.Aborted.class);
        assertThat(seen).as("the work does not run after a refused try").hasSize(1);
    }

    private Outcome<String> runWith(Tcc tcc, String id, Work work) throws InterruptedException {
        return tcc.begin(id)
                .timeout(patience())
                .run(
                        tx -> {
                            tx.enlist(ONE, PAYLOAD);
                            tx.enlist(TWO, PAYLOAD);
                            return "value";
                        },
                        (connection, value) -> work.run(connection));
    }

    @Test
    final void T74_theReasonOfAnAbort_namesTheParticipant_butNotItsFailure() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        String internals = "INSERT INTO pay VALUES ('4111')";
        Map<String, Optional<CompletionStage<BranchReply>>> answers = Map.of(
                "-fails", Optional.of(CompletableFuture.failedStage(new IllegalStateException(internals))),
                "-guard", ScriptedParticipant.refusal(Code.UNSUPPORTED, internals));
        two.script(call -> call.operation() == TRY
                ? answers.get(call.gid().substring(call.gid().lastIndexOf('-')))
                : Optional.empty());
        for (String id : answers.keySet()) {
            Duration timeout = SHORT;
            String run;
            Outcome<String> outcome;
            do { // a slow machine may have no time for a call before the deadline
                timeout = timeout.multipliedBy(2);
                run = gid + "-" + timeout.toMillis() + id;
                outcome = tcc.begin(run).timeout(timeout).run(tx -> tx.enlist(TWO, PAYLOAD));
            } while (two.deliveries(run, TRY) == 0);
            assertThat(outcome)
                    .isInstanceOfSatisfying(
                            Outcome.Aborted.class,
                            aborted ->
                                    assertThat(aborted.reason()).contains("two").doesNotContain(internals));
            assertThat(log.status(run).orElseThrow().reason()).doesNotContain(internals);
        }
    }
}
