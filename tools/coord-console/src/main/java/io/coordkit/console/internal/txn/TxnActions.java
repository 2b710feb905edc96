package io.coordkit.console.internal.txn;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.ActionResult.Kind;
import io.coordkit.console.internal.txn.TxnLogs.Found;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.OpenBranch;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.internal.XaAccess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries and ends transactions. No action changes a decision or deletes an entry. Thread-safe. */
record TxnActions(TxnLogs logs, Supplier<List<BranchAdmin>> participants) {
    static final String WHY_MISSING = "It is undecided, or was finished and deleted. If a two-phase commit has crashed"
            + " before its decision, list its prepared branches: " + TxnCommands.IN_DOUBT;

    private static final Logger log = LoggerFactory.getLogger(TxnActions.class);

    /** Checks the order, and returns who has given it and why. */
    private static String signature(ActionRequest order) {
        TxnNames.gid(order.key());
        return LogText.line(SecretMasking.hide(order.storedOperator() + ": " + order.storedReason()));
    }

    /** Returns the entries that the order may mean. Those that are no longer as the operator saw them come last. */
    private List<Found> find(ActionRequest order) {
        List<Found> all = logs.find(order.key());
        List<Found> seen = all.stream().filter(each -> isAsSeen(order, each)).toList();
        return seen.isEmpty() ? all : seen;
    }

    private static boolean isAsSeen(ActionRequest order, Found found) {
        return order.seen().isEmpty() || order.seen().equals(found.entry().version());
    }

    /** Returns a result for each order. Each log gets one request, because a log in files must be opened for it. */
    List<ActionResult> retry(List<ActionRequest> orders) {
        List<String> signatures = orders.stream().map(TxnActions::signature).toList();
        List<Optional<Found>> found =
                orders.stream().map(order -> find(order).stream().findFirst()).toList();
        List<Found> wanted = new ArrayList<>();
        for (int i = 0; i < orders.size(); i++) {
            if (whyNoRetry(orders.get(i), found.get(i)).isEmpty()) {
                wanted.add(found.get(i).orElseThrow());
            }
        }
        Set<String> retried = new HashSet<>();
        wanted.stream()
                .collect(Collectors.groupingBy(
                        Found::operatorView, Collectors.mapping(Found::entry, Collectors.toList())))
                .forEach((operatorView, entries) ->
                        retried.addAll(operatorView.log().retry(entries)));
        List<ActionResult> results = new ArrayList<>();
        for (int i = 0; i < orders.size(); i++) {
            String gid = orders.get(i).key();
            if (retried.remove(gid)) {
                log.warn("Transaction {}: retried by {}", gid, signatures.get(i));
                results.add(
                        result(
                                Kind.DONE,
                                gid,
                                "is retried. A running coordinator, or the next one that starts, calls its participants again"));
            } else {
                results.add(whyNoRetry(orders.get(i), found.get(i)).orElseGet(() -> changed(gid)));
            }
        }
        return results;
    }

    private Optional<ActionResult> whyNoRetry(ActionRequest order, Optional<Found> found) {
        if (found.isEmpty()) {
            return Optional.of(notFound(order.key()));
        }
        TxnEntry entry = found.get().entry();
        if (!isAsSeen(order, found.get())) {
            return Optional.of(changed(order.key()));
        }
        return TxnViews.actions(entry).contains(TransactionSection.RETRY)
                ? Optional.empty()
                : Optional.of(refused(found.get(), entry.needsOperator() ? "cannot be retried" : "needs no retry"));
    }

