package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.txn.UnreliableLog.Fate;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.Tcc.TccBody;
import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.TryFailedException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.TxnLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that a TCC coordinator must pass if it supports {@link TccTransaction#call}. The rules are described in
 * {@code docs/contributors/contract.md}. To test a coordinator, extend this class, and also
 * {@link CoordinatorContract}.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class CallContract extends CoordinatorFixture {
    private static final ParticipantType<String, String> ONE = ParticipantType.of("one", Codec.text(), Codec.text());
    private static final ParticipantType<String, String> TWO = ParticipantType.of("two", Codec.text(), Codec.text());

    private final RuntimeException failure = new IllegalStateException("the body fails");

    private Outcome<String> run(Tcc tcc, TccBody<String> body) throws InterruptedException {
        return tcc.begin(gid).timeout(patience()).run(body);
    }

    private static String bothCalls(TccTransaction tx) {
        return tx.call(TWO, tx.call(ONE, "order"));
    }

    private String failAfterACall(TccTransaction tx) {
        tx.call(ONE, "order");
        throw failure;
    }

    private static void settle() {
        long end = System.nanoTime() + SETTLING.toNanos();
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    @Test
    final void T75_aCallReturnsItsResult_andEnlistedBranchesAreTriedAfterTheBody() throws Exception {
        TxnLog log = log();
        AtomicBoolean lost = new AtomicBoolean();
        one.script(call -> lost.compareAndSet(false, true) ? ScriptedParticipant.noAnswer() : Optional.empty());

        Outcome<String> outcome = run(coordinator(log), tx -> {
            tx.enlist(TWO, "early");
            String result = tx.call(ONE, "order");
            assertThat(two.deliveries(gid, TRY)).isZero();
            return tx.call(TWO, result);
        });

        assertThat(outcome).isEqualTo(new Outcome.Committed<>(gid, "order/2/3"));
        awaitState(log, TxnState.COMMITTED);
        assertEffects(one, 1, 1, 0);
        assertEffects(two, 2, 2, 0);
    }

    @Test
    final void T76_aRefusedCallAborts_evenIfTheBodyCatchesIt() throws Exception {
        TxnLog log = log();
        two.script(call ->
                call.operation() == TRY ? ScriptedParticipant.refusal(Code.BUSINESS, "no money") : Optional.empty());

        Outcome<String> outcome = run(coordinator(log), tx -> {
            assertThat(catchThrowable(() -> bothCalls(tx))).isInstanceOf(TryFailedException.class);
            tx.enlist(ONE, "instead");
            return "value";
        });

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Aborted.class,
                        aborted -> assertThat(aborted.reason()).contains("two", "no money"));
        awaitState(log, TxnState.ABORTED);
        assertEffects(one, 1, 0, 1);
        assertEffects(two, 0, 0, 1);
    }

    @Test
    final void T77_aBodyThatFailsAfterACall_aborts_andThrows() {
        TxnLog log = log();
        Tcc tcc = coordinator(log);

        assertThatThrownBy(() -> run(tcc, this::failAfterACall)).isSameAs(failure);

        assertThat(log.status(gid))
                .hasValueSatisfying(
                        decided -> assertThat(decided.state().isCommit()).isFalse());
        awaitState(log, TxnState.ABORTED);
        assertEffects(one, 1, 0, 1);
    }

    @Test
    final void T77_nothingIsCancelledBeforeTheLogAnswers() throws Exception {
        TxnLog store = log();
        UnreliableLog log = new UnreliableLog(store);
        AtomicBoolean early = new AtomicBoolean();
        one.script(call -> {
            early.compareAndSet(
                    false, call.operation() == CANCEL && store.status(gid).isEmpty());
            return Optional.empty();
        });
        Tcc tcc = coordinator(log);
        log.nextDecision(Fate.NOT_WRITTEN);

        assertThat(run(tcc, this::failAfterACall)).isInstanceOf(Outcome.Unknown.class);

        awaitState(store, TxnState.ABORTED);
        assertEffects(one, 1, 0, 1);
        assertThat(early).as("a cancel before the abort").isFalse();
    }

    @Test
    final void T78_anEarlierCommitStands_andARunThatFailsGetsItsValue() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        Outcome<String> first = run(tcc, CallContract::bothCalls);
        awaitState(log, TxnState.COMMITTED);

        assertThat(run(tcc, CallContract::bothCalls)).isEqualTo(first);
        assertThat(run(tcc, this::failAfterACall)).isEqualTo(first);
        two.script(call -> ScriptedParticipant.refusal(Code.PAYLOAD_MISMATCH, "another payload"));
        assertThat(run(tcc, CallContract::bothCalls)).isEqualTo(first);

        settle();
        assertThat(one.deliveries(gid, CANCEL) + two.deliveries(gid, CANCEL)).isZero();
        assertEffects(one, 1, 1, 0);
    }

    @Test
    final void T78_aValueFromABranchThatTheCommitLacks_isNotReturned() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);
        assertThat(run(tcc, tx -> tx.call(ONE, "order"))).isInstanceOf(Outcome.Committed.class);
        awaitState(log, TxnState.COMMITTED);

        assertThatThrownBy(() -> run(tcc, CallContract::bothCalls)).isInstanceOf(ReusedGidException.class);

        await("the further branch is cancelled", () -> two.effects(gid, CANCEL) == 1);
        assertEffects(one, 1, 1, 0);
    }

    @Test
    @SuppressWarnings("UnnecessaryMethodReference") // the wrapper forwards only one method
    final void T79_anEndpointWithoutResultsIsNotTried() throws Exception {
        TxnLog log = log();
        BranchEndpoint wrapper = one::call;

        Outcome<String> outcome = run(coordinator(log, Map.of("one", wrapper)), tx -> tx.call(ONE, "order"));

        assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        assertThat(one.deliveries(gid, TRY)).isZero();
    }

    @Test
    final void T83_callsFromSeveralThreadsGetTheirOwnResults() throws Exception {
        TxnLog log = log();
        List<String> requests =
                IntStream.range(0, 64).mapToObj(i -> "line " + i).toList();

        Outcome<String> outcome = run(coordinator(log), tx -> {
            List<Callable<String>> calls = requests.stream()
                    .<Callable<String>>map(request -> () -> tx.call(ONE, request))
                    .toList();
            List<String> results = assertDoesNotThrow(() -> Crowd.run(calls));
            assertThat(results)
                    .map(result -> result.substring(0, result.indexOf('/')))
                    .isEqualTo(requests);
            return "all";
        });

        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        awaitState(log, TxnState.COMMITTED);
        assertEffects(one, requests.size(), requests.size(), 0);
    }

    @Test
    final void T84_aRunOnAnotherPathHasNoEffect_andNoValue() throws Exception {
        TxnLog log = log();
        Tcc tcc = coordinator(log);

        Throwable overtaken = catchThrowable(() -> run(tcc, tx -> {
            String byCard = bothCalls(tx);
            assertDoesNotThrow(() -> Crowd.alone(() ->
                    run(tcc, again -> again.call(ONE, again.call(ONE, "order"))).orElseThrow()));
            return byCard;
        }));

        assertThat(overtaken).isInstanceOf(ReusedGidException.class);
        assertThatThrownBy(() -> run(tcc, tx -> tx.call(ONE, "another order"))).isInstanceOf(ReusedGidException.class);
        awaitState(log, TxnState.COMMITTED);
        await("the other path is cancelled", () -> two.effects(gid, CANCEL) == 1);
        assertEffects(one, 2, 2, 0);
        assertThat(one.deliveries(gid, CANCEL)).isZero();
    }
}
