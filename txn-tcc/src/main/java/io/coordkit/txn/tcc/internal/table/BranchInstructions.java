package io.coordkit.txn.tcc.internal.table;

import static io.coordkit.txn.tcc.internal.table.BranchAdvice.name;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.Advice.Role;
import io.coordkit.txn.internal.SettleChoice;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.internal.table.BranchNotes.Stop;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells operators what to do about a branch, step by step. Manual work is advised only once the call is stopped. */
final class BranchInstructions {
    private final StoredBranch branch;
    private final List<Advice> steps = new ArrayList<>();

    private BranchInstructions(StoredBranch branch) {
        this.branch = branch;
    }

    public static List<Advice> of(StoredBranch branch) {
        BranchInstructions advice = new BranchInstructions(branch);
        if (branch.stored() == State.TRIED) {
            advice.whileOpen();
        } else if (branch.awaitsChildren()) {
            advice.whileChildrenAreOpen();
        } else if (branch.canStop()) {
            advice.steps.add(advice.repeat(Role.RECOMMENDED));
        } else if (branch.stored().isStopped()) {
            advice.whileStopped();
        } else if (branch.notes().settlements > 0) {
            advice.steps.add(advice.retryTransaction(Role.RECOMMENDED, "If the transaction needs attention, retry it"));
        }
        if (branch.canStop()) {
            advice.steps.add(Advice.of(Role.STOP, "", "If the call can never succeed, stop it before any work by hand")
                    .by(Advice.STOP, advice.command("stop")));
        }
        return List.copyOf(advice.steps);
    }

    private void whileOpen() {
        if (branch.notes().failures > 0) {
            steps.add(retryTransaction(
                    Role.RECOMMENDED,
                    "Remove the cause of the last error. The next repeat then ends the branch. If its coordinator has"
                            + " given up, retry the transaction"));
        } else if (branch.isOverdue() && branch.notes().history.isEmpty()) {
            steps.add(Advice.of(
                    Role.RECOMMENDED,
                    "",
                    "Start the participant with asks(...) for the log '" + branch.home()
                            + "', and a coordinator of that log. The branch then ends as the log says. If that log is"
                            + " lost, compare the participants' data, and set coordkit.tcc.replaces. "
                            + Runbook.LOST_LOG.see()));
        } else {
            steps.add(retryTransaction(
                    Role.RECOMMENDED,
                    "Do no work by hand, because a running participant ends this branch as its log says. If the"
                            + " transaction needs attention, retry it"));
        }
    }

    private void whileChildrenAreOpen() {
        branch.children()
                .forEach((id, child) -> steps.add(Advice.of(
                                Role.RECOMMENDED,
                                "",
                                "Child '" + child
                                        + "' has not acknowledged. Start or repair it. This participant calls it until it "
                                        + "answers")
                        .by(TxnCommands.branch(false, "show", id))
                        .hint("Use the child's settings. If it makes outside calls, write outside in place of "
                                + "reservation")));
        steps.add(retryTransaction(Role.AFTERWARDS, "Afterwards, if the transaction needs attention, retry it"));
        steps.add(Advice.of(
                        Role.OTHER,
                        "",
                        "Only if these children are lost for ever, do their work by hand, and mark it as done."
                                + " A child that returns still does that work itself")
                .by(
                        Advice.TOOK_EFFECT,
                        command(
                                "settle",
                                SettleChoice.of(branch.call().orElseThrow(), true)
                                        .flag())));
    }

    private void whileStopped() {
        Operation call = branch.call().orElseThrow();
        boolean hasChoice = branch.canSettle(true) && branch.canSettle(false);
        check(
                branch.isExternal()
                        ? "Wait until the time limit of the " + name(call)
                                + " is over. Then look up all keys at the service"
                        : "Compare your data with what the " + name(call) + " should have done");
        if (call == Operation.TRY && branch.end().equals(Optional.of(Operation.CANCEL))) {
            check("The transaction has aborted. If you mark the try as done, Coordkit cancels its reservation");
        }
        if (branch.notes().stop == Stop.LATE_SUCCESS) {
            check("If an effect exists twice, undo that of the late call by hand");
        }
        check(hasChoice ? workByHand(call) : "Only one choice is possible. Make sure by hand that its condition holds");
        if (branch.canSettle(true)) {
            steps.add(
                    branch.takesResult()
                            ? choice(SettleChoice.of(call, true), " --result RESULT")
                                    .hint("RESULT is the try's result, as the participant's codec writes it. For bytes,"
                                            + " use --result-file. Leave it out if the participant has no results")
                            : choice(SettleChoice.of(call, true), ""));
        }
        if (branch.canSettle(false)) {
            steps.add(choice(SettleChoice.of(call, false), ""));
        }
        steps.add(retryTransaction(Role.AFTERWARDS, "Afterwards, if the transaction needs attention, retry it"));
        if (branch.canRetry()) {
            steps.add(repeat(Role.OTHER));
        }
    }

    private void check(String text) {
        steps.add(Advice.of(Role.CHECK, "", text));
    }

    private Advice repeat(Role role) {
        return Advice.of(role, "", "If you have removed the cause and have changed no data, repeat the call")
                .by(Advice.RETRY, command("retry"));
    }

    private Advice retryTransaction(Role role, String text) {
        return Advice.of(role, "", text)
                .by(TxnCommands.retry(branch.gid()))
                .hint("Use the coordinator's settings")
                .at(Advice.Item.transaction(branch.gid()));
    }

    /** Covers the findings that fit neither choice, and the calls that would only fail again. */
    private static String workByHand(Operation call) {
        String undo = "Undo by hand what is done twice or only in part";
        return call == Operation.TRY
                ? undo
                : undo + ". If a new " + name(call) + " would fail too, do its work by hand or in another way";
    }

    private Advice choice(SettleChoice choice, String moreOptions) {
        return choice.advice(Role.REPORT, "", command("settle", choice.flag() + moreOptions));
    }

    private String command(String verb, String... choice) {
        String options = String.join(" ", choice) + " --if-revision " + branch.revision() + " --reason TEXT";
        return TxnCommands.branch(branch.isExternal(), verb, branch.id(), options.strip());
    }
}
