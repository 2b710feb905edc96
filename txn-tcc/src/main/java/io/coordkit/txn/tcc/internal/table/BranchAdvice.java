package io.coordkit.txn.tcc.internal.table;

import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.internal.table.BranchNotes.Stop;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.time.Duration;
import java.util.Locale;

/** Tells operators what is wrong with a branch. {@link BranchInstructions} says what to do. */
public final class BranchAdvice {
    public static final Duration OVERDUE = Duration.ofMinutes(5);

    private static final String STILL_OPEN = "still open " + OVERDUE.toMinutes() + " minutes after its deadline";

    private static final String BLOCKED = "it has ended here, but a child does not acknowledge that";

    private BranchAdvice() {}

    public static String name(Operation operation) {
        return operation.name().toLowerCase(Locale.ROOT);
    }

    /** The text that follows a call which a stopped branch refuses. */
    public static String refusal(BranchKey key, Stop cause, boolean isExternal) {
        return StuckNote.STOPPED_BRANCH + cause(cause, isExternal) + ". " + key.whatToDo(isExternal);
    }

    private static String cause(Stop cause, boolean isExternal) {
        return switch (cause) {
            case DOUBT ->
                isExternal
                        ? "the outside service may have forgotten a key of this branch, or has answered it in two ways"
                        : "a stored procedure committed in the middle of a step, so the step may be done in part";
            case OPERATOR -> "an operator has stopped its call";
            case DEATHS -> "several processes have died or hang during its call";
            case LATE_SUCCESS -> "an earlier call has succeeded after the branch was settled";
            case UNUSABLE_RESULT -> "its try was settled without a result that fits the participant's type";
        };
    }

    public static String problem(StoredBranch branch) {
        if (branch.stored().isStopped()) {
            return cause(branch.notes().stop, branch.isExternal());
        }
        if (branch.stored() != State.TRIED) {
            return isBlocked(branch.notes(), branch.isOverdue()) ? BLOCKED : "";
        }
        if (branch.notes().keepsFailing()) {
            return "its call has failed " + branch.notes().failures + " times, and is still repeated";
        }
        return branch.isOverdue() ? "it is " + STILL_OPEN : "";
    }

    private static boolean isBlocked(BranchNotes notes, boolean isOverdue) {
        return notes.hasChildren && (notes.keepsFailing() || isOverdue);
    }

    /** As {@link #problem}, but in words that fit all such branches of the participant. */
    public static String sharedCause(
            String participant, boolean isExternal, State state, BranchNotes notes, boolean isOverdue) {
        String name = "Branch of '" + participant + "': ";
        if (state.isStopped()) {
            return name + cause(notes.stop, isExternal);
        }
        if (state != State.TRIED) {
            return isBlocked(notes, isOverdue) ? name + BLOCKED : "";
        }
        if (notes.keepsFailing()) {
            return name + "its call keeps failing";
        }
        return isOverdue ? name + STILL_OPEN : "";
    }
}
