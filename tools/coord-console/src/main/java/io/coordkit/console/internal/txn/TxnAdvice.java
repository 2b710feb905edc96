package io.coordkit.console.internal.txn;

import static io.coordkit.txn.internal.Advice.WHAT_TO_DO;

import io.coordkit.console.internal.txn.TxnBranches.Waiting;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.Advice.Role;
import io.coordkit.txn.internal.OpenBranch;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.BranchReply.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tells an operator what to do about a transaction. Its participants carry out the decision also without a coordinator.
 * So manual work is done at a branch, which can be stopped, and an end by force comes last.
 */
final class TxnAdvice {
    private static final Pattern CHILD = Pattern.compile("its (child '\\S+')");

    private final TxnBranches branches;
    private final TxnEntry entry;
    private final boolean isCommit;

    TxnAdvice(TxnBranches branches) {
        this.branches = branches;
        this.entry = branches.entry();
        this.isCommit = entry.status().state().isCommit();
    }

    /** Returns the advice in the order in which to read it. */
    List<Advice> all() {
        List<Advice> advice = new ArrayList<>();
        recommended().ifPresent(advice::add);
        branches.unended().stream()
                .filter(each -> each.row().filter(OpenBranch::awaitsChildren).isEmpty())
                .map(this::openBranch)
                .forEach(advice::add);
        List<String> offered = advice.stream().map(Advice::action).toList();
        List<String> valid = TxnViews.actions(entry);
        if (valid.contains(Advice.RETRY) && !offered.contains(Advice.RETRY) && hasRefusal(Code.WRONG_STATE)) {
            advice.add(retry(Role.OTHER, "to call again", "If you have corrected the participant's address, retry"));
        }
        if (valid.contains(forceAction())
                && !offered.contains(forceAction())
                && !branches.unended().isEmpty()
                && branches.toSettle().isEmpty()) {
            advice.add(force(
                    Role.OTHER,
                    "last resort",
                    "Only if the participant is lost for ever, end the transaction, and do the work by hand"
                            + (stillOpen().isEmpty() ? "" : ". " + stillOpen())));
        }
        return advice;
    }

    /** Empty if the transaction has finished. */
    Optional<Advice> recommended() {
        if (entry.status().state().isFinished()) {
            return Optional.empty();
        }
        if (!entry.unreadable().isEmpty()) {
            return Optional.of(Advice.of(
                    Role.RECOMMENDED,
                    WHAT_TO_DO,
                    "Start a coordinator of the version that wrote it, and use coordctl of that version. If the entry"
                            + " is damaged, restore its row from a backup"));
        }
        if (TxnViews.isReport(entry)) {
            return Optional.of(
                    force(Role.RECOMMENDED, WHAT_TO_DO, "Correct the data by hand, and then end this entry"));
        }
        return Optional.of(stoppedBranch()
                .or(this::blockingChild)
                .orElseGet(() -> entry.isMarked() ? afterGivingUp() : whileRunning()));
    }

    private Optional<Advice> stoppedBranch() {
        return branches.toSettle().stream()
                .filter(open -> BranchViews.isStopped(open.row()))
                .findFirst()
                .map(open -> at(
                        open,
                        Advice.of(
                                Role.RECOMMENDED,
                                WHAT_TO_DO,
                                "Settle the branch " + open.row().id() + ", and then retry the transaction")));
    }

    private Optional<Advice> blockingChild() {
        return branches.visibleRows().stream()
                .filter(OpenBranch::awaitsChildren)
                .findFirst()
                .map(open -> at(
                        open,
                        Advice.of(
                                Role.RECOMMENDED,
                                WHAT_TO_DO,
                                "Start or repair " + children(open)
                                        + (entry.isMarked() ? ". Then retry the transaction" : ""))));
    }

    private static String children(OpenBranch parent) {
        return parent.row().children().values().stream()
                .distinct()
                .collect(Collectors.joining(
                        "' and '", "the child '", "' of branch " + parent.row().id()));
    }

    private Advice whileRunning() {
        return Advice.of(
                Role.RECOMMENDED,
                WHAT_TO_DO,
                branches.firstFailure()
                        .map(call -> remedy(call) + ". A running coordinator then completes the transaction")
                        .orElse(
                                "The transaction waits for a coordinator to call its participants. Make sure that one is running"));
    }

    /** The parent in a call chain names a failing child in its error, so the tool needs no access to its database. */
    private String remedy(TxnDetails.Branch call) {
        if (call.lastResult().startsWith(StuckNote.UNREGISTERED)) {
            return "The coordinator does not know the participant '" + call.participant()
                    + "', so add it with participant(...), or in Spring as a bean or a setting";
        }
        Matcher child = CHILD.matcher(call.lastResult());
        return "Start or repair the "
                + (child.find()
                        ? child.group(1) + " of branch " + OpenBranch.id(entry.gid(), call.id())
                        : "participant '" + call.participant() + "'");
    }

