package io.coordkit.txn.tcc;

import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.BranchNotes.Stop;
import io.coordkit.txn.tcc.TccGuardRow.State;
import java.time.Duration;
import java.util.Locale;

/** Tells operators what is wrong with a branch. {@link BranchInstructions} says what to do. */
final class BranchAdvice {
    static final Duration OVERDUE = Duration.ofMinutes(5);

    private static final String STILL_OPEN = "still open " + OVERDUE.toMinutes() + " minutes after its deadline";

    private BranchAdvice() {}

    static String name(Operation operation) {
        return operation.name().toLowerCase(Locale.ROOT);
    }

    /** The text that follows a call which a stopped branch refuses. */
    static String refusal(BranchKey key, Stop cause, boolean isOutside) {
        return StuckNote.STOPPED_BRANCH + cause(cause, isOutside) + ". " + key.whatToDo(isOutside);
    }

    private static String cause(Stop cause, boolean isOutside) {
        return switch (cause) {
            case DOUBT ->
                isOutside
                        ? "the outside service may have forgotten a key of this branch, or has answered it in two ways"
                        : "a stored procedure committed in the middle of a step, so the step may be done in part";
            case OPERATOR -> "an operator has stopped its call";
            case DEATHS -> "several processes have died or hang during its call";
            case LATE_SUCCESS -> "an earlier call has succeeded after the branch was settled";
            case UNUSABLE_RESULT -> "its try was settled without a result that fits the participant's type";
        };
    }

    static String problem(StoredBranch branch) {
        if (branch.stored().isStopped()) {
            return cause(branch.notes().stop, branch.isOutside());
        }
        if (branch.stored() != State.TRIED) {
            return "";
        }
        if (branch.notes().keepsFailing()) {
            return "its call has failed " + branch.notes().failures + " times, and is still repeated";
        }
        return branch.isOverdue() ? "it is " + STILL_OPEN : "";
    }

    /** As {@link #problem}, but in words that fit all such branches of the participant. */
    static String sharedCause(
            String participant, boolean isOutside, State state, BranchNotes notes, boolean isOverdue) {
        String name = "Branch of '" + participant + "': ";
        if (state.isStopped()) {
            return name + cause(notes.stop, isOutside);
        }
        if (state != State.TRIED) {
            return "";
        }
        if (notes.keepsFailing()) {
            return name + "its call keeps failing";
        }
        return isOverdue ? name + STILL_OPEN : "";
    }
}