    ActionResult force(ActionRequest order, boolean commit) {
        String signature = signature(order);
        String gid = order.key();
        List<Found> all = find(order);
        if (all.isEmpty()) {
            return order.seen().isEmpty() ? forceUndecided(gid, commit, signature) : notFound(gid);
        }
        Found found = all.get(0);
        TxnEntry entry = found.entry();
        if (!isAsSeen(order, found)) {
            return changed(gid);
        }
        if (all.size() > 1 && !all.get(1).entry().status().state().isFinished()) {
            return result(Kind.REFUSED, gid, "is unfinished in two logs. Choose one with --log");
        }
        if (entry.status().state().isCommit() != commit) {
            return decidedOtherwise(entry.status());
        }
        if (TxnViews.actions(entry).isEmpty()) {
            return refused(found, "was not changed");
        }
        TxnBranches branches = branches(found);
        String stopped = OpenBranch.stopAll(branches.visibleRows(), commit, signature);
        String open = open(found);
        if (!found.operatorView().log().finish(entry, StuckNote.ENDED_BY_HAND + signature + "; open: " + open)) {
            return stopped.isEmpty()
                    ? changed(gid)
                    : result(Kind.CHANGED, gid, "has changed meanwhile, and was not ended" + stopped);
        }
        found.operatorView().owners().forEach(owner -> owner.stop(gid));
        log.warn("Transaction {}: ended by hand, {}; open: {}", gid, signature, LogText.line(open));
        String warning = new TxnAdvice(branches).stillOpen();
        return result(
                Kind.DONE,
                gid,
                "is ended by hand as " + (commit ? "committed" : "aborted") + ". No data was changed" + stopped
                        + (warning.isEmpty() ? "" : ". " + warning + ". See: " + TxnCommands.show(gid)));
    }

    private TxnBranches branches(Found found) {
        return TxnBranches.read(found.operatorView(), found.entry(), participants);
    }

    /** Keeps the last errors, because the new note replaces the one that has them. */
    private static String open(Found found) {
        TxnEntry entry = found.entry();
        return entry.isMarked()
                ? SecretMasking.hide(entry.status().note())
                : entry.branches().stream().map(TxnViews::label).collect(Collectors.joining("; "));
    }

    /** The transaction may be running now. Its databases come first, because one of them may commit it alone. */
    private ActionResult forceUndecided(String gid, boolean commit, String signature) {
        String reason = "forced: " + signature;
        for (TxnOperatorView operatorView : logs.all()) {
            XaAccess databases = operatorView.databases();
            if (databases != null
                    && (commit ? databases.committedAlone(gid) : databases.preventAlone(gid, reason)).isPresent()) {
                return result(Kind.REFUSED, gid, "was committed by its only database. A decision cannot be changed");
            }
        }
        if (commit) {
            return result(Kind.NOT_FOUND, gid, "is not in the log. An undecided transaction can only be aborted");
        }
        for (TxnOperatorView operatorView : logs.all()) {
            TxnStatus decided = operatorView.log().abort(gid, reason);
            if (decided.state() != TxnState.ABORTED) {
                return changed(gid);
            }
        }
        log.warn("Transaction {}: aborted before its decision, {}", gid, signature);
        return result(
                Kind.DONE,
                gid,
                "was not in the log, and is now aborted. Its participants undo their branches by themselves, so undo nothing by hand. If you expected it there, check its spelling");
    }

    private static ActionResult decidedOtherwise(TxnStatus status) {
        boolean commit = status.state().isCommit();
        return result(
                Kind.REFUSED,
                status.gid(),
                "is " + TxnViews.name(status.state()) + ". A decision cannot be changed"
                        + (status.state().isFinished()
                                ? ""
                                : ". To end it as decided, run: " + TxnCommands.force(status.gid(), commit)));
    }

    private ActionResult refused(Found found, String what) {
        TxnEntry entry = found.entry();
        return result(
                Kind.REFUSED,
                entry.gid(),
                "is " + TxnViews.name(entry.status().state()) + ", and " + what
                        + new TxnAdvice(branches(found))
                                .recommended()
                                .filter(any -> entry.needsOperator())
                                .map(advice -> ". " + advice.line())
                                .orElse(""));
    }

    private static ActionResult notFound(String gid) {
        return result(Kind.NOT_FOUND, gid, "is not in the log. " + WHY_MISSING);
    }

    private static ActionResult changed(String gid) {
        return result(Kind.CHANGED, gid, "has changed meanwhile, and was left as it is. See: " + TxnCommands.show(gid));
    }

    private static ActionResult result(Kind kind, String gid, String text) {
        return new ActionResult(kind, "Transaction '" + SecretMasking.hide(gid) + "' " + text);
    }
}
