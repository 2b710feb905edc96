package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.SagaState;
import io.coordkit.txn.saga.SagaChange.Computed;
import io.coordkit.txn.saga.SagaChange.SlotChange;
import io.coordkit.txn.saga.SagaRow.Attention;
import io.coordkit.txn.saga.StepNotes.Note;
import io.coordkit.txn.spi.BranchReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The transitions of a saga, without a database or threads. Steps are written as {@link StepList} stores them. */
class SagaChangeTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final byte[] VALUE = {7};
    private static final WaitSlot OPEN = new WaitSlot(1, WaitSlot.State.OPEN, SagaRow.NEVER, WaitSlot.NO_VALUE, 100);

    @Test
    void doneStep_storesOnlyItsProgress_andTheLastOneCompletesTheSaga() {
        SagaChange first = at(0, "reserve:LS: ship:LS:").acted(VALUE);
        assertThat(first.columns()).containsOnlyKeys("epoch", "step_no", "done", "results");

        assertThat(next(first).acted(null).after.state).isEqualTo(SagaState.COMPLETED);
    }

    @Test
    void nextRemoteCall_beginsWithTheSameWrite_butAnOutsideCallDoesNot() {
        SagaChange remote = at(0, "reserve:LS: charge:RS:bank mail:OS:").acted(null);
        assertThat(remote.columns()).containsEntry("called_ms", Computed.NOW);

        assertThat(next(remote).acted(null).columns()).containsEntry("called_ms", SagaRow.NEVER);
    }

    @ParameterizedTest
    @CsvSource({
        "charge:RS:bank, true,  charge paid packed reserve",
        "charge:RS:bank, false, paid packed reserve",
        "charge:LS:,     true,  paid packed reserve"
    })
    void abort_compensatesAnUnknownCall_thenEarlySignals_thenDoneSteps(String step, boolean isCalled, String order) {
        SagaChange change = at(1, "reserve:LS: " + step + " packed:SS: paid:SS:");

        assertThat(compensations((isCalled ? change.begin() : change).abort("cancelled", "")))
                .isEqualTo(order);
    }

    @Test
    void actionThatSucceedsAfterTheAbort_isCompensated_andNoFurtherStepRuns() {
        SagaChange aborted =
                at(1, "reserve:LS: charge:OS: ship:LS: paid:SS:").begin().abort("deadline", "");

        assertThat(compensations(next(aborted).acted(VALUE))).isEqualTo("paid charge reserve");
    }

    @Test
    void refusal_isStoredWithItsCode_andItsStepIsNotCompensated() {
        var refusal = new BranchReply.Refused(BranchReply.Code.BUSINESS, "no money").withBusinessCode("POOR");

        SagaChange change = at(1, "reserve:LS: charge:RS:bank").begin().refused(refusal, false);

        assertThat(change.columns()).containsEntry("cause", "refused").containsEntry("business_code", "POOR");
        assertThat(compensations(change)).isEqualTo("reserve");
    }

    @ParameterizedTest
    @CsvSource({
        "charge:LS:, false, STOPPED,      1, STOPPED",
        "charge:OS:, true,  STOPPED,      1, STOPPED",
        "charge:OS:, true,  LATE_SUCCESS, 1, LATE_SUCCESS",
        "charge:OS:, false, LATE_SUCCESS, 0, LATE_SUCCESS",
        "charge:OS:, true,  FAILED,       1, NONE",
        "charge:OP:, false, STOPPED,      0, NONE",
        "sleep:TS:,  false, STOPPED,      0, NONE"
    })
    void abort_keepsTheAttention_whileAnOperatorMayWorkByHand(
            String step, boolean isCalled, Attention before, int stepAfter, Attention after) {
        SagaChange stopped = at(1, "reserve:LS: " + step).stop(before, "");

        SagaRow aborted = next(isCalled ? stopped.begin() : stopped).abort("cancelled", "").after;

        assertThat(aborted.stepNo).isEqualTo(stepAfter);
        assertThat(aborted.attention).isEqualTo(after);
    }

    @Test
    void finishedSaga_isKeptFromThePurge_whileItNeedsAttention() {
        SagaChange late = next(at(0, "charge:OS:").acted(null)).stop(Attention.LATE_SUCCESS, "");
        assertThat(late.columns()).containsEntry("queue", SagaQueues.KEPT);

        assertThat(next(late).resume().columns()).containsEntry("queue", SagaQueues.finished(late.after.start));
    }

    @Test
    void waitForARepeat_endsAtTheDeadline_unlessThePivotHasBegun() {
        Duration wait = Duration.ofHours(5);

        assertThat(at(0, "charge:OP:").release(wait).dueInMs).isBetween(HOUR / 2, HOUR);
        assertThat(at(0, "charge:OP:").begin().release(wait).dueInMs).isEqualTo(wait.toMillis());
    }

    @Test
    void sagaThatNeedsAttention_isDueAtItsDeadline_unlessAnOperatorHasStoppedIt() {
        assertThat(at(0, "charge:OS:").stop(Attention.FAILED, "").columns())
                .containsEntry("due_ms", new Computed("deadline_ms", List.of()));
        assertThat(at(0, "charge:OS:").stop(Attention.STOPPED, "").dueInMs).isEqualTo(SagaRow.NEVER);
    }

    @Test
    void signal_isTheResultOfItsStep_andIsCompensatedAfterAnAbort() {
        String steps = "reserve:LS: ship:LS: paid:SS:";
        SagaRow forward = at(2, steps).signalled(VALUE).after;
        assertThat(forward.state).isEqualTo(SagaState.COMPLETED);
        assertThat(StepResults.has(forward, 2)).isTrue();

        assertThat(compensations(next(at(1, steps).abort("cancelled", "")).signalled(VALUE)))
                .isEqualTo("paid reserve");
    }

    @Test
    void wait_storesItsEndOnce_andIsDueThen() {
        SagaChange first = at(1, "reserve:LS: paid:SS:").waitUntil(OPEN, 500);

        assertThat(first.slots).containsExactly(new SlotChange(OPEN, OPEN.until(500)));
        assertThat(first.dueInMs).isEqualTo(400);
        assertThat(next(first).waitUntil(OPEN.until(500), 500).slots).isEmpty();
    }

    @Test
    void endOfAWait_completesASleep_butClosesTheSlotOfASignalAndAborts() {
        assertThat(at(1, "reserve:LS: sleep:TS:").waitIsOver(OPEN).after.state).isEqualTo(SagaState.COMPLETED);

        SagaChange late = at(1, "reserve:LS: paid:SS:").waitIsOver(OPEN);
        assertThat(late.after.cause).isEqualTo("timeout");
        assertThat(late.slots).extracting(slot -> slot.after().state()).containsExactly(WaitSlot.State.CLOSED);
    }

    @Test
    void timeoutAfterThePivot_needsAttention_untilTheSignalLetsAProcessClaimTheSaga() {
        SagaChange late = at(1, "charge:OP: shipped:BT:").waitIsOver(OPEN);

        assertThat(late.after.attention).isEqualTo(Attention.SIGNAL_OVERDUE);
        assertThat(next(late).claim("a").after.needsAttention()).isFalse();
    }

    @Test
    void claim_isATakeover_onlyFromAnotherOwnerOrAfterADeath() {
        SagaChange owned = at(0, "reserve:LS:").claim("a");
        SagaChange suspect = at(0, "reserve:LS:").count(Note.DEATHS);

        assertThat(owned.after.isTakenOver).isFalse();
        assertThat(next(owned).claim("a").after.isTakenOver).isFalse();
        assertThat(next(owned).claim("b").after.isTakenOver).isTrue();
        assertThat(next(suspect).claim("a").after.isTakenOver).isTrue();
    }

    @Test
    void retry_allowsOneMoreDeath_andAFailureThatTheProcessSurvivesResetsTheCount() {
        SagaChange deadly = at(0, "reserve:LS:").note(Note.DEATHS, 5);

        assertThat(next(deadly).resume().columns()).containsEntry("steps", "reserve:LSd4:");
        assertThat(next(deadly).failed("down").columns())
                .containsEntry("steps", "reserve:LS:")
                .containsEntry("attempts", 1);
    }

    @Test
    void audit_keepsTheLatestTwentyChanges() {
        SagaChange change = at(0, "reserve:LS:");

        for (int i = 1; i <= 21; i++) {
            change.by("retry", "ann", "reason " + i);
        }

        assertThat(change.after.changes).hasLineCount(20).endsWith("\tretry\tann\treason 21");
    }

    /** Begins a change of a saga that has reached this step. Its deadline is in an hour. */
    private static SagaChange at(int step, String steps) {
        var start = new SagaRow.Start("id", "run", "order", 1, "ab", StepList.parse(steps), "", 0, 2 * HOUR);
        SagaRow row = new SagaRow(start, new SagaRow.Clock(HOUR, System.nanoTime()), VALUE);
        row.stepNo = step;
        row.done = step;
        return new SagaChange(row);
    }

    private static SagaChange next(SagaChange change) {
        return new SagaChange(change.after);
    }

    /** Lets each compensation succeed, and returns the names of their steps. */
    private static String compensations(SagaChange aborted) {
        List<String> names = new ArrayList<>();
        SagaChange change = aborted;
        while (change.after.isCompensating()) {
            names.add(change.after.current().name());
            assertThat(names).doesNotHaveDuplicates();
            change = next(change).undone();
        }
        assertThat(change.after.state).isEqualTo(SagaState.COMPENSATED);
        return String.join(" ", names);
    }
}
