package io.coordkit.testkit.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.TryReply;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that every guarded participant of sagas must pass. The rules are described in
 * {@code docs/contributors/contract.md}. To test a participant, extend this class. The contract brings the business
 * logic, which writes one row for each effect.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class SagaParticipantContract extends SagaParticipantFixture {
    private final SagaCall step = call(run, "reserve");
    private final SagaCall apples = asking(step, "2 apples");

    @Test
    final void R1_aRepeatedActionGetsTheFirstResult() throws Exception {
        TryReply first = get(participant().act(apples));
        assertThat(first.result()).isPresent();
        SagaEndpoint other = participant();
        assertThat(get(other.act(apples))).isEqualTo(first);
        assertThat(get(other.act(asking(step, "3 pears")))).isEqualTo(first);
        assertThat(effects(step)).containsExactly("action");
    }

    @Test
    final void R2_aRefusalLeavesNothing_andStaysARefusal() throws Exception {
        SagaEndpoint participant = participant();
        for (SagaCall call : List.of(asking(step, REFUSE), apples)) {
            BranchReply.Refused refused =
                    assertRefused(get(participant.act(call)).reply(), Code.BUSINESS);
            assertThat(refused.reason()).isEqualTo(REASON);
            assertThat(refused.businessCode()).isEqualTo("sold-out");
        }
        assertThat(get(participant.compensate(step))).isEqualTo(DONE);
        assertThat(effects(step)).isEmpty();
    }

    @Test
    final void R3_aForwardOnlyActionCanSucceedAfterItsRefusal() throws Exception {
        SagaEndpoint participant = participant();
        assertRefused(
                get(participant.act(asking(step, REFUSE).withForwardOnly(true))).reply(), Code.BUSINESS);
        assertThat(get(participant.act(apples.withForwardOnly(true))).reply()).isEqualTo(DONE);
        assertThat(effects(step)).containsExactly("action");
    }

    @Test
    final void R4_aFailureIsNoAnswer_andLeavesNothing() throws Exception {
        SagaEndpoint participant = participant();
        afterEffect = connection -> {
            throw new IllegalStateException("the business logic fails, as asked");
        };
        assertThatThrownBy(() -> get(participant.act(apples))).isInstanceOf(ExecutionException.class);
        afterEffect = connection -> {};
        assertThat(get(participant.act(apples)).reply()).isEqualTo(DONE);

        afterEffect = connection -> {
            throw new RefusedException("the compensation refuses, as asked");
        };
        assertThatThrownBy(() -> get(participant.compensate(step))).isInstanceOf(ExecutionException.class);
        afterEffect = connection -> {};
        assertThat(get(participant.compensate(step))).isEqualTo(DONE);
        assertThat(effects(step)).containsExactly("action", "compensation");
    }

    @Test
    final void R5_aCompensationRunsOnce_withTheStoredRequestAndResult() throws Exception {
        TryReply done = get(participant().act(apples));
        SagaEndpoint other = participant();
        assertThat(get(other.compensate(step))).isEqualTo(DONE);
        assertThat(get(other.compensate(step))).isEqualTo(DONE);
        assertThat(undone).isEqualTo(new Undone(step.sagaId(), "2 apples", done.result()));
        assertThat(effects(step)).containsExactly("action", "compensation");
    }

    @Test
    final void R6_anActionAfterItsCompensationIsRefused() throws Exception {
        SagaEndpoint participant = participant();
        assertThat(get(participant.compensate(step))).isEqualTo(DONE);
        assertRefused(get(participant.act(apples)).reply(), Code.LATE_TRY);
        assertThat(effects(step)).isEmpty();

        SagaCall repeated = call(run, "repeated");
        get(participant.act(repeated));
        get(participant.compensate(repeated));
        assertRefused(get(participant.act(repeated)).reply(), Code.LATE_TRY);
        assertThat(effects(repeated)).containsExactly("action", "compensation");
    }

    @Test
    final void R7_simultaneousCallsAgree() throws Exception {
        SagaEndpoint participant = participant();
        afterEffect = connection -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10)); // makes the calls overlap
        for (int round = 0; round < TestSize.of(8, 100); round++) {
            SagaCall raced = call(run, "raced-" + round);
            Callable<Object> act = () -> get(participant.act(raced));
            Callable<Object> compensate = () -> get(participant.compensate(raced));
            Crowd.run(List.of(act, compensate, act, compensate));
            assertThat(effects(raced)).isIn(List.of(), List.of("action", "compensation"));

            SagaCall disputed = call(run, "disputed-" + round);
            Callable<TryReply> refuse = () -> get(participant.act(asking(disputed, REFUSE)));
            Callable<TryReply> accept = () -> get(participant.act(disputed));
            List<TryReply> answers = Crowd.run(List.of(refuse, refuse, accept, accept));
            assertThat(answers).containsOnly(answers.get(0));
            assertThat(effects(disputed)).hasSize(answers.get(0).reply().equals(DONE) ? 1 : 0);
        }
    }

    @Test
    final void R8_runAndStepAreComparedByEveryCharacter() throws Exception {
        SagaEndpoint participant = participant();
        String longest = "%_'\\".repeat(15) + "/#,";
        for (SagaCall call : List.of(
                step,
                call(run, "Reserve"),
                call(run.toLowerCase(Locale.ROOT), "reserve"),
                call(run, longest + "a"),
                call(run, longest + "b"))) {
            assertThat(get(participant.act(call)).reply()).isEqualTo(DONE);
            assertThat(effects(call)).as("%s", call).containsExactly("action");
        }
    }

    @Test
    final void R9_aForgottenRunIsStillRecognised() throws Exception {
        SagaEndpoint participant = participant();
        SagaCall cancelled = call(run, "cancelled");
        TryReply first = get(participant.act(apples));
        get(participant.compensate(cancelled));
        List<String> runs = IntStream.range(0, SagaCall.MAX_FORGOTTEN)
                .mapToObj(i -> i == 0 ? run : run + i)
                .toList();
        assertThat(get(participant.forget("stock", runs))).isEqualTo(DONE);
        assertThat(get(participant.forget("stock", runs))).isEqualTo(DONE);
        assertThat(get(participant.act(apples))).isEqualTo(first);
        assertRefused(get(participant.act(cancelled)).reply(), Code.LATE_TRY);
    }

    @Test
    final void R10_aVeryOldCallStartsNoWork() throws Exception {
        SagaEndpoint participant = participant();
        SagaCall old = SagaCall.of(run, step.step(), step.sagaId(), step.sagaName(), step.participant(), Instant.EPOCH);
        assertRefused(get(participant.act(old)).reply(), Code.LATE_TRY);
        assertRefused(get(participant.compensate(old)), Code.LATE_TRY);
        assertThat(effects(step)).isEmpty();
        assertThat(get(participant.act(apples)).reply()).isEqualTo(DONE);
    }

    @Test
    final void R11_theBusinessLogicCannotCommit() throws Exception {
        SagaEndpoint participant = participant();
        afterEffect = connection -> connection.commit();
        assertRefused(get(participant.act(apples)).reply(), Code.UNSUPPORTED);
        afterEffect = connection -> {};
        assertThat(get(participant.act(apples)).reply()).isEqualTo(DONE);
        assertThat(effects(step)).containsExactly("action");
    }

    @Test
    final void R12_requestAndResultHaveZeroBytesToOneMebibyte() throws Exception {
        SagaEndpoint participant = participant();
        results = () -> new byte[Payload.MAX_BYTES + 1];
        assertRefused(get(participant.act(apples)).reply(), Code.UNSUPPORTED);
        assertThat(effects(step)).isEmpty();
        for (int size : new int[] {0, Payload.MAX_BYTES}) {
            String request = "q".repeat(size);
            SagaCall sized = call(run, "size-" + size);
            TryReply expected = TryReply.done(Payload.of(new byte[size]));
            results = () -> new byte[size];
            assertThat(get(participant.act(asking(sized, request)))).isEqualTo(expected);
            assertThat(get(participant.act(asking(sized, request)))).isEqualTo(expected);
            get(participant.compensate(sized));
            assertThat(new Undone(sized.sagaId(), request, expected.result()).equals(undone))
                    .as("the compensation gets %d bytes", size)
                    .isTrue();
        }
    }

    @Test
    final void R13_aCompensationWhoseDoneActionIsUnknownIsRefused() throws Exception {
        SagaEndpoint participant = participant();
        SagaCall ofDoneAction = step.withActionDone(true);
        assertRefused(get(participant.compensate(ofDoneAction)), Code.HEURISTIC);
        assertRefused(get(participant.compensate(ofDoneAction.withRepeat(true))), Code.HEURISTIC);
        assertThat(effects(step)).isEmpty();

        assertThat(get(participant.act(apples)).reply()).isEqualTo(DONE);
        assertThat(get(participant.compensate(ofDoneAction))).isEqualTo(DONE);
        assertThat(get(participant.compensate(ofDoneAction))).isEqualTo(DONE);
        assertThat(effects(step)).containsExactly("action", "compensation");
    }
}
