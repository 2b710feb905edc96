package io.coordkit.txn.saga;

import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.txn.saga.StepNotes.Note;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A saga as it is stored. The script of the table describes the columns. Only the tables and {@link SagaChange}
 * set the fields, before they share the object. After that, it never changes.
 */
final class SagaRow implements SagaStatus {
    /** A time that never comes. */
    static final long NEVER = Long.MAX_VALUE;

    /** The states, by their stored code minus 1. */
    static final List<SagaState> STATES = List.of(
            SagaState.RUNNING, SagaState.COMPENSATING, SagaState.COMPLETED, SagaState.COMPENSATED, SagaState.ABANDONED);

    /** Why a saga waits for an operator. */
    enum Attention {
        NONE(0),
        FAILED(1),
        KEY_FORGOTTEN(2),
        IN_DOUBT(3),
        /** By an operator. */
        STOPPED(4),
        /** The participant's guard cannot tell what remains of the step. */
        GUARD_IN_DOUBT(5),
        /** An operator has reported an action as done, but without a usable result. */
        NO_RESULT(6),
        /** See {@link LateSuccess}. Only this one can concern an earlier step, or a finished saga. */
        LATE_SUCCESS(7),
        /** A signal has timed out in a saga that cannot abort. Its slot stays open. */
        SIGNAL_OVERDUE(8),
        /** The step cannot read the value of its signal. */
        SIGNAL_UNREADABLE(9);

        final int code;

        Attention(int code) {
            this.code = code;
        }

        boolean isRetrySafe() {
            return this == NONE || this == FAILED || this == STOPPED || this == SIGNAL_OVERDUE;
        }

        /** Whether the saga continues by itself if the signal of its current step comes. */
        boolean takesSignals() {
            return this == NONE || this == SIGNAL_OVERDUE;
        }

        static Attention of(int code) {
            return Stream.of(values())
                    .filter(value -> value.code == code)
                    .findFirst()
                    .orElse(FAILED);
        }
    }

    /** What never changes, except for the input. */
    record Start(
            String id,
            String run,
            String name,
            int version,
            String plan,
            StepList steps,
            String trace,
            long startedMs,
            long deadlineMs) {}

    /**
     * The database's time at a moment of this process's monotonic clock. A row that this process has inserted counts its
     * times from 0, which saves a query.
     */
    record Clock(long millis, long nanos) {}

    final Start start;
    final Clock clock;
    final byte[] input;
    long epoch = 1;
    SagaState state = SagaState.RUNNING;
    int stepNo;
    int done;
    byte[] results = {};
    StepNotes notes = StepNotes.NONE;
    /** Empty unless a process runs the saga. */
    String owner = "";
    /** Up to date only in a row that was read, as are the next two fields. */
    long dueMs;

    long attentionMs = NEVER;
    String changes = "";
    long calledMs = NEVER;
    boolean isInDoubt;
    int attempts;
    String lastError = "";
    Attention attention = Attention.NONE;
    String cause = "";
    String businessCode = "";
    String reason = "";
    /** True in the row with which this process has taken the saga from another one. It is not stored. */
    boolean isTakenOver;

    /** Empty unless {@link WaitTable#addSlots} has read them. */
    List<WaitSlot> slots = List.of();

    /** A time before the statement that wrote this row. The writer still owned the saga after that time. */
    Instant writtenAfter = Instant.now();

    SagaRow(Start start, Clock clock, byte[] input) {
        this.start = start;
        this.clock = clock;
        this.input = input;
    }

    /** Returns a copy with the next epoch. */
    SagaRow next() {
        SagaRow next = new SagaRow(start, clock, input);
        next.epoch = epoch + 1;
        next.state = state;
        next.stepNo = stepNo;
        next.done = done;
        next.results = results;
        next.notes = notes;
        next.owner = owner;
        next.changes = changes;
        next.calledMs = calledMs;
        next.isInDoubt = isInDoubt;
        next.attempts = attempts;
        next.lastError = lastError;
        next.attention = attention;
        next.cause = cause;
        next.businessCode = businessCode;
        next.reason = reason;
        return next;
    }

