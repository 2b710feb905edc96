package io.coordkit.console.internal.txn;

import io.coordkit.console.internal.section.Guide;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Turns the entries of a log into rows and details. Texts from participants lose their passwords here. */
final class TxnViews {
    static final List<String> COLUMNS = List.of("gid", "state", "kind", "age", "participants");

    private static final List<String> STORED = List.of("branch", "participant", "state", "payload bytes");
    private static final List<String> LIVE =
            List.of("branch", "participant", "state", "payload bytes", "attempts", "next attempt", "last error");

    private TxnViews() {}

    static String name(TxnState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    static SectionRow row(TxnEntry entry, Instant now) {
        TxnStatus status = entry.status();
        Map<String, Object> cells = new LinkedHashMap<>();
        cells.put("gid", entry.gid());
        cells.put("state", name(status.state()));
        put(cells, "kind", entry.facts().kind());
        cells.put("age", now.isBefore(status.decided()) ? Duration.ZERO : Duration.between(status.decided(), now));
        put(
                cells,
                "participants",
                entry.branches().stream()
                        .map(TxnEntry.Branch::participant)
                        .distinct()
                        .collect(Collectors.joining(", ")));
        return new SectionRow(entry.gid(), entry.version(), cells, actions(entry), attention(entry), status.decided());
    }

    static List<String> actions(TxnEntry entry) {
        List<String> actions = new ArrayList<>();
        TxnState state = entry.status().state();
        if (!state.isFinished() && entry.unreadable().isEmpty()) {
            if (entry.isMarked() && !isReport(entry)) {
                actions.add(TransactionSection.RETRY);
            }
            actions.add(state.isCommit() ? TransactionSection.FORCE_COMMIT : TransactionSection.FORCE_ABORT);
        }
        return actions;
    }

    /** Whether the entry only reports a branch that has ended against its decision. No participant can complete it. */
    static boolean isReport(TxnEntry entry) {
        return entry.branches().stream().anyMatch(branch -> branch.participant().equals(TxnEntry.OPERATOR));
    }

    private static String attention(TxnEntry entry) {
        if (!entry.needsOperator()) {
            return "";
        }
        String text = entry.unreadable().isEmpty() ? entry.status().note() : entry.unreadable();
        return text.isEmpty() ? "The coordinator has given up" : SecretMasking.hide(text);
    }

    /**
     * Returns the branches that may not have acknowledged the decision. The log does not store acknowledgements. But a
     * coordinator whose calls fail names the open branches in the note, unless that is cut.
     */
    static List<TxnEntry.Branch> open(TxnEntry entry) {
        String note = entry.status().note();
        if (entry.status().state().isFinished() && !note.startsWith(StuckNote.ENDED_BY_HAND)) {
            return List.of();
        }
        List<TxnEntry.Branch> named = entry.branches().stream()
                .filter(branch -> note.contains(label(branch)))
                .toList();
        return named.isEmpty() || note.length() >= TxnLog.MAX_NOTE ? entry.branches() : named;
    }

    static String label(TxnEntry.Branch branch) {
        return "branch " + branch.id() + " (" + branch.participant() + ")";
    }

    /** Returns what a coordinator in this process knows about the calls; empty if none is making them. */
    static Optional<TxnOperatorView.Progress> progress(TxnOperatorView operatorView, TxnEntry entry) {
        return operatorView.owners().stream()
                .filter(owner -> !entry.status().state().isFinished())
                .flatMap(owner -> owner.progress(entry).stream())
                .findFirst();
    }

    static ItemDetail detail(TxnOperatorView operatorView, TxnEntry entry, Supplier<List<BranchAdmin>> participants) {
        Instant now = operatorView.log().now();
        TxnStatus status = entry.status();
        Optional<TxnOperatorView.Progress> progress = progress(operatorView, entry);
        String trace = progress.map(TxnOperatorView.Progress::traceparent)
                .filter(text -> !text.isEmpty())
                .orElse(entry.facts().traceparent());
        Guide guide = TxnGuide.of(TxnBranches.read(operatorView, entry, participants));
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("decided", status.decided());
        put(facts, "reason", SecretMasking.hide(status.reason()));
        put(facts, "abort code", entry.facts().storedAbortCode().replaceFirst("^:", "refused: "));
        put(facts, "aborted by", entry.facts().abortParticipant());
        put(facts, "last error", entry.needsOperator() ? "" : guide.error());
        put(facts, "note", status.state().isFinished() ? SecretMasking.hide(status.note()) : "");
        put(facts, "coordinator", entry.coordinator());
        put(facts, "trace id", trace.isEmpty() ? "" : trace.split("-", -1)[1]);
        facts.put("version", entry.version());
        List<Map<String, Object>> branches = entry.branches().stream()
                .map(branch -> branch(entry, branch, progress, now))
                .toList();
        return new ItemDetail(
                row(entry, now),
                facts,
                List.of(new ItemDetail.Part("branches", progress.isPresent() ? LIVE : STORED, branches, true)),
                status.state().isFinished() ? null : runbook(entry),
                guide);
    }

    private static Runbook runbook(TxnEntry entry) {
        if (isReport(entry)) {
            return Runbook.DIVERGENCE;
        }
        if (!entry.isMarked() || !entry.unreadable().isEmpty()) {
            return Runbook.UNFINISHED_TRANSACTION;
        }
        String note = entry.status().note();
        boolean isRefused = note.contains(Code.HEURISTIC + ": ") || note.contains(Code.WRONG_STATE + ": ");
        return isRefused ? Runbook.REFUSED_DECISION : Runbook.TRANSACTION;
    }

    private static Map<String, Object> branch(
            TxnEntry entry, TxnEntry.Branch branch, Optional<TxnOperatorView.Progress> progress, Instant now) {
        boolean isKnown = entry.isMarked()
                || !entry.status().note().isEmpty()
                || entry.status().state().isFinished();
        Map<String, Object> cells = new LinkedHashMap<>();
        cells.put("branch", branch.id());
        cells.put("participant", branch.participant());
        cells.put("state", !isKnown ? "unknown" : open(entry).contains(branch) ? "open" : "acknowledged");
        cells.put("payload bytes", branch.payloadBytes());
        for (TxnOperatorView.Attempts attempts :
                progress.map(TxnOperatorView.Progress::branches).orElse(List.of())) {
            TxnDetails.Branch live = attempts.branch();
            if (live.id().equals(branch.id())) {
                cells.put("state", live.acknowledged() ? "acknowledged" : "open");
                cells.put("attempts", live.attempts());
                Optional.ofNullable(attempts.nextIn()).ifPresent(wait -> cells.put("next attempt", now.plus(wait)));
                put(cells, "last error", live.acknowledged() ? "" : SecretMasking.hide(live.lastResult()));
            }
        }
        return cells;
    }

    private static void put(Map<String, Object> values, String name, String text) {
        if (!text.isEmpty()) {
            values.put(name, text);
        }
    }
}
