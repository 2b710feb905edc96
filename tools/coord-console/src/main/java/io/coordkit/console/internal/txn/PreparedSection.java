package io.coordkit.console.internal.txn;

import io.coordkit.CoordException;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.Guide;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.console.internal.section.Timeline;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.StuckNote;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.internal.XaAccess;
import io.coordkit.txn.internal.XaAccess.Prepared;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The prepared branches in the databases of two-phase commit, with what the log says about each. It has no actions,
 * but names the command that ends a branch. A database that does not answer gets a row of its own. Thread-safe.
 */
public final class PreparedSection implements Section {
    /** Running coordinators end a branch within this time after its deadline or its decision. */
    private static final Duration OVERDUE = Duration.ofMinutes(1);

    private static final String AT_ONCE = ". You can also end it now";

    private final List<TxnOperatorView> operatorViews;

    /** What the log says about a branch, and what follows from that. */
    private record Verdict(String log, Advice advice, boolean needsOperator) {
        Verdict(String log, String advice, String command, boolean needsOperator) {
            this(log, Advice.of(Advice.Role.RECOMMENDED, "", advice).by(command), needsOperator);
        }
    }

    public PreparedSection(List<TxnOperatorView> operatorViews) {
        this.operatorViews = List.copyOf(operatorViews);
    }

    @Override
    public String name() {
        return "in-doubt";
    }

    @Override
    public String title() {
        return "Prepared branches";
    }

    @Override
    public List<String> columns() {
        return List.of("gid", "database", "deadline", "log says", "what to do");
    }

    @Override
    public List<Filter> filters() {
        return List.of();
    }

    @Override
    public List<Action> actions() {
        return List.of();
    }

    /**
     * Returns all branches, the earliest deadline first. Servers allow only so many that they fit into memory.
     *
     * @param failed gets each database that does not answer, with its failure
     */
    public List<ItemDetail> branches(Consumer<Map.Entry<String, CoordException>> failed) {
        List<ItemDetail> all = new ArrayList<>();
        for (TxnOperatorView operatorView : operatorViews) {
            XaAccess databases = operatorView.databases();
            if (databases != null) {
                XaAccess.Listing listing = databases.prepared();
                listing.failures().entrySet().forEach(failed);
                Instant now = operatorView.log().now();
                listing.branches().forEach(branch -> all.add(detail(branch, verdict(operatorView, branch, now))));
            }
        }
        all.sort(Comparator.comparing(detail -> position(detail.row())));
        return all;
    }

    private List<ItemDetail> all() {
        List<ItemDetail> all = new ArrayList<>();
        List<ItemDetail> branches = branches(failure -> {
            Map<String, Object> cells =
                    Map.of("gid", "(unknown)", "database", failure.getKey(), "what to do", "Restore the connection");
            String attention = String.valueOf(failure.getValue().getMessage());
            all.add(new ItemDetail(
                    new SectionRow(failure.getKey(), "", cells, List.of(), attention, null),
                    Map.of(),
                    List.of(),
                    Runbook.PREPARED_BRANCH,
                    null));
        });
        all.sort(Comparator.comparing(detail -> position(detail.row())));
        all.addAll(branches);
        return all;
    }

    /** A text whose order is that of the deadlines. */
    private static String position(SectionRow row) {
        String millis = Long.toString(Math.max(
                0, Objects.requireNonNullElse(row.since(), Instant.EPOCH).toEpochMilli()));
        return "0".repeat(19 - millis.length()) + millis + " " + row.key();
    }