    /** An estimate of the database's time, which is rather too late than too early. */
    long now() {
        return clock.millis() + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - clock.nanos());
    }

    StepList.Entry current() {
        return start.steps().get(stepNo);
    }

    /** Returns a number of the current step. */
    int note(Note note) {
        return notes.get(stepNo, note);
    }

    Optional<WaitSlot> slot(int step) {
        return slots.stream().filter(slot -> slot.step() == step).findFirst();
    }

    /** The slot of the current step, if the saga waits there for a time, a signal or a corrected value. */
    Optional<WaitSlot> awaited() {
        return slot(stepNo)
                .filter(slot -> attention == Attention.SIGNAL_UNREADABLE
                        || (isGoingForward() && slot.isOpen() && slot.isReached() && attention.takesSignals()));
    }

    /** Whether {@link WaitStep} decides what comes next. Otherwise an action or a compensation is called. */
    boolean isAtWait() {
        return current().waits() && !StepResults.has(this, stepNo);
    }

    boolean isReported() {
        return note(Note.REPORTED) > 0;
    }

    /** Whether a local step may have committed a part of its work, and no operator has resolved that. */
    boolean isPartlyDone() {
        return isInDoubt && !isReported();
    }

    String storedPlan() {
        return notes.changeCalls() ? RegisteredDefinition.invertedKey(start.plan()) : start.plan();
    }

    boolean isOwned() {
        return !owner.isEmpty();
    }

    boolean isGoingForward() {
        return state.equals(SagaState.RUNNING);
    }

    /** Whether the saga can abort by anything else than the refusal or the timeout of this step. */
    boolean canAbortBefore(int step) {
        return isCancellable() || (stepNo < step && current().role() == StepList.Role.PIVOT);
    }

    boolean isCompensating() {
        return state.equals(SagaState.COMPENSATING);
    }

    /** Whether the current call may have been made. */
    boolean isCalled() {
        return calledMs != NEVER;
    }

    /** Whether no step has begun that cannot be undone. */
    boolean isCancellable() {
        if (!isGoingForward()) {
            return false;
        }
        boolean afterReversible = stepNo == 0 || start.steps().get(stepNo - 1).role() == StepList.Role.STEP;
        return current().role() == StepList.Role.STEP || (afterReversible && !isCalled());
    }

    /** Whether it must be stored first that the current call may be made. An abort depends on that, and so do keys. */
    boolean mustBegin() {
        return switch (current().kind()) {
            case LOCAL -> isCancellable() && current().role() != StepList.Role.STEP;
            case REMOTE -> isCancellable() && !isCalled();
            case OUTSIDE -> !isCalled();
        };
    }

    /**
     * Whether the statement that leads to the current step can also begin it, which saves a commit. An external call
     * begins only when it has a thread, because the memory of its key counts from then.
     */
    boolean canBeginEarly() {
        return current().kind() != StepList.Kind.OUTSIDE && mustBegin() && !isOverdue();
    }

    boolean isOverdue() {
        return isCancellable() && now() >= start.deadlineMs();
    }

    @Override
    public String id() {
        return start.id();
    }

    @Override
    public String name() {
        return start.name();
    }

    @Override
    public int version() {
        return start.version();
    }

    @Override
    public SagaState state() {
        return state;
    }

    @Override
    public Optional<String> step() {
        return state.isFinished() ? Optional.empty() : Optional.of(current().name());
    }

    @Override
    public boolean needsAttention() {
        return attention != Attention.NONE;
    }

    @Override
    public String abortCause() {
        return cause;
    }

    @Override
    public String reason() {
        return reason;
    }

    @Override
    public String businessCode() {
        return businessCode;
    }

    @Override
    public String toString() {
        return "Saga '" + id() + "' (" + name() + " version " + version() + ", " + state
                + step().map(step -> " at step '" + step + "'").orElse("")
                + (needsAttention() ? ", needs attention)" : ")");
    }
}
