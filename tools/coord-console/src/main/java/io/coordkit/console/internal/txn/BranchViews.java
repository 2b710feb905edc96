package io.coordkit.console.internal.txn;

import io.coordkit.console.internal.section.Guide;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.RewordedCell;
import io.coordkit.console.internal.section.RowCells;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.console.internal.section.Timeline;
import io.coordkit.console.internal.section.Timeline.Bar;
import io.coordkit.console.internal.section.Timeline.Lane;
import io.coordkit.console.internal.section.Timeline.Mark;
import io.coordkit.console.internal.section.Timeline.Tone;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.spi.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns the branches of participants into rows and details. */
final class BranchViews {
    static final List<String> COLUMNS = List.of("id", "participant", "state", "call", "deadline");

    private BranchViews() {}

    /** Whether the branch makes no call until an operator acts on it, so that manual work is safe. */
    static boolean isStopped(BranchDetails branch) {
        return branch.state().equals("stopped") && !branch.canStop();
    }

    private static Object state(BranchDetails branch) {
        return branch.state().equals("stopped") && !isStopped(branch)
                ? new RewordedCell(branch.state(), "failed")
                : branch.state();
    }

    private static String name(Operation call) {
        return call.name().toLowerCase(Locale.ROOT);
    }

    static SectionRow row(BranchDetails branch) {
        RowCells cells = new RowCells()
                .put("id", branch.id())
                .put("participant", branch.participant())
                .put("state", state(branch))
                .putIfPresent("call", branch.call().map(BranchViews::name))
                .put("deadline", branch.deadline());
        List<String> actions = Stream.of(
                        Map.entry(Advice.STOP, branch.canStop()),
                        Map.entry(BranchSection.RETRY, branch.canRetry()),
                        Map.entry(Advice.TOOK_EFFECT, branch.canSettle(true)),
                        Map.entry(Advice.NO_EFFECT, branch.canSettle(false)))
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

    static ItemDetail detail(BranchDetails branch, boolean isExternal) {
        RowCells facts = new RowCells().put("last error", branch.lastError());
        branch.keys().forEach((name, key) -> facts.put("key of " + name, key));
        branch.children().forEach((id, child) -> facts.put("child " + id, child));
        facts.put("revision", branch.revision());
        return new ItemDetail(
                row(branch),
                facts.toMap(),
                List.of(
                        new ItemDetail.Part("history", List.of("event"), lines("event", branch.history())),
                        new ItemDetail.Part(
                                Advice.WHAT_TO_DO, List.of("advice"), lines("advice", branch.advice()), true)),
                branch.problem().isEmpty() ? null : Runbook.ofBranch(isExternal),
                // Only Coordkit creates these details.
                new Guide(cause(branch), branch.lastError(), timeline(branch), ((Advice.Source) branch).advices()));
    }

    private static List<Map<String, Object>> lines(String column, List<String> lines) {
        return lines.stream().map(line -> Map.<String, Object>of(column, line)).toList();
    }

    private static String cause(BranchDetails branch) {
        String subject = "Branch of '" + branch.participant() + "'";
        if (!branch.problem().isEmpty()) {
            return subject + ": " + branch.problem();
        }
        String failure =
                awaitsChildren(branch) ? ", but a child has not acknowledged that" : ", and its call has failed";
        return subject + " is " + branch.state()
                + (branch.lastError().isEmpty() || branch.call().isEmpty() ? "" : failure);
    }

    private static boolean awaitsChildren(BranchDetails branch) {
        return branch.call().isPresent() && List.of("confirmed", "cancelled").contains(branch.state());
    }

    private static Timeline timeline(BranchDetails branch) {
        Tone current = isStopped(branch)
                ? Tone.STOPPED
                : branch.lastError().isEmpty() && branch.problem().isEmpty() ? Tone.RUNNING : Tone.FAILED;
        Bar reserved = new Bar("try", Tone.DONE, 0);
        Bar undecided = new Bar("confirm or cancel", Tone.OPEN, 1);
        Optional<Operation> passedOn = branch.call().filter(_ -> awaitsChildren(branch));
        List<Bar> bars = branch.call()
                .filter(_ -> passedOn.isEmpty())
                .map(call -> call == Operation.TRY
                        ? List.of(new Bar("try", current, 0), undecided)
                        : List.of(reserved, new Bar(name(call), current, 1)))
                .orElseGet(() -> switch (branch.state()) {
                    case "confirmed" -> List.of(reserved, new Bar("confirm", Tone.DONE, 1));
                    // A cancel can also come without a try, as an empty rollback.
                    case "cancelled" -> List.of(new Bar("try", Tone.OPEN, 0), new Bar("cancel", Tone.UNDONE, 1));
                    default -> List.of(reserved, undecided);
                });
        List<Lane> lanes = new ArrayList<>();
        lanes.add(new Lane(branch.participant(), branch.gid(), state(branch).toString(), "", bars));
        passedOn.ifPresent(call -> branch.children()
                .values()
                .forEach(child -> lanes.add(
                        new Lane(child, "child", "open", "", List.of(reserved, new Bar(name(call), current, 1))))));
        return new Timeline(new Mark("Start", null), new Mark("End", null), lanes);
    }
}
