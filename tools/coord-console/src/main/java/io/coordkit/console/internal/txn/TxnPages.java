package io.coordkit.console.internal.txn;

import static io.coordkit.txn.TxnState.ABORTED;
import static io.coordkit.txn.TxnState.ABORTING;
import static io.coordkit.txn.TxnState.COMMITTED;
import static io.coordkit.txn.TxnState.COMMITTING;

import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.LogPosition;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnOperatorView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the transactions for one query: the unfinished ones, and then the finished ones, each oldest first. A page reads
 * at most its limit from each state of each log. Other filters are applied to these rows, so a page may be short.
 */
final class TxnPages {
    static final List<String> STATES =
            List.of("attention", "unfinished", "committing", "aborting", "committed", "aborted");

    private static final List<TxnState> UNFINISHED = List.of(COMMITTING, ABORTING);
    private static final Pattern CURSOR = Pattern.compile("([01])(?::(-?\\d{1,18}):([!-~]{1,64}))?");

    private final TxnLogs logs;
    private final SectionQuery query;
    private final List<List<TxnState>> groups;
    private final boolean onlyAttention;
    private final Optional<Duration> age;

    private record Dated(TxnEntry entry, Instant now) {
        LogPosition position() {
            return LogPosition.of(entry.status());
        }
    }

    TxnPages(TxnLogs logs, SectionQuery query) {
        String state = query.filter("state").orElse("");
        this.logs = logs;
        this.query = query;
        this.onlyAttention = state.equals("attention");
        this.age = query.olderThan();
        this.groups = switch (state) {
            case "" -> List.of(UNFINISHED, List.of(COMMITTED, ABORTED));
            case "attention", "unfinished" -> List.of(UNFINISHED);
            case "committing" -> List.of(List.of(COMMITTING));
            case "aborting" -> List.of(List.of(ABORTING));
            case "committed" -> List.of(List.of(COMMITTED));
            case "aborted" -> List.of(List.of(ABORTED));
            default ->
                throw new IllegalArgumentException(
                        "state must be one of " + String.join(", ", STATES) + ", was '" + LogText.excerpt(state) + "'");
        };
    }

    /** Returns the page with only the transaction of that gid, if it fits the other filters. */
    SectionPage search(String gid) {
        return new SectionPage(
                rows(logs.find(gid).stream()
                        .map(found -> new Dated(
                                found.entry(), found.operatorView().log().now()))
                        .filter(this::fitsScan)
                        .toList()),
                "");
    }

    private boolean fitsScan(Dated each) {
        TxnEntry entry = each.entry();
        return groups.stream().anyMatch(group -> group.contains(entry.status().state()))
                && (entry.needsOperator() || !onlyAttention)
                && !entry.status().decided().isAfter(decidedBy(each.now()));
    }

    private Instant decidedBy(Instant now) {
        return age.map(now::minus).orElseGet(() -> now.plus(SectionQuery.OLDEST));
    }

    SectionPage next() {
        Matcher cursor = CURSOR.matcher(query.after().isEmpty() ? "0" : query.after());
        if (!cursor.matches()) {
            throw new IllegalArgumentException(
                    "'" + LogText.excerpt(query.after()) + "' is not the beginning of a page");
        }
        LogPosition after = cursor.group(2) == null
                ? LogPosition.START
                : new LogPosition(Long.parseLong(cursor.group(2)), cursor.group(3));
        List<Dated> page = new ArrayList<>();
        for (int group = Integer.parseInt(cursor.group(1)); group < groups.size(); group++) {
            page.addAll(scan(groups.get(group), after, query.limit() - page.size()));
            if (page.size() == query.limit()) {
                LogPosition last = page.get(page.size() - 1).position();
                return new SectionPage(rows(page), group + ":" + last.decidedMillis() + ":" + last.gid());
            }
            after = LogPosition.START;
        }
        return new SectionPage(rows(page), "");
    }

    private List<Dated> scan(List<TxnState> states, LogPosition after, int limit) {
        List<Dated> found = new ArrayList<>();
        for (TxnOperatorView operatorView : logs.all()) {
            Instant now = operatorView.log().now();
            for (TxnState state : states) {
                operatorView
                        .log()
                        .scan(new LogAccess.Scan(state, onlyAttention, decidedBy(now), after, limit))
                        .forEach(entry -> found.add(new Dated(entry, now)));
            }
        }
        return found.stream()
                .sorted(Comparator.comparing(Dated::position))
                .limit(limit)
                .toList();
    }

    /** A transaction that finishes between two scans is read twice. A page shows only its later state. */
    private List<SectionRow> rows(List<Dated> entries) {
        Map<LogPosition, Dated> latest = new LinkedHashMap<>();
        entries.forEach(each -> latest.put(each.position(), each));
        return latest.values().stream()
                .filter(each -> !List.of(TxnEntry.IDENTITY, TxnEntry.OWNER)
                                .contains(each.entry().gid())
                        && hasParticipant(each.entry()))
                .filter(each -> hasCause(each.entry()))
                .map(each -> TxnViews.row(each.entry(), each.now()))
                .toList();
    }

    private boolean hasCause(TxnEntry entry) {
        return query.filter(SectionQuery.CAUSE)
                .map(text -> entry.needsOperator()
                        && StuckTransactions.of(entry).causes().stream()
                                .anyMatch(cause -> cause.text().equals(text)))
                .orElse(true);
    }

    /** Among the transactions that need attention, the filter means those that wait for the participant. */
    private boolean hasParticipant(TxnEntry entry) {
        return query.filter("participant")
                .map(name -> (onlyAttention ? TxnViews.open(entry) : entry.branches())
                        .stream().anyMatch(branch -> branch.participant().equals(name)))
                .orElse(true);
    }
}
