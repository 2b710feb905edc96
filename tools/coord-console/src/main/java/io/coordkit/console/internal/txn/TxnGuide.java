package io.coordkit.console.internal.txn;

import io.coordkit.console.internal.section.Guide;
import io.coordkit.console.internal.section.Timeline;
import io.coordkit.console.internal.section.Timeline.Bar;
import io.coordkit.console.internal.section.Timeline.Lane;
import io.coordkit.console.internal.section.Timeline.Mark;
import io.coordkit.console.internal.section.Timeline.Tone;
import io.coordkit.console.internal.txn.TxnBranches.Waiting;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains a transaction, and draws its branches side by side: first the tries, and then the calls of the decision. */
final class TxnGuide {
    private final TxnBranches branches;
    private final TxnEntry entry;
    private final boolean isCommit;

    private TxnGuide(TxnBranches branches) {
        this.branches = branches;
        this.entry = branches.entry();
        this.isCommit = entry.status().state().isCommit();
    }

    static Guide of(TxnBranches branches) {
        TxnGuide guide = new TxnGuide(branches);
        TxnAdvice advice = new TxnAdvice(branches);
        boolean hasEnded = guide.entry.isMarked() && advice.hasEndedAsDecided();
        return new Guide(
                hasEnded ? "All branches have ended, but the coordinator has not learnt that yet" : guide.cause(),
                hasEnded ? "" : guide.error(),
                new Timeline(
                        new Mark(
                                "First calls, then the decision",
                                guide.entry.status().decided()),
                        Mark.NOW,
                        guide.entry.branches().stream().map(guide::lane).toList()),
                advice.all());
    }

    private String cause() {
        if (entry.needsOperator()) {
            List<AttentionCause> noted = StuckTransactions.of(entry).causes();
            // The note may name a branch that has ended since.
            List<AttentionCause> open = noted.stream()
                    .filter(cause -> branches.unended().stream()
                            .anyMatch(each -> each.branch().participant().equals(cause.subject())))
                    .toList();
            return (open.isEmpty() ? noted : open)
                    .stream().map(AttentionCause::text).collect(Collectors.joining("; "));
        }
        boolean isForced = entry.status().note().startsWith(StuckNote.ENDED_BY_HAND);
        return "The transaction is " + TxnViews.name(entry.status().state())
                + (isForced ? ", because an operator has ended it by force" : "")
                + branches.firstFailure()
                        .map(call -> ", and its call to '" + call.participant() + "' has failed")
                        .orElse("");
    }

    private String error() {
        return branches.firstFailure()
                .map(TxnGuide::error)
                .orElseGet(() -> entry.isMarked() && entry.unreadable().isEmpty()
                        ? SecretMasking.hide(entry.status().note())
                        : entry.unreadable());
    }

    /** A refusal ends with a command. The advice has that command too, in a block of its own. */
    private static String error(TxnDetails.Branch call) {
        return SecretMasking.hide(
                call.lastResult().replaceFirst("(?s)\\. With the participant's settings, run: .*", ""));
    }

    private Lane lane(TxnEntry.Branch branch) {
        boolean isTwoPhase = TxnBranches.isTwoPhase(entry);
        // Only a commit proves that the first call has succeeded.
        Bar first = new Bar(isTwoPhase ? "prepare" : "try", isCommit ? Tone.DONE : Tone.OPEN, 0);
        String end = isTwoPhase ? (isCommit ? "commit" : "roll back") : (isCommit ? "confirm" : "cancel");
        String about = "branch " + branch.id();
        Waiting waiting = branches.find(branch).orElse(null);
        if (waiting == null) {
            Bar acknowledged = new Bar(end, isCommit ? Tone.DONE : Tone.UNDONE, 1);
            return new Lane(branch.participant(), about, "acknowledged", "", List.of(first, acknowledged));
        }
        if (waiting.hasEnded()) {
            String state = waiting.row().orElseThrow().row().state();
            Bar ended = state.equals("confirmed")
                    ? new Bar("confirm", Tone.DONE, 1, 2)
                    : new Bar("cancel", Tone.UNDONE, 1, 2);
            return new Lane(branch.participant(), about, state, "", List.of(first, ended));
        }
        Optional<TxnDetails.Branch> failed = waiting.failure();
        String note = failed.filter(_ -> !failed.equals(branches.firstFailure()))
                .map(TxnGuide::error)
                .orElse("");
        // While the coordinator retries, the note has the number of attempts at the last new error.
        boolean hasCounts = entry.isMarked() || branches.isLive();
        Tone tone = tone(waiting, failed.isPresent());
        String state = switch (tone) {
            case STOPPED -> "stopped";
            case FAILED -> "failed";
            default -> waiting.row().isPresent() ? "open" : "unknown";
        };
        return new Lane(
                branch.participant(),
                Timeline.withFailures(
                        about,
                        failed.filter(_ -> hasCounts)
                                .map(TxnDetails.Branch::attempts)
                                .orElse(0)),
                state,
                note,
                List.of(first, new Bar(end, tone, 1, 3)));
    }

    private Tone tone(Waiting waiting, boolean hasFailed) {
        if (waiting.row().filter(open -> BranchViews.isStopped(open.row())).isPresent()) {
            return Tone.STOPPED;
        }
        return hasFailed || entry.isMarked() ? Tone.FAILED : Tone.OPEN;
    }
}
