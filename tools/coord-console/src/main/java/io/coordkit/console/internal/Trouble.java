package io.coordkit.console.internal;

import io.coordkit.txn.internal.Cause;
import java.time.Instant;
import java.util.ArrayList;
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
public record Trouble(long count, List<Group> groups) {
    public static final Trouble NONE = new Trouble(0, List.of());

    /**
     * The items with one cause.
     *
     * @param example the key of the oldest item
     * @param since the time of that item; null if it is unknown
     * @param detail the error of that item, or what to do; may be empty
     * @param filters those with which {@link Section#list} finds the items
     * @param mayRetry whether to offer the section's safe actions for all of them
     * @param othersWaiting see {@link Cause#othersWaiting}
     */
    public record Group(
            String cause,
            long count,
            String example,
            @Nullable Instant since,
            String detail,
            Map<String, String> filters,
            boolean mayRetry,
            long othersWaiting) {}

    public Trouble {
        groups = groups.stream()
                .sorted(Comparator.comparing(Group::since, Comparator.nullsLast(Comparator.naturalOrder())))
                .toList();
    }

    /** For a store that counts each item once. */
    static Trouble of(List<Cause> causes, Function<Cause, Map<String, String>> filters) {
        return of(causes.stream().mapToLong(Cause::count).sum(), causes, filters);
    }

    static Trouble of(long count, List<Cause> causes, Function<Cause, Map<String, String>> filters) {
        Map<String, Cause> byText = new LinkedHashMap<>();
        causes.forEach(cause -> byText.merge(cause.text(), cause, Cause::plus));
        return new Trouble(
                count,
                byText.values().stream()
                        .map(cause -> new Group(
                                cause.text(),
                                cause.count(),
                                cause.oldest().id(),
                                cause.oldest().since(),
                                cause.oldest().error(),
                                filters.apply(cause),
                                cause.kind() == Cause.Kind.REPAIR,
                                cause.othersWaiting()))
                        .toList());
    }

    /** Returns the filters for exactly the items of a cause. The one for its subject lets the store read fewer rows. */
    static Map<String, String> filters(Cause cause, String subjectFilter) {
        Map<String, String> filters = new HashMap<>(Map.of("state", "attention", Query.CAUSE, cause.text()));
        if (!cause.subject().isEmpty()) {
            filters.put(subjectFilter, cause.subject());
        }
        return filters;
    }

    /** Counts rows that fit into memory. Those without trouble are left out. */
    public static Trouble ofRows(Stream<Row> rows, Function<Row, String> cause, Function<Row, String> detail) {
        Map<String, List<Row>> byCause = new LinkedHashMap<>();
        rows.filter(row -> !row.trouble().isEmpty())
                .sorted(Comparator.comparing(Row::since, Comparator.nullsLast(Comparator.naturalOrder())))
                .forEach(row -> byCause.computeIfAbsent(cause.apply(row), any -> new ArrayList<>())
                        .add(row));
        List<Group> groups = new ArrayList<>();
        byCause.forEach((text, same) -> {
            Row first = same.get(0);
            groups.add(
                    new Group(text, same.size(), first.key(), first.since(), detail.apply(first), Map.of(), false, 0));
        });
        return new Trouble(groups.stream().mapToLong(Group::count).sum(), groups);
    }

    /** Reads all items that need attention. An admin that the application has wrapped is no {@link Cause.Source}. */
    static Trouble byReading(Function<Query, Page> list, Function<Row, String> cause) {
        List<Row> rows = new ArrayList<>();
        String after = "";
        do {
            Page page = list.apply(new Query(Map.of("state", "attention"), after, Query.MOST_ROWS));
            rows.addAll(page.rows());
            after = page.next();
        } while (!after.isEmpty());
        return ofRows(rows.stream(), cause, Row::trouble);
    }
}
