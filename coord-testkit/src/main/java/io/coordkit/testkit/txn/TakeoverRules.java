package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * Tests how another coordinator takes over the transactions of a coordinator that dies, closes or only seems to be
 * dead. Part of {@link CoordinatorContract}.
 */
abstract class TakeoverRules extends PhaseTwoRules {
    @Test
    final void T49_whereverACoordinatorDies_itsSuccessorCompletesEverything() throws Exception {
        for (boolean refused : List.of(false, true)) {
            CrashableProcess living = new CrashableProcess(0);
            runUntilDeath(living, refused, "living");
            int points = living.pointsPassed();
            assertThat(points).isGreaterThanOrEqualTo(10);
            for (int fatal = 1; fatal <= points; fatal++) {
                runUntilDeath(new CrashableProcess(fatal), refused, "dies-at-" + fatal);
            }
        }
    }

    private void runUntilDeath(CrashableProcess process, boolean refused, String name) throws Exception {
        String id = (gid + "-" + refused + "-" + name);
        String key = id.substring(Math.max(0, id.length() - 64));
        ScriptedParticipant left = new ScriptedParticipant();
        ScriptedParticipant right = new ScriptedParticipant();
        if (refused) {
            right.script(call ->
                    call.operation() == TRY ? ScriptedParticipant.refusal(Code.BUSINESS, "no") : Optional.empty());
        }
        TxnLog log = log();
        Tcc first = coordinator(process.around(log), Map.of("one", process.around(left), "two", process.around(right)));
        CompletableFuture<Outcome<String>> answer = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            try {
                answer.complete(first.begin(key).timeout(patience()).run(tx -> {
                    tx.enlist(ONE, PAYLOAD);
                    return tx.enlist(TWO, PAYLOAD);
                }));
            } catch (RuntimeException | InterruptedException e) {
                answer.completeExceptionally(e);
            }
        });
        caller.setDaemon(true);
        caller.start();
        await(
                name + " has finished its transaction or died",
                () -> process.dead().getCount() == 0
                        || log.status(key)
                                .map(status -> status.state().isFinished())
                                .orElse(false));
        Tcc successor = coordinator(log, Map.of("one", left, "two", right));
        await(name + ": all finished", () -> successor.unfinished(10).isEmpty());
        await(name + ": no reservation is left", () -> {
            boolean calling = process.isCalling();
            left.inquire(successor.inquiries());
            right.inquire(successor.inquiries());
            return !calling
                    && !left.holdsReservation()
                    && !right.holdsReservation()
                    && successor.unfinished(10).isEmpty(); // a late call may have written a decision
        });
        assertConsistent(name, key, log, left, right);
        Outcome<String> outcome = answer.isDone() && !answer.isCompletedExceptionally() ? answer.get() : null;
        if (outcome instanceof Outcome.Committed) {
            assertThat(left.effects(key, CONFIRM))
                    .as("%s answered committed", name)
                    .isEqualTo(1);
        } else if (outcome instanceof Outcome.Aborted) {
            assertThat(left.effects(key, CONFIRM))
                    .as("%s answered aborted", name)
                    .isZero();
        }
    }

    private static void assertConsistent(
            String name, String key, TxnLog log, ScriptedParticipant left, ScriptedParticipant right) {
        boolean committed = log.status(key)
                .map(status -> status.state() == TxnState.COMMITTED)
                .orElse(false);
        for (ScriptedParticipant participant : List.of(left, right)) {
            assertThat(participant.effects(key, CONFIRM))
                    .as("%s: confirms", name)
                    .isEqualTo(committed ? 1 : 0);
            assertThat(participant.effects(key, CANCEL)).as("%s: cancels", name).isLessThanOrEqualTo(committed ? 0 : 1);
            assertThat(participant.holdsReservation())
                    .as("%s: reservation left", name)
                    .isFalse();
        }
    }

    @Test
    final void T53_aClaimRaisesTheEpoch() {
        TxnLog log = log();
        leaveUnfinished(log, gid, branch("1", "one"));
        coordinator(log);
        awaitState(log, TxnState.ABORTED);
        assertThat(one.epoch(gid, CANCEL)).isGreaterThan(1);
    }

    @Test
    final void T56_closingACoordinatorAbortsWhatItIsTrying() throws Exception {
        TxnLog log = log();
        CountDownLatch tried = new CountDownLatch(1);
        one.script(call -> {
            tried.countDown();
            return ScriptedParticipant.never();
        });
        Tcc tcc = coordinator(log);
        CompletableFuture<Outcome<String>> answer = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return run(tcc, patience().multipliedBy(2));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                task -> new Thread(task).start());
        assertThat(tried.await(patience().toSeconds(), TimeUnit.SECONDS)).isTrue();
        tcc.close();
        tcc.close();
        assertThat(answer.get(patience().toSeconds(), TimeUnit.SECONDS)).isInstanceOf(Outcome.Aborted.class);
        assertThat(log.status(gid).orElseThrow().state()).isEqualTo(TxnState.ABORTING);
        assertThatThrownBy(() -> tcc.begin(gid + "-2").run(tx -> tx.enlist(ONE, PAYLOAD)))
                .isInstanceOf(IllegalStateException.class);
        one.removeScript();
        coordinator("second", log, Map.of("one", one, "two", two));
        awaitState(log, TxnState.ABORTED);
    }

    @Test
    final void T59_whenACoordinatorDies_anotherCompletesItsTransactions() throws Exception {
        TxnLog log = log();
        CountDownLatch died = new CountDownLatch(1);
        CrashableProcess process = new CrashableProcess(0);
        one.script(call -> {
            if (call.operation() == CONFIRM && died.getCount() > 0) {
                process.die();
                died.countDown();
            }
            return Optional.empty();
        });
        Tcc other = coordinator("other", SHORT_LEASE, log, Map.of("one", one, "two", two));
        Tcc crashing = coordinator(
                "crashing",
                SHORT_LEASE,
                process.around(log),
                Map.of("one", process.around(one), "two", process.around(two)));
        runWithLease(crashing, gid, "one", "two");
        assertThat(died.await(patience().toSeconds(), TimeUnit.SECONDS)).isTrue();
        awaitState(log, TxnState.COMMITTED);
        assertThat(other.unfinished(10)).isEmpty();
        assertEffects(one, 1, 1, 0);
        assertEffects(two, 1, 1, 0);
    }

    @Test
    final void T59_aClaimWhoseReplyWasLost_isCarriedOut_howeverLateItArrives() {
        LateClaimLog log = new LateClaimLog(log());
        coordinator("first", SHORT_LEASE, log, Map.of("one", one));
        log.hold();
        leaveUnfinished(log, gid, branch("1", "one"));
        await("three claims have found nothing", () -> log.foundNothing() >= 3);
        log.deliver();
        awaitState(log, TxnState.ABORTED);
        assertEffects(one, 1, 0, 1);
    }

    @Test
    final void T60_aCoordinatorTakenForDead_changesNothingWhenItIsBack() throws Exception {
        TxnLog log = log();
        CompletableFuture<Void> tried = new CompletableFuture<>();
        CompletableFuture<Void> paused = new CompletableFuture<>();
        AtomicInteger sent = new AtomicInteger();
        AtomicInteger resumed = new AtomicInteger();
        one.script(call -> call.operation() == TRY
                ? Optional.of(tried.thenApply(any -> new BranchReply.Refused(Code.BUSINESS, "no")))
                : Optional.empty());
        BranchEndpoint slow = call -> {
            if (call.operation() == CANCEL) {
                sent.incrementAndGet();
                return paused.thenCompose(any -> two.call(call))
                        .whenComplete((reply, failure) -> resumed.incrementAndGet());
            }
            return two.call(call).whenComplete((reply, failure) -> tried.complete(null));
        };
        PausableLog pausable = new PausableLog(log);
        Tcc first = coordinator("first", SHORT_LEASE, pausable, Map.of("one", one, "two", slow));
        closeLater(() -> paused.complete(null));
        assertThat(runWithLease(first, gid, "two", "one")).isInstanceOf(Outcome.Aborted.class);
        pausable.pause(paused);
        TxnRecord decided = log.find(gid).orElseThrow();
        TxnProposal probe = new TxnProposal(
                gid + "-probe",
                Decision.abort("probe"),
                log.now().plus(patience().multipliedBy(2)),
                decided.coordinator(),
                List.of());
        await(
                "the first coordinator's lease has expired",
                () -> log.resolve(probe).isPresent());
        // With a short lease it claims often, in case a late renewal has made the first one's lease last longer.
        coordinator("other", SHORT_LEASE, log, Map.of("one", one, "two", two));
        awaitState(log, TxnState.ABORTED);
        long claimed = two.epoch(gid, CANCEL);
        TxnRecord ended = log.find(gid).orElseThrow();
        int before = sent.get();
        await("the first coordinator waits for the answer to a call", () -> sent.get() > before);
        int renewals = pausable.renewals();
        paused.complete(null);
        await("the first coordinator is running again", () -> resumed.get() > 0 && pausable.renewals() > renewals);
        String next = gid + "-next";
        assertThat(runWithLease(first, next, "two")).isInstanceOf(Outcome.Committed.class);
        await(
                "the next transaction is finished",
                () -> log.find(next).orElseThrow().state().isFinished());
        LockSupport.parkNanos(SETTLING.toNanos()); // time for a wrong reaction to the late answer
        assertEffects(two, 1, 0, 1);
        assertThat(two.epoch(gid, CANCEL)).isEqualTo(claimed);
        assertThat(log.find(gid)).hasValue(ended);
    }
}
