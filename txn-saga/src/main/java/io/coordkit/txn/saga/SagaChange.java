package io.coordkit.txn.saga;

import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.background.CrashSuspects;
import io.coordkit.saga.SagaState;
import io.coordkit.txn.saga.StepNotes.Note;
import io.coordkit.txn.spi.BranchReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a saga. An object collects one change of a row, as the new row and as the columns of an
 * {@code UPDATE}. A change from one step to the next sets no column that has an index. Not thread-safe.
 */
final class SagaChange {
    private static final int MAX_CHANGES = 20;
    private static final int MAX_REASON = 500;

    /** A value that the database computes. {@link SagaTable#NOW} in the text stands for its time. */
    record Computed(String sql, List<Long> arguments) {
        static final Computed NOW = new Computed(SagaTable.NOW, List.of());
    }

    /** A change of a slot. It commits together with the row, and fails if the slot's state has changed. */
    record SlotChange(WaitSlot before, WaitSlot after) {}

    final SagaRow before;
    final SagaRow after;
    final List<SlotChange> slots = new ArrayList<>();
    private final Map<String, Object> computed = new LinkedHashMap<>();

    /** After {@link #release}, how long the saga waits. */
    long dueInMs;

    SagaChange(SagaRow before) {
        this.before = before;
        this.after = before.next();
    }

    /** The new values of the columns that differ. */
    Map<String, Object> columns() {
        Map<String, Object> old = SagaTable.progress(before);
        Map<String, Object> columns = SagaTable.progress(after);
        columns.entrySet().removeIf(column -> Objects.deepEquals(column.getValue(), old.get(column.getKey())));
        if (!after.notes.equals(before.notes)) {
            columns.put("steps", after.start.steps().text(after.notes));
            columns.put("plan", after.storedPlan());
        }
        columns.putAll(computed);
        return columns;
    }

    SagaChange claim(String owner) {
        after.owner = owner;
        after.isTakenOver = (before.isOwned() && !before.owner.equals(owner)) || before.note(Note.DEATHS) > 0;
        computed.put("queue", SagaQueues.RUNNING);
        return before.attention == SagaRow.Attention.SIGNAL_OVERDUE ? forgetFailures() : this; // the signal has come
    }

    /** Sets a number of the current step. */
    SagaChange note(Note note, int number) {
        after.notes = after.notes.with(after.stepNo, note, number);
        return this;
    }

    SagaChange count(Note note) {
        return note(note, after.note(note) + 1);
    }

    /** Records that the current call may be made from now on. At the pivot, this switches off deadline and cancellation. */
    SagaChange begin() {
        if (!after.isCalled()) {
            after.calledMs = after.now();
            computed.put("called_ms", Computed.NOW);
        }
        return this;
    }

    /** The current action is done. If the saga has aborted meanwhile, the compensation of that action comes next. */
    SagaChange acted(byte @Nullable [] result) {
        if (result != null) {
            after.results = StepResults.with(after.results, after.stepNo, result);
        }
        after.done = after.stepNo + 1;
        if (after.isCompensating()) {
            return moveTo(lastUnusedSignal(after.start.steps().size()).orElse(after.stepNo));
        }
        if (after.done == after.start.steps().size()) {
            return moveTo(after.done).finish(SagaState.COMPLETED);
        }
        moveTo(after.done);
        return after.canBeginEarly() ? begin() : this;
    }

    /** Nothing remains of the current step. */
    SagaChange undone() {
        boolean isStepOfAbort = after.stepNo >= after.done && after.current().waiting() != StepList.Waiting.SIGNAL;
        return undoBefore(isStepOfAbort ? after.start.steps().size() : after.stepNo);
    }

    /**
     * Once the outcome of the step of the abort is known, the saga visits the signal steps that are not done, the last one
     * first. Their signals may have come early. The steps that are done follow.
     */
    private SagaChange undoBefore(int end) {
        moveTo(lastUnusedSignal(end).orElse(Math.min(after.stepNo, after.done) - 1));
        return after.stepNo < 0 ? finish(SagaState.COMPENSATED) : this;
    }

    private OptionalInt lastUnusedSignal(int end) {
        return after.start.steps().lastSignal(after.done, end);
    }

    /** Takes the value of the current step's signal. If the saga has aborted, the compensation comes next. */
    SagaChange signalled(byte[] value) {
        after.results = StepResults.withSignal(after.results, after.stepNo, value);
        return after.isCompensating() ? moveTo(after.stepNo) : acted(null);
    }

    /** Leaves the saga in the database until this time, or until its signal comes. */
    SagaChange waitUntil(WaitSlot slot, long untilMs) {
        if (!slot.isReached()) {
            slot(slot, slot.until(untilMs));
        }
        return note(Note.DEATHS, 0).forgetFailures().release(Duration.ofMillis(untilMs - slot.readMs()));
    }

    /** The current sleep has ended, or the current signal has timed out. */
    SagaChange waitIsOver(WaitSlot slot) {
        if (!after.current().isSignal()) {
            return acted(null);
        }
        String reason = "The signal '" + after.current().name() + "' has not come in time";
        if (after.current().role() != StepList.Role.THEN) {
            return close(slot).abort("timeout", reason);
        }
        return slot(slot, slot).stop(SagaRow.Attention.SIGNAL_OVERDUE, reason + ", and the saga can only go forward");
    }

