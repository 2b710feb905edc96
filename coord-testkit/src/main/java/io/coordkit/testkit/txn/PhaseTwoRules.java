package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests how a coordinator confirms and cancels branches after the decision. Part of {@link CoordinatorContract}. */
abstract class PhaseTwoRules extends CallerRules {
    @Test
    final void T45_theCallerGetsACommit_afterTheConfirms() throws Exception {
        assertRunAwaits(CONFIRM, Outcome.Committed.class);
    }

    @Test
    final void T45_theCallerGetsAnAbort_afterTheCancels() throws Exception {
        assertRunAwaits(CANCEL, Outcome.Aborted.class);
    }

    private void assertRunAwaits(Operation slow, Class<?> outcome) throws InterruptedException {
        AtomicLong tried = new AtomicLong();
        one.script(call -> {
            if (call.operation() != TRY) {
                return Optional.empty();
            }
            tried.set(System.nanoTime());
            return slow == CANCEL ? ScriptedParticipant.refusal(Code.BUSINESS, "no") : Optional.empty();
        });
        Executor later = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);
        two.script(call -> call.operation() == slow
                ? Optional.of(CompletableFuture.supplyAsync(() -> two.answer(call), later))
                : Optional.empty());
        Outcome<String> told = run(coordinator(log()));
        boolean hasEffect = two.effects(gid, slow) == 1;
        boolean mayHaveTimedOut = System.nanoTime() - tried.get() > TimeUnit.MILLISECONDS.toNanos(900);
        assertThat(told).isInstanceOf(outcome);
        assertThat(hasEffect || mayHaveTimedOut)
                .as("the caller has waited for the %s", slow)
                .isTrue();
    }

    @Test
    final void T45_aSilentBranch_delaysTheCallerForOneAttempt_andNoOtherBranch() throws Exception {
        TxnLog log = log();
        one.script(call -> call.operation() == TRY ? Optional.empty() : ScriptedParticipant.never());
        assertThat(run(coordinator(log))).isInstanceOf(Outcome.Committed.class);
        assertThat(one.deliveries(gid, CONFIRM))
                .as("one attempt, and a few more on a slow machine")
                .isLessThan(15);
        await("two is confirmed", () -> two.effects(gid, CONFIRM) == 1);
        assertThat(log.status(gid).orElseThrow().state()).isEqualTo(TxnState.COMMITTING);
    }

    @Test
    final void T46_phaseTwoIsRepeatedUntilItIsAcknowledged() throws Exception {
        TxnLog log = log();
        AtomicInteger failures = new AtomicInteger(4);
        two.script(call -> {
            if (call.operation() != CONFIRM || failures.getAndDecrement() <= 0) {
                return Optional.empty();
            }
            return failures.get() % 2 == 0
                    ? ScriptedParticipant.refusal(Code.WRONG_STATE, "not yet")
                    : ScriptedParticipant.noAnswer();
        });
        Tcc tcc = coordinator(log);
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        awaitState(log, TxnState.COMMITTED);
        assertEffects(two, 1, 1, 0);
        assertThat(two.deliveries(gid, CONFIRM))
                .as("four failed calls, and one or more others on a slow machine")
                .isGreaterThanOrEqualTo(5);
        assertThat(tcc.unfinished(10)).isEmpty();
        assertThat(tcc.outcome(gid).orElseThrow().state()).isEqualTo(TxnState.COMMITTED);
    }

    @Test
    final void T52_aBranchOfAnUnknownParticipantStays_andDelaysNoOther() {
        TxnLog log = log();
        leaveUnfinished(log, gid + "-strange", branch("1", "nobody"), branch("2", "two"));
        leaveUnfinished(log, gid, branch("1", "one"));
        Tcc tcc = coordinator(log);
        awaitState(log, TxnState.ABORTED);
        await("the known branch is cancelled", () -> two.effects(gid + "-strange", CANCEL) == 1);
        assertThat(tcc.unfinished(10))
                .extracting(TxnStatus::gid, TxnStatus::state)
                .containsExactly(tuple(gid + "-strange", TxnState.ABORTING));
    }

    @Test
    final void T61_aBranchThatNeverAcknowledges_needsAttention_andCompletesWhenRetried() throws Exception {
        TxnLog log = log();
        two.script(call -> call.operation() == TRY ? Optional.empty() : ScriptedParticipant.noAnswer());
        Tcc tcc = coordinator(log);
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        awaitAttention(tcc);
        long tried = two.deliveries(gid, CONFIRM);
        assertThat(tried).isBetween(2L, 20L);
        await("one is confirmed", () -> one.effects(gid, CONFIRM) == 1);
        TxnDetails details = tcc.admin().show(gid).orElseThrow();
        assertThat(details.status().state()).isEqualTo(TxnState.COMMITTING);
        assertThat(details.status().note()).contains("two");
        assertThat(details.branches())
                .extracting(TxnDetails.Branch::participant)
                .containsExactly("one", "two");
        two.removeScript();
        assertThat(tcc.admin().retry(gid)).isTrue();
        awaitState(log, TxnState.COMMITTED);
        assertEffects(two, 1, 1, 0);
        assertThat(tcc.admin().needingAttention(10)).isEmpty();
        assertThat(tcc.admin().retry(gid))
                .as("retry of a transaction that needs no attention")
                .isFalse();
    }

    private void awaitAttention(Tcc tcc) {
        await(
                "the transaction needs attention",
                () -> tcc.admin().needingAttention(10).stream()
                        .anyMatch(status -> status.gid().equals(gid)));
    }

    @Test
    final void T66_aReadOnlyBranchIsNotConfirmed() throws Exception {
        TxnLog log = log();
        two.script(call -> call.operation() == TRY
                ? Optional.of(CompletableFuture.completedStage(new BranchReply.ReadOnly()))
                : Optional.empty());
        Tcc tcc = coordinator(log);
        assertThat(run(tcc)).isInstanceOf(Outcome.Committed.class);
        awaitState(log, TxnState.COMMITTED);
        assertEffects(one, 1, 1, 0);
        assertThat(log.find(gid).orElseThrow().branches())
                .extracting(TxnBranch::participant)
                .containsExactly("one");

        String alone = gid + "-alone";
        assertThat(tcc.begin(alone).timeout(patience()).run(tx -> tx.enlist(TWO, PAYLOAD)))
                .isInstanceOf(Outcome.Committed.class);
        await(
                "the transaction is finished",
                () -> log.status(alone)
                        .filter(status -> status.state() == TxnState.COMMITTED)
                        .isPresent());
        assertThat(two.deliveries(gid, CONFIRM) + two.deliveries(alone, CONFIRM))
                .isZero();
    }

    /** Wrong results that a participant's endpoint may return. */
    private enum InvalidReply {
        NULL_STAGE,
        NULL_REPLY,
        EXCEPTION,
        ERROR;

        @SuppressWarnings("NullAway")
        CompletionStage<BranchReply> reply() {
            return switch (this) {
                case NULL_STAGE -> null;
                case NULL_REPLY -> CompletableFuture.completedStage(null);
                case EXCEPTION -> throw new IllegalStateException("invalid");
                case ERROR -> throw new LinkageError("invalid");
            };
        }
    }

    @Test
    final void T73_anEndpointThatReturnsNullOrThrows_isCalledAgain() throws Exception {
        int branches = 100; // more than a coordinator calls at the same time
        Set<String> called = ConcurrentHashMap.newKeySet();
        Map<String, InvalidReply> invalid = new ConcurrentHashMap<>();
        Tcc tcc = coordinator(
                log(),
                Map.of(
                        "two",
                        call -> called.add(call.gid() + call.branch() + call.operation())
                                ? invalid.getOrDefault(call.gid(), InvalidReply.ERROR)
                                        .reply()
                                : two.call(call)));
        for (InvalidReply each : InvalidReply.values()) {
            String id = gid + "-" + each;
            invalid.put(id, each);
            Outcome<String> outcome = tcc.begin(id).timeout(patience()).run(tx -> {
                for (int i = 1; i < branches; i++) {
                    tx.enlist(TWO, PAYLOAD);
                }
                return tx.enlist(TWO, PAYLOAD);
            });
            assertThat(outcome).as("%s", each).isInstanceOf(Outcome.Committed.class);
            await(each + ": all are confirmed", () -> two.effects(id, CONFIRM) == branches);
        }
    }
}
