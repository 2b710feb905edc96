package io.coordkit.console.internal.section;

import io.coordkit.txn.internal.AttentionCause;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What needs an operator in a {@link Section}, by cause.
 *
 * @param count the number of items. An item with two causes counts once
 * @param groups the oldest first
 */
public record AttentionSummary(long count, List<Group> groups) {
    private static final Comparator<Group> OLDEST_FIRST =
            Comparator.comparing(Group::since, Comparator.nullsLast(Comparator.naturalOrder()));

    public static final AttentionSummary NONE = new AttentionSummary(0, List.of());

    /**
     * The items with one cause.
     *
     * @param example the key of the oldest item
     * @param since the time of that item; null if it is unknown
     * @param detail the error of that item, or what to do; may be empty
     * @param filters those with which {@link Section#list} finds the items
     * @param mayRetry whether to offer the section's safe actions for all of them
     * @param othersWaiting see {@link AttentionCause#othersWaiting}
     */
    public record Group(
            String cause,
            long count,
            String example,
            @Nullable Instant since,
            String detail,
            Map<String, String> filters,
            boolean mayRetry,
            long othersWaiting) {
        private Group plus(Group other) {
            Group old = OLDEST_FIRST.compare(other, this) < 0 ? other : this;
            return new Group(
                    cause,
                    count + other.count,
                    old.example,
                    old.since,
                    old.detail,
                    filters,
                    mayRetry,
                    othersWaiting + other.othersWaiting);
        }
    }

    public AttentionSummary {
        groups = groups.stream().sorted(OLDEST_FIRST).toList();
    }

    /** For a store that counts each item once. */
    public static AttentionSummary of(
            List<AttentionCause> causes, Function<AttentionCause, Map<String, String>> filters) {
        return of(causes.stream().mapToLong(AttentionCause::count).sum(), causes, filters);
    }

    public static AttentionSummary of(
            long count, List<AttentionCause> causes, Function<AttentionCause, Map<String, String>> filters) {
        Map<String, Group> byText = new LinkedHashMap<>();
        for (AttentionCause cause : causes) {
            AttentionCause.Example oldest = cause.oldest();
            Group group = new Group(
                    cause.text(),
                    cause.count(),
                    oldest.id(),
                    oldest.since(),
                    oldest.error(),
                    filters.apply(cause),
                    cause.kind() == AttentionCause.Kind.REPAIR,
                    cause.othersWaiting());
            byText.merge(cause.text(), group, Group::plus);
        }
        return new AttentionSummary(count, List.copyOf(byText.values()));
    }

    /** Returns the filters for exactly the items of a cause. The one for its subject lets the store read fewer rows. */
    public static Map<String, String> filters(AttentionCause cause, String subjectFilter) {
        Map<String, String> filters = new HashMap<>(Map.of("state", "attention", SectionQuery.CAUSE, cause.text()));
        if (!cause.subject().isEmpty()) {
            filters.put(subjectFilter, cause.subject());
        }
        return filters;
    }

    /** Counts the rows that need attention. It keeps only the oldest row of each cause. */
    public static AttentionSummary ofRows(
            Stream<SectionRow> rows, Function<SectionRow, String> cause, Function<SectionRow, String> detail) {
        return ofRows(rows, cause, detail, Map.of());
    }

    private static AttentionSummary ofRows(
            Stream<SectionRow> rows,
            Function<SectionRow, String> cause,
            Function<SectionRow, String> detail,
            Map<String, String> filters) {
        Map<String, Group> byCause = new LinkedHashMap<>();
        rows.filter(row -> !row.attention().isEmpty())
                .map(row ->
                        new Group(cause.apply(row), 1, row.key(), row.since(), detail.apply(row), filters, false, 0))
                .forEach(one -> byCause.merge(one.cause(), one, Group::plus));
        List<Group> groups = List.copyOf(byCause.values());
        return new AttentionSummary(groups.stream().mapToLong(Group::count).sum(), groups);
    }

    /**
     * Reads all items that need attention. An admin that the application has wrapped is no
     * {@link AttentionCause.Source}.
     */
    public static AttentionSummary byReading(
            Function<SectionQuery, SectionPage> list, Function<SectionRow, String> cause) {
        Map<String, String> filters = Map.of("state", "attention");
        Function<String, SectionPage> after =
                position -> list.apply(new SectionQuery(filters, position, SectionQuery.MAX_ROWS));
        SectionPage end = new SectionPage(List.of(), "");
        Stream<SectionRow> rows = Stream.iterate(
                        after.apply(""),
                        page -> !page.equals(end),
                        page -> page.next().isEmpty() ? end : after.apply(page.next()))
                .flatMap(page -> page.rows().stream());
        return ofRows(rows, cause, SectionRow::attention, filters);
    }
}