    /** Makes later signals too late. */
    SagaChange close(WaitSlot slot) {
        boolean takesSignals =
                slot.isOpen() && after.start.steps().get(slot.step()).isSignal();
        return takesSignals ? slot(slot, slot.with(WaitSlot.State.CLOSED, WaitSlot.NO_VALUE)) : this;
    }

    SagaChange slot(WaitSlot old, WaitSlot next) {
        slots.add(new SlotChange(old, next));
        return this;
    }

    /** Aborts while the outcome of the current action is unknown. A local action cannot commit after this change. */
    SagaChange abort(String cause, String reason) {
        return abort(cause, reason, after.isCalled() && after.current().kind() != StepList.Kind.LOCAL);
    }

    SagaChange cancel(String reason) {
        return abort("cancelled", reason).release(Duration.ZERO);
    }

    /** @param mayTakeEffect whether an earlier call of the action may still succeed */
    SagaChange refused(BranchReply.Refused refusal, boolean mayTakeEffect) {
        after.businessCode = refusal.businessCode();
        return abort("refused", refusal.reason(), mayTakeEffect);
    }

    private SagaChange abort(String cause, String reason, boolean mayTakeEffect) {
        after.state = SagaState.COMPENSATING;
        after.cause = cause;
        after.reason = reason.substring(0, Math.min(reason.length(), MAX_REASON));
        boolean isStopped = after.attention == SagaRow.Attention.STOPPED
                && after.current().role() == StepList.Role.STEP
                && !after.current().waits();
        if (after.isInDoubt || isStopped || (mayTakeEffect && isHeld())) {
            return this; // An operator may be working on this step manually, so the saga still needs attention.
        }
        int end = after.start.steps().size();
        if (after.attention == SagaRow.Attention.LATE_SUCCESS) {
            return undoBefore(end).stop(before.attention, before.lastError);
        }
        return mayTakeEffect ? forgetFailures() : undoBefore(end);
    }

    /** Whether neither the deadline nor a cancellation may let a call begin. */
    private boolean isHeld() {
        return after.attention == SagaRow.Attention.STOPPED || after.attention == SagaRow.Attention.LATE_SUCCESS;
    }

    SagaChange failed(String error) {
        note(Note.DEATHS, 0); // the process has survived this call
        after.attempts++;
        after.lastError = error;
        return this;
    }

    /** Stops the saga until an operator acts, or until its deadline aborts it. */
    SagaChange stop(SagaRow.Attention why, String error) {
        after.attention = why;
        after.lastError = error;
        computed.put("attention_ms", Computed.NOW);
        return release(Duration.ZERO);
    }

    /** Gives up the ownership. Any process may continue after the wait. */
    SagaChange release(Duration wait) {
        if (after.state.isFinished()) {
            computed.put("queue", after.needsAttention() ? SagaQueues.KEPT : SagaQueues.finished(after.start));
            return this;
        }
        after.owner = "";
        computed.put("queue", SagaQueues.waiting(after.storedPlan(), after.stepNo));
        long waitMs = after.needsAttention() ? SagaRow.NEVER : wait.toMillis();
        boolean hasDeadline = after.isCancellable() && !after.isInDoubt && !isHeld();
        dueInMs = hasDeadline ? Math.min(waitMs, Math.max(0, after.start.deadlineMs() - after.now())) : waitMs;
        String latest = hasDeadline ? "deadline_ms" : Long.toString(SagaRow.NEVER);
        computed.put(
                "due_ms",
                after.needsAttention()
                        ? new Computed(latest, List.of())
                        : new Computed("LEAST(" + SagaTable.NOW + " + ?, " + latest + ")", List.of(waitMs)));
        return this;
    }

    /** An operator lets the saga continue. A step that still kills its process stops again after one more death. */
    SagaChange resume() {
        return note(Note.DEATHS, Math.min(after.note(Note.DEATHS), CrashSuspects.MAX_DEATHS - 1))
                .forgetFailures()
                .release(Duration.ZERO);
    }

    SagaChange finish(SagaState end) {
        after.state = end;
        after.owner = "";
        computed.put("queue", SagaQueues.finished(after.start));
        computed.put("due_ms", Computed.NOW);
        return clearAttention();
    }

    /** Records what an operator has done. Escaping removes tabs and line ends from the texts. */
    SagaChange by(String action, String who, String why) {
        List<String> lines = new ArrayList<>(after.changes.lines().toList());
        lines.add(String.join("\t", Long.toString(after.now()), action, LogText.escape(who), LogText.escape(why)));
        after.changes = String.join("\n", lines.subList(Math.max(0, lines.size() - MAX_CHANGES), lines.size()));
        return this;
    }

    private SagaChange moveTo(int step) {
        note(Note.DEATHS, 0).note(Note.TIMEOUTS, 0).forgetCall().forgetFailures();
        after.stepNo = step;
        return this;
    }

    /** Records that no call of the current key has been made. */
    SagaChange forgetCall() {
        if (after.isCalled()) {
            after.calledMs = SagaRow.NEVER;
            computed.put("called_ms", SagaRow.NEVER);
        }
        return this;
    }

    private SagaChange forgetFailures() {
        after.attempts = 0;
        after.lastError = "";
        return note(Note.BUSY, 0).clearAttention();
    }

    private SagaChange clearAttention() {
        if (after.needsAttention()) {
            after.attention = SagaRow.Attention.NONE;
            computed.put("attention_ms", new Computed("NULL", List.of()));
        }
        return this;
    }
}
