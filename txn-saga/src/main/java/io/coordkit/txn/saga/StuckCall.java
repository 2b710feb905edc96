package io.coordkit.txn.saga;

import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.internal.GuardedCall;
import io.coordkit.txn.saga.SagaRow.Attention;
import io.coordkit.txn.saga.StepNotes.Note;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The call at which a saga stands, and the changes by which an operator ends it. Immutable.
 *
 * <p>If a saga has aborted while the outcome of a local or an external action was unknown, that action is the call to
 * resolve. For a remote step it is the compensation, because the participant's guard knows what to undo.
 */
record StuckCall(SagaRow row) implements SagaDetails.Call, GuardedCall {

    @Override
    public boolean isCompensation() {
        return !isLate()
                && row.isCompensating()
                && !row.isReported()
                && !isUnreadable()
                && (row.stepNo < row.done || isRemote() || row.current().waits());
    }

    /** Whether the call is the action of the current step. Only that call can have a result. */
    boolean isAction() {
        return !row.state.isFinished() && !isLate() && !isCompensation();
    }

    @Override
    public String key() {
        return !isLate() && isExternal() ? CallKeys.external(row, isCompensation()) : "";
    }

    @Override
    public boolean canSettle(boolean tookEffect) {
        return objection(tookEffect).isEmpty();
    }

    @Override
    public boolean isRefusedByGuard() {
        return row.attention == Attention.GUARD_IN_DOUBT && isCompensation() && row.note(Note.UNGUARDED) == 0;
    }

    private Optional<String> objection(boolean tookEffect) {
        if (isLate()) {
            return Optional.of("A call has succeeded late. Remove any surplus effect by hand, and then dismiss the late"
                            + " call with --no-effect")
                    .filter(text -> tookEffect);
        }
        if (isUnreadable()) {
            return Optional.of("Send the signal again with a correct value. Only if it stands for nothing,"
                            + " discard the value with --no-effect")
                    .filter(text -> tookEffect);
        }
        if (hasNoCall()) {
            return Optional.of("The step only waits, so it has no call to settle");
        }
        if (tookEffect || !isRemote() || row.isReported()) {
            return Optional.empty();
        }
        if (row.attention == Attention.GUARD_IN_DOUBT) {
            return Optional.of("The participant cannot undo the rest. Do that by hand, and mark the call as done")
                    .filter(text -> isCompensation());
        }
        return Optional.of("Only the participant's guard knows that a call has no effect, and never will. Retry or"
                + " cancel the saga, and undo nothing by hand");
    }

    /** Raises the epoch, so that the owner loses the saga. */
    SagaChange stop() {
        SagaChange change = new SagaChange(row);
        if (!row.attention.isRetrySafe()) {
            return change;
        }
        if (hasNoCall()) {
            throw new IllegalStateException(row + " only waits, so it has no call that could be stopped");
        }
        return row.isPartlyDone()
                ? partlyDone()
                : change.stop(
                        Attention.STOPPED,
                        row.lastError.isEmpty() ? "An operator has stopped the call" : row.lastError);
    }

    SagaChange keyForgotten() {
        return new SagaChange(row)
                .stop(
                        Attention.KEY_FORGOTTEN,
                        "The outcome of a call is unknown, and the service may have forgotten its key. A repeat could"
                                + " take effect twice. Check the service first, for key " + key());
    }

    SagaChange partlyDone() {
        return new SagaChange(row)
                .stop(
                        Attention.IN_DOUBT,
                        "A procedure or another statement has committed in the middle of this step. Remove that commit."
                                + " No compensation runs for the writes of this attempt, so undo or complete them"
                                + " yourself, and settle the call");
    }

    /** Where a retry could take effect twice, a retry is the operator's word that the call has no effect. */
    SagaChange retry() {
        return switch (row.attention) {
            case KEY_FORGOTTEN, IN_DOUBT -> settle(false, null);
            case LATE_SUCCESS -> throw new IllegalStateException(row + " has a late call, which you must settle first");
            case SIGNAL_OVERDUE -> reopen().resume();
            default -> (isAbortedBeforeItsCall() ? new SagaChange(row).undone() : new SagaChange(row)).resume();
        };
    }

