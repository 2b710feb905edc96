package io.coordkit.testkit.txn;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * Tests how a coordinator tries the branches of a transaction and then decides. Part of {@link CoordinatorContract}.
 */
abstract class TryRules extends CoordinatorFixture {
    private static final byte[] OTHER_PAYLOAD = {4};

    @Test
    final void T41_aCommittedTransactionIsConfirmedEverywhere() throws Exception {
        TxnLog log = log();
        assertThat(run(coordinator(log))).isEqualTo(new Outcome.Committed<>(gid, "value"));
        awaitState(log, TxnState.COMMITTED);
        assertEffects(one, 1, 1, 0);
        assertEffects(two, 1, 1, 0);
    }

    @Test
    final void T41_aRetryGetsTheFirstValue_andIsMarkedAsDuplicate() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        Tcc other = coordinator("second", log, Map.of("one", one, "two", two));

        List<Outcome<String>> outcomes = List.of(order(tcc, "first"), order(tcc, "second"), order(other, "third"));

        assertThat(outcomes).containsOnly(new Outcome.Committed<>(gid, "first"));
        assertThat(outcomes)
                .map(outcome -> ((Outcome.Committed<String>) outcome).isDuplicate())
                .containsExactly(false, true, true);
    }

    private Outcome<String> order(Tcc tcc, String value) throws InterruptedException {
        return tcc.begin(gid).timeout(patience()).run(tx -> {
            tx.enlist(ONE, PAYLOAD);
            return value;
        });
    }

    @Test
    final void T54_aRetryWhoseBodyFails_getsTheEarlierCommit() throws Exception {
        Tcc tcc = coordinator(log());
        order(tcc, "first");

        Outcome<String> retry = tcc.begin(gid).timeout(patience()).run(tx -> {
            throw new IllegalStateException("the cart is empty");
        });

        assertThat(retry).isEqualTo(new Outcome.Committed<>(gid, "first"));
    }

    @Test
    final void T50_otherRequestsUnderACommittedGid_areRejected() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        run(tcc);
        awaitState(log, TxnState.COMMITTED);

        assertThatThrownBy(() -> tcc.begin(gid).timeout(patience()).run(tx -> {
                    tx.enlist(ONE, OTHER_PAYLOAD);
                    return tx.enlist(TWO, PAYLOAD);
                }))
                .as("another request")
                .isInstanceOf(ReusedGidException.class);
        assertThatThrownBy(() -> order(tcc, "value")).as("fewer requests").isInstanceOf(ReusedGidException.class);
    }

    @Test
    final void T42_aRefusalAbortsAndIsCancelledEverywhere() throws Exception {
        TxnLog log = log();
        two.script(call -> call.operation() == TRY
                ? ScriptedParticipant.refusal(Code.BUSINESS, "t\u00fckendi")
                : Optional.empty());
        assertThat(run(coordinator(log)))
                .isInstanceOfSatisfying(
                        Outcome.Aborted.class,
                        aborted -> assertThat(aborted.reason()).contains("t\u00fckendi"));
        awaitState(log, TxnState.ABORTED);
        assertThat(log.status(gid).orElseThrow().reason()).contains("t\u00fckendi");
        assertThat(one.effects(gid, CONFIRM) + two.effects(gid, CONFIRM)).isZero();
        assertThat(one.effects(gid, CANCEL)).isEqualTo(1);
        assertThat(two.effects(gid, CANCEL)).isEqualTo(1);
    }

    @Test
    final void T43_triesAreUnderWayTogether() throws Exception {
        Set<ScriptedParticipant> arrived = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> both = new CompletableFuture<>();
        for (ScriptedParticipant participant : List.of(one, two)) {
            participant.script(call -> {
                if (call.operation() != TRY) {
                    return Optional.empty();
                }
                arrived.add(participant);
                if (arrived.size() == 2) {
                    both.complete(null);
                }
                return Optional.of(both.thenApply(any -> participant.answer(call)));
            });
        }
        assertThat(run(coordinator(log()))).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    final void T44_aTryWithoutAnswerIsRepeatedUntilTheDeadline() throws Exception {
        AtomicInteger lost = new AtomicInteger(3);
        two.script(call -> {
            if (call.operation() != TRY || lost.getAndDecrement() <= 0) {
                return Optional.empty();
            }
            return lost.get() % 2 == 0
                    ? ScriptedParticipant.noAnswer()
                    : Optional.of(CompletableFuture.supplyAsync(
                            () -> {
                                two.answer(call);
                                throw new IllegalStateException("the answer was lost");
                            },
                            task -> new Thread(task).start()));
        });
        Tcc tcc = coordinator(log());
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        assertThat(two.effects(gid, TRY)).isEqualTo(1);

        two.script(call -> call.operation() == TRY ? ScriptedParticipant.noAnswer() : Optional.empty());
        // A very slow machine may have time for only one try.
        Duration timeout = SHORT.multipliedBy(4);
        while (triesUntil(timeout, tcc) < 2) {
            timeout = timeout.multipliedBy(2);
            assertThat(timeout).as("it is repeated").isLessThan(patience());
        }
    }

    private long triesUntil(Duration timeout, Tcc tcc) throws InterruptedException {
        String late = gid + "-late-" + timeout.toMillis();
        assertThat(tcc.begin(late).timeout(timeout).run(tx -> tx.enlist(TWO, PAYLOAD)))
                .isInstanceOf(Outcome.Aborted.class);
        return two.deliveries(late, TRY);
    }

    @Test
    final void T47_noBranchIsConfirmedOrCancelledBeforeTheDecisionIsInTheLog() throws Exception {
        TxnLog log = log();
        Queue<String> early = new ConcurrentLinkedQueue<>();
        AtomicInteger checked = new AtomicInteger();
        two.script(call -> {
            if (call.operation() != TRY) {
                checked.incrementAndGet();
                Optional<TxnState> found = log.status(call.gid()).map(TxnStatus::state);
                // If the log is slow, the call is retried, and the transaction may be finished before the log answers.
                if (found.filter(state -> state.isCommit() == (call.operation() == CONFIRM))
                        .isEmpty()) {
                    early.add(call + " while the log has " + found);
                }
            }
            boolean refused = call.operation() == TRY && call.gid().endsWith("-refused");
            return refused ? ScriptedParticipant.refusal(Code.BUSINESS, "no") : Optional.empty();
        });
        Tcc tcc = coordinator(log);
        run(tcc);
        tcc.begin(gid + "-refused").timeout(patience()).run(tx -> tx.enlist(TWO, PAYLOAD));
        await("both reached their second phase", () -> checked.get() >= 2);
        assertThat(early).isEmpty();
    }

    @Test
    final void T50_aGidHasOneOutcome_andTakesEffectOnce() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        Outcome<String> first = run(tcc);
        awaitState(log, TxnState.COMMITTED);
        assertThat(run(tcc)).isEqualTo(first);
        Tcc other = coordinator("second", log, Map.of("one", one, "two", two));
        assertThat(run(other)).isEqualTo(first);
        assertThatThrownBy(() -> other.begin(gid).timeout(patience()).run(tx -> {
                    tx.enlist(ONE, OTHER_PAYLOAD);
                    tx.enlist(TWO, PAYLOAD);
                    tx.enlist(TWO, PAYLOAD);
                    return "value";
                }))
                .as("a run with an additional branch")
                .isInstanceOf(ReusedGidException.class);
        await("the additional branch is cancelled", () -> two.effects(gid, CANCEL) == 1);
        LockSupport.parkNanos(SETTLING.toNanos()); // time for a cancel that must not come
        assertThat(two.effects(gid, CONFIRM)).isEqualTo(1);
        assertThat(one.deliveries(gid, CANCEL))
                .as("cancels of a committed branch that was tried with another payload")
                .isZero();
        assertEffects(one, 1, 1, 0);
        assertThat(log.status(gid).orElseThrow().state()).isEqualTo(TxnState.COMMITTED);
    }

    @Test
    final void T50_otherWorkUnderACommittedGid_isCancelled_andNotReportedAsCommitted() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        tcc.begin(gid).timeout(patience()).run(tx -> tx.enlist(ONE, PAYLOAD));
        awaitState(log, TxnState.COMMITTED);

        assertThatThrownBy(() -> tcc.begin(gid).timeout(patience()).run(tx -> tx.enlist(TWO, PAYLOAD)))
                .isInstanceOf(ReusedGidException.class);

        await("the other work is cancelled", () -> two.effects(gid, CANCEL) == 1);
        assertEffects(one, 1, 1, 0);
        assertEffects(two, 1, 0, 1);
    }

    @Test
    final void T50_anAbortedGidThatRunsAgain_isCancelledAgain() throws Exception {
        TxnLog log = log();
        refuseAfterOneWasTried();
        Tcc tcc = coordinator(log);
        assertThat(run(tcc)).isInstanceOf(Outcome.Aborted.class);
        awaitState(log, TxnState.ABORTED);
        refuseAfterOneWasTried();
        assertThat(run(tcc, patience().multipliedBy(2))).isInstanceOf(Outcome.Aborted.class);
        // Participants recognize a late try by its deadline. Cancels of the first run may still arrive now.
        Instant deadline = one.deadline(gid, TRY);
        await(
                "the branch that was tried again is cancelled again, with the same deadline",
                () -> one.deadline(gid, CANCEL).equals(deadline));
    }

    /**
     * Participant two refuses its tries, but not before participant one has been called. An earlier refusal could end
     * the transaction before that.
     */
    private void refuseAfterOneWasTried() {
        CompletableFuture<BranchReply> refusal = new CompletableFuture<>();
        one.script(call -> {
            if (call.operation() == TRY) {
                refusal.complete(new BranchReply.Refused(Code.BUSINESS, "no"));
            }
            return Optional.empty();
        });
        // A copy, because a coordinator may cancel the answer that it has waited for in vain.
        two.script(call -> call.operation() == TRY ? Optional.of(refusal.copy()) : Optional.empty());
    }

    @Test
    final void T54_aFailedBodyOrMalformedCallBeginsNothing() {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        assertThatThrownBy(() -> tcc.begin(gid).run(tx -> {
                    tx.enlist(ONE, PAYLOAD);
                    throw new UnsupportedOperationException("as asked");
                }))
                .isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> tcc.begin(gid).run(tx -> tx.enlist(raw("nobody"), PAYLOAD)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nobody");
        for (Duration bad : List.of(Duration.ZERO, Duration.ofHours(2))) {
            assertThatThrownBy(() -> tcc.begin(gid).timeout(bad)).hasMessageContaining(bad.toString());
        }
        assertThatThrownBy(() -> tcc.begin("two words")).hasMessageContaining("two words");
        assertThat(log.status(gid)).isEmpty();
        assertThat(one.deliveries(gid, TRY)).isZero();
    }

    @Test
    final void T55_nothingIsWrittenBeforeTheDecision_andOnlyTheCompletionAfterIt() throws Exception {
        UnreliableLog log = new UnreliableLog(log());
        Tcc tcc = coordinator(log);
        long before = log.calls("decide") + log.calls("finish"); // the start of the coordinator may write
        Queue<Long> decisions = new ConcurrentLinkedQueue<>();
        two.script(call -> {
            if (call.operation() == TRY) {
                long written = log.calls("decide") + log.calls("finish");
                // If a call is slow, it is retried, and the first one may come after the decision.
                if (log.status(gid).isEmpty()) {
                    decisions.add(written);
                }
            }
            return Optional.empty();
        });
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        awaitState(log, TxnState.COMMITTED);
        assertThat(decisions).containsOnly(before);
        assertThat(log.calls("decide") + log.calls("finish")).isEqualTo(before + 2);
    }
}