    /** A retry cannot end a refused call. It could even hide a heuristic outcome that its database has forgotten. */
    private Advice afterGivingUp() {
        String fit = "ake the data of the refusing branch fit the decision by hand, and then end the transaction";
        boolean mayForce = branches.toSettle().isEmpty();
        if (hasEndedAsDecided()) {
            return retry(Role.RECOMMENDED, WHAT_TO_DO, "All branches have ended. Retry, so that the transaction ends");
        }
        if (hasRefusal(Code.HEURISTIC)) {
            boolean isSettled = entry.facts().kind().equals("tcc")
                    || entry.status().note().contains(" " + StuckNote.STOPPED_BRANCH);
            return isSettled || !mayForce
                    ? retry(
                            Role.RECOMMENDED,
                            WHAT_TO_DO,
                            "Settle the branch at its participant, as its refusal says. Then retry the transaction")
                    : force(Role.RECOMMENDED, WHAT_TO_DO, "M" + fit);
        }
        if (hasRefusal(Code.WRONG_STATE) && mayForce) {
            return force(
                    Role.RECOMMENDED,
                    WHAT_TO_DO,
                    "If the participant's address is wrong, correct it and retry. Otherwise m" + fit);
        }
        return retry(
                Role.RECOMMENDED,
                WHAT_TO_DO,
                branches.firstFailure().map(this::remedy).orElse("Remove the cause at the participant")
                        + ". Then retry the transaction");
    }

    boolean hasEndedAsDecided() {
        String end = isCommit ? "confirmed" : "cancelled";
        return !branches.waiting().isEmpty()
                && branches.waiting().stream()
                        .allMatch(each -> each.row()
                                .filter(open ->
                                        open.hasEnded() && open.row().state().equals(end))
                                .isPresent());
    }

    private boolean hasRefusal(Code code) {
        return entry.status().note().contains(code + ": ");
    }

    private Advice openBranch(Waiting waiting) {
        String label = TxnViews.label(waiting.branch());
        String name = "B" + label.substring(1);
        String heading = "branch " + waiting.branch().id();
        if (TxnBranches.isTwoPhase(entry)) {
            String text = name + " may still be prepared. If so, it " + (isCommit ? "commits" : "rolls back")
                    + " as soon as it is reached. So make no change by hand while it is prepared";
            return Advice.of(Role.OPEN_BRANCH, heading, text)
                    .by(TxnCommands.IN_DOUBT)
                    .hint("This lists the prepared branches");
        }
        OpenBranch open = waiting.row().orElse(null);
        if (open == null) {
            return Advice.of(
                            Role.OPEN_BRANCH,
                            heading,
                            name + " may still " + verb()
                                    + " itself. Before any manual work, look at it with its participant's settings")
                    .by(TxnCommands.branch(
                            false,
                            "show",
                            OpenBranch.id(entry.gid(), waiting.branch().id())));
        }
        String text = BranchViews.isStopped(open.row())
                ? " is stopped, and waits until you settle it"
                : " is open, and will still " + verb() + " itself. "
                        + (open.row().canStop()
                                ? "Stop it before any manual work"
                                : "Do no manual work, because it cannot be stopped yet");
        return at(open, Advice.of(Role.OPEN_BRANCH, heading, name + text));
    }

    private static Advice at(OpenBranch open, Advice advice) {
        return advice.by(open.showCommand())
                .at(new Advice.Item(
                        BranchSection.name(open.isOutside()), open.row().id()));
    }

    /** Returns the warning that belongs to an end by force; empty if that stops all open branches. */
    String stillOpen() {
        String names = branches.unended().stream()
                .filter(each -> each.row().isEmpty())
                .map(each -> TxnViews.label(each.branch()))
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? ""
                : "These branches still " + verb() + " themselves if their participants ever run again: " + names
                        + ". Work by hand would then happen twice, so "
                        + (TxnBranches.isTwoPhase(entry) ? "let them end" : "stop and settle them") + " instead";
    }

    private String verb() {
        if (TxnBranches.isTwoPhase(entry)) {
            return isCommit ? "commit" : "roll back";
        }
        return isCommit ? "confirm" : "cancel";
    }

    private Advice retry(Role role, String heading, String text) {
        return Advice.of(role, heading, text).by(Advice.RETRY, TxnCommands.retry(entry.gid()));
    }

    private Advice force(Role role, String heading, String text) {
        return Advice.of(role, heading, text).by(forceAction(), TxnCommands.force(entry.gid(), isCommit));
    }

    private String forceAction() {
        return isCommit ? TransactionSection.FORCE_COMMIT : TransactionSection.FORCE_ABORT;
    }
}