    private static Verdict verdict(TxnOperatorView operatorView, Prepared branch, Instant now) {
        boolean isOverdue = branch.deadline().plus(OVERDUE).isBefore(now);
        if (!branch.otherLog().isEmpty()) {
            return new Verdict(
                    "not its log",
                    "It belongs to another log or database. Use the settings of the application with the log '"
                            + branch.otherLog() + "'. Only if that log is lost, compare the data, and add --commit or"
                            + " --abort to this command",
                    TxnCommands.end(branch.gid(), "--log-lost"),
                    isOverdue);
        }
        Optional<TxnEntry> found = operatorView.log().find(branch.gid());
        if (found.isEmpty()) {
            return branch.deadline().isAfter(now)
                    ? new Verdict(
                            "undecided",
                            "Wait, because it can commit until its deadline. You can also abort it now",
                            TxnCommands.force(branch.gid(), false),
                            false)
                    : new Verdict(
                            "undecided, too late to commit",
                            advice(branch, "rolled back") + AT_ONCE,
                            TxnCommands.end(branch.gid()),
                            isOverdue);
        }
        TxnEntry entry = found.get();
        if (!entry.unreadable().isEmpty()) {
            return new Verdict("unreadable", "Look at its transaction", TxnCommands.show(entry.gid()), true);
        }
        Optional<TxnEntry.Branch> committed =
                branch.inCommit(entry, Objects.requireNonNullElse(branch.participant(), ""));
        String condition = committed
                .filter(each -> "".equals(branch.participant()))
                .map(each -> " if it belongs to '" + each.participant() + "'")
                .orElse("");
        String says = committed.isPresent() ? "commit" + condition : "roll back";
        String command = condition.isEmpty()
                ? TxnCommands.end(branch.gid())
                : TxnCommands.end(branch.gid(), "--participant " + branch.branch() + "=NAME");
        // If a commit does not include this branch, its errors are those of another run.
        boolean isCommit = entry.status().state().isCommit();
        String advice = StuckNote.lastError(entry.status().note(), branch.branch())
                .filter(_ -> !entry.isMarked() && committed.isPresent() == isCommit)
                .map(error -> "Remove the cause of its last error: " + SecretMasking.hide(error))
                .orElseGet(() -> advice(branch, committed.isPresent() ? "committed" + condition : "rolled back"));
        // A participant asks for the outcome itself, even if the coordinator has given up.
        return entry.isMarked() && branch.participant() == null
                ? new Verdict(says, "Its coordinator has given up" + AT_ONCE, command, true)
                : new Verdict(
                        says,
                        advice + AT_ONCE,
                        command,
                        isOverdue
                                || entry.isMarked()
                                || entry.status().decided().plus(OVERDUE).isBefore(now));
    }

    private static String advice(Prepared branch, String end) {
        String start = branch.participant() == null
                ? "Nothing, while a coordinator with this database is running. Otherwise start one"
                : "Nothing, while its participant runs and reaches a coordinator. Otherwise start them";
        return start + ". The branch is then " + end;
    }

    private static ItemDetail detail(Prepared branch, Verdict verdict) {
        Map<String, Object> cells = new LinkedHashMap<>();
        cells.put("gid", branch.gid());
        cells.put("database", branch.database());
        cells.put("deadline", branch.deadline());
        cells.put("log says", verdict.log());
        cells.put("what to do", verdict.advice().line());
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("branch", branch.branch());
        Optional.ofNullable(branch.participant())
                .filter(name -> !name.isEmpty())
                .ifPresent(name -> facts.put("participant", name));
        facts.put("coordinator", branch.coordinator());
        Optional.ofNullable(branch.age()).ifPresent(age -> facts.put("known for", age));
        String key = branch.gid() + " " + branch.database() + " " + branch.branch();
        String attention = verdict.needsOperator() ? "The branch keeps its locks, and no coordinator has ended it" : "";
        return new ItemDetail(
                new SectionRow(key, verdict.log(), cells, List.of(), attention, branch.deadline()),
                facts,
                List.of(),
                Runbook.PREPARED_BRANCH,
                new Guide(
                        attention.isEmpty() ? "The branch is prepared, and keeps its locks" : attention,
                        "",
                        Timeline.NONE,
                        List.of(verdict.advice())));
    }

    @Override
    public SectionPage list(SectionQuery query) {
        List<SectionRow> rest = all().stream()
                .map(ItemDetail::row)
                .filter(row -> position(row).compareTo(query.after()) > 0)
                .toList();
        return rest.size() <= query.limit()
                ? new SectionPage(rest, "")
                : new SectionPage(rest.subList(0, query.limit()), position(rest.get(query.limit() - 1)));
    }

    /** A database that does not answer has no verdict. */
    @Override
    public AttentionSummary attention() {
        return AttentionSummary.ofRows(
                all().stream().map(ItemDetail::row),
                row -> "Database '" + row.cells().get("database") + "' "
                        + (row.seen().isEmpty() ? "cannot be read" : "keeps a branch prepared. Log: " + row.seen()),
                row -> row.seen().isEmpty()
                        ? row.attention()
                        : String.valueOf(row.cells().get("what to do")));
    }

    /** A database that does not answer counts by its name. */
    @Override
    public List<String> gidsNeedingAttention() {
        return all().stream()
                .map(ItemDetail::row)
                .filter(row -> !row.attention().isEmpty())
                .map(row -> row.seen().isEmpty()
                        ? row.key()
                        : String.valueOf(row.cells().get("gid")))
                .toList();
    }

    @Override
    public Optional<ItemDetail> show(String key) {
        return all().stream().filter(detail -> detail.row().key().equals(key)).findFirst();
    }

    @Override
    public ActionResult act(ActionRequest order) {
        throw new IllegalArgumentException(
                "Prepared branches have no action '" + LogText.excerpt(order.action()) + "'");
    }
}