    /** Lets the step wait for its signal again, with a new timeout. A readable signal that has just come stays. */
    private SagaChange reopen() {
        SagaChange change = new SagaChange(row);
        row.awaited()
                .ifPresent(slot -> change.slot(
                        slot, slot.with(WaitSlot.State.OPEN, WaitSlot.NO_VALUE).until(SagaRow.NEVER)));
        return change;
    }

    /** Only a stop keeps a saga at such a step. An external action must not begin just to be undone. */
    private boolean isAbortedBeforeItsCall() {
        return row.attention == Attention.STOPPED
                && isExternal()
                && row.isCompensating()
                && row.stepNo >= row.done
                && !row.isCalled();
    }

    SagaChange settle(boolean tookEffect, byte @Nullable [] result) {
        if (!row.needsAttention() && !hasNoCall()) {
            throw new IllegalStateException(row + " may repeat its call. Stop it first, and then check the call");
        }
        Optional<String> objection = objection(tookEffect);
        if (objection.isPresent()) {
            throw new IllegalStateException(row + " was not settled. " + objection.get());
        }
        if (isLate()) {
            return LateSuccess.settled(row);
        }
        if (isUnreadable()) {
            return reopen().resume();
        }
        SagaChange change = new SagaChange(row).count(Note.SETTLED).note(Note.REPORTED, 0);
        change.after.isInDoubt = false;
        if (isCompensation()) {
            if (result != null) {
                throw new IllegalArgumentException(row + " stands at a compensation, which has no result");
            }
            return (tookEffect ? change.undone() : repeat(change, Note.COMPENSATION_KEY)).resume();
        }
        change.after.results = StepResults.before(row.results, row.stepNo);
        if (tookEffect) {
            return report(change, result).resume();
        }
        return (row.isCompensating() && !isRemote() ? change.undone() : repeat(change, Note.ACTION_KEY)).resume();
    }

    /** Only a process with the definition can check the result, so the saga stays at its step until one has. */
    private SagaChange report(SagaChange change, byte @Nullable [] result) {
        if (result != null) {
            change.after.results = StepResults.with(change.after.results, row.stepNo, result);
        }
        // An abort skips a local step, unless it has this mark.
        change.after.isInDoubt = row.current().kind() == StepList.Kind.LOCAL;
        return change.note(Note.REPORTED, 1).note(Note.DEATHS, 0).begin();
    }

    private SagaChange repeat(SagaChange change, Note generation) {
        if (!isExternal()) {
            // A guard row in doubt refuses every call. So no call of the old generation can still take effect.
            return row.attention == Attention.GUARD_IN_DOUBT ? change.count(generation) : change;
        }
        change.count(generation).forgetCall();
        // A pivot that has begun stays begun.
        return change.after.isCancellable() && !row.isCancellable() ? change.begin() : change;
    }

    /** A process has checked the result of a reported action. */
    SagaChange accepted() {
        SagaChange change = new SagaChange(row).note(Note.REPORTED, 0);
        change.after.isInDoubt = false;
        boolean mayBeUndone = row.current().role() == StepList.Role.STEP;
        return change.note(Note.UNGUARDED, isRemote() && mayBeUndone ? 1 : 0).acted(null);
    }

    private boolean isLate() {
        return row.attention == Attention.LATE_SUCCESS;
    }

    private boolean isUnreadable() {
        return row.attention == Attention.SIGNAL_UNREADABLE;
    }

    /** The only call of a step that waits is the compensation of an accepted signal. */
    private boolean hasNoCall() {
        return row.current().waits()
                && !(row.isCompensating()
                        && row.slot(row.stepNo).filter(WaitSlot::isFilled).isPresent());
    }

    private boolean isRemote() {
        return row.current().kind() == StepList.Kind.REMOTE;
    }

    private boolean isExternal() {
        return row.current().kind() == StepList.Kind.OUTSIDE;
    }
}
