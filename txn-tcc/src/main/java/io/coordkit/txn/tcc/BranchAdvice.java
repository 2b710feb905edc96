package io.coordkit.txn.tcc;

import io.coordkit.internal.Runbook;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.BranchNotes.Stop;
import io.coordkit.txn.tcc.TccGuardRow.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Tells operators what is wrong with a branch, and what to do. */
final class BranchAdvice {
    static final Duration OVERDUE = Duration.ofMinutes(5);

    private static final String STILL_OPEN = "still open " + OVERDUE.toMinutes() + " minutes after its deadline";

    private BranchAdvice() {}

    static String name(Operation operation) {
        return operation.name().toLowerCase(Locale.ROOT);
    }

    /** The text that follows a call which a stopped branch refuses. */
    static String refusal(BranchKey key, Stop cause, boolean isOutside) {
        return "needs attention: " + cause(cause, isOutside) + ". " + key.whatToDo(isOutside);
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

    static List<String> steps(StoredBranch branch) {
        if (branch.stored().isStopped()) {
            return whileStopped(branch);
        }
        if (problem(branch).isEmpty()) {
            return List.of();
        }
        String first = branch.notes().failures > 0
                ? "Remove the cause of the last error. The next repeat then ends the branch. If its coordinator has"
                        + " given up, run with the coordinator's settings: " + TxnCommands.retry(branch.gid())
                : "Start the participant with asks(...) for the log '" + branch.home()
                        + "', and a coordinator of that log. The branch then ends as the log says. If that log is"
                        + " lost, compare the participants' data, and set coordkit.tcc.replaces. "
                        + Runbook.LOST_LOG.see();
        return branch.canStop()
                ? List.of(first, "If the call can never succeed, stop it: " + command(branch, "stop"))
                : List.of(first);
    }

    private static List<String> whileStopped(StoredBranch branch) {
        List<String> steps = new ArrayList<>();
        if (branch.canRetry()) {
            steps.add("If you have removed the cause and have changed no data, repeat the call: "
                    + command(branch, "retry"));
        }
        steps.add(
                branch.isOutside()
                        ? "To settle the call, wait until its time limit is over. Then look up all keys at the service"
                        : "To settle the call, compare your data with what the step should have done");
        Operation call = branch.call().orElseThrow();
        boolean hasChoice = branch.canSettle(true) && branch.canSettle(false);
        if (branch.notes().stop == Stop.LATE_SUCCESS) {
            steps.add("If an effect exists twice, undo that of the late call by hand");
        }
        if (hasChoice) {
            steps.add(workByHand(call));
        }
        if (branch.takesResult()) {
            steps.add("RESULT is the try's result, as the participant's codec writes it. For bytes, use --result-file");
        }
        String start = hasChoice ? "If " : "Make sure by hand that ";
        String run = hasChoice ? ", run: " : ". Then run: ";
        if (branch.canSettle(true)) {
            String choice = branch.takesResult() ? "--took-effect --result RESULT" : "--took-effect";
            String hint = branch.takesResult() ? " (leave out --result if the participant has no results)" : "";
            steps.add(start + effect(call) + hint + run + command(branch, "settle", choice));
        }
        if (branch.canSettle(false)) {
            String none = call == Operation.TRY
                    ? effect(Operation.CANCEL)
                    : "the reservation is still open, and the " + name(call) + " shall be sent anew";
            steps.add(start + none + run + command(branch, "settle", "--no-effect"));
        }
        steps.add("Afterwards, if the transaction needs attention, run with the coordinator's settings: "
                + TxnCommands.retry(branch.gid()));
        return List.copyOf(steps);
    }

    /** Covers the findings that fit neither choice, and the calls that would only fail again. */
    private static String workByHand(Operation call) {
        String undo = "Undo by hand what is done twice or only in part";
        return call == Operation.TRY
                ? undo
                : undo + ". If a new " + name(call) + " would fail too, do its work by hand or in another way";
    }

    private static String effect(Operation call) {
        return switch (call) {
            case CONFIRM -> "the confirm's work is done exactly once, and nothing else is reserved";
            case CANCEL -> "nothing is reserved";
            default -> "exactly one whole reservation exists";
        };
    }

    private static String command(StoredBranch branch, String verb, String... choice) {
        String options = String.join(" ", choice) + " --if-revision " + branch.revision() + " --reason TEXT";
        return TxnCommands.branch(branch.isOutside(), verb, branch.id(), options.strip());
    }
}
