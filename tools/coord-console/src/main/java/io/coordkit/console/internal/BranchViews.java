package io.coordkit.console.internal;

import io.coordkit.internal.Runbook;
import io.coordkit.txn.BranchDetails;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Turns the branches of participants into rows and details. */
final class BranchViews {
    static final List<String> COLUMNS = List.of("id", "participant", "state", "call", "deadline");

    private BranchViews() {}

    static SectionRow row(BranchDetails branch) {
        RowCells cells = new RowCells()
                .put("id", branch.id())
                .put("participant", branch.participant())
                .put("state", branch.state())
                .putIfPresent("call", branch.call().map(call -> call.name().toLowerCase(Locale.ROOT)))
                .put("deadline", branch.deadline());
        List<String> actions = Stream.of(
                        Map.entry(SettleActions.STOP, branch.canStop()),
                        Map.entry(BranchSection.RETRY, branch.canRetry()),
                        Map.entry(SettleActions.TOOK_EFFECT, branch.canSettle(true)),
                        Map.entry(SettleActions.NO_EFFECT, branch.canSettle(false)))
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .toList();
        return new SectionRow(
                branch.id(),
                branch.revision(),
                cells.toMap(),
                actions,
                branch.problem(),
                branch.deadline(),
                branch.takesResult());
    }

    static ItemDetail detail(BranchDetails branch, boolean isOutside) {
        RowCells facts = new RowCells().put("last error", branch.lastError());
        branch.keys().forEach((name, key) -> facts.put("key of " + name, key));
        facts.put("revision", branch.revision());
        return new ItemDetail(
                row(branch),
                facts.toMap(),
                List.of(lines("history", "event", branch.history()), lines("what to do", "advice", branch.advice())),
                branch.problem().isEmpty() ? null : Runbook.ofBranch(isOutside));
    }

    private static ItemDetail.Part lines(String name, String column, List<String> lines) {
        return new ItemDetail.Part(
                name,
                List.of(column),
                lines.stream().map(line -> Map.<String, Object>of(column, line)).toList());
    }
}
