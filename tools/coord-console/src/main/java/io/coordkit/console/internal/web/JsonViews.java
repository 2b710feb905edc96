package io.coordkit.console.internal.web;

import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.lock.LockSection;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.internal.StoredValues;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts sections and rows to what the page reads. Texts lose their passwords, and long ones are cut. */
final class JsonViews {
    private static final int MAX_TEXT_LENGTH = 2_000;

    /** The tab of each section that shares one with others, so that all tabs fit into one row. */
    private static final Map<String, String> TABS = Map.of(
            "in-doubt", "Transactions",
            "reservations", "Transactions",
            "outside", "Transactions",
            "saga-versions", "Sagas",
            "backlog", "Messages",
            "workers", "IDs",
            "ranges", "IDs");

    /** The headings that differ from {@link Section#title()}, which is fixed because {@code coordctl} prints it. */
    private static final Map<String, String> HEADINGS = Map.of(
            "outside", "External branches",
            "ids", "IDs",
            "workers", "Worker IDs",
            "ranges", "Segments");

    private JsonViews() {}

    static Map<String, Object> section(String name, Section section) {
        return Map.of(
                "name", name,
                "title", heading(section),
                "tab", tab(section),
                "data", section instanceof StoredValues,
                "columns", section.columns(),
                "filters", section.filters().stream().map(JsonViews::filter).toList(),
                "actions", section.actions().stream().map(JsonViews::action).toList());
    }

    private static String tab(Section section) {
        return section instanceof LockSection ? "Locks" : TABS.getOrDefault(section.name(), heading(section));
    }

    static String heading(Section section) {
        return HEADINGS.getOrDefault(section.name(), section.title());
    }

    static Map<String, Object> stores(ApplicationIdentity identity) {
        return Map.of(
                "stores",
                identity.stores().get().stream().map(JsonViews::store).toList(),
                "whyNone",
                text(identity.whyNone()));
    }

    private static Map<String, Object> store(StoreUse store) {
        return Map.of("part", store.part(), "address", text(store.address()), "data", text(store.data()));
    }

    static Map<String, Object> attention(AttentionSummary attention, List<String> gids, boolean isDelayed) {
        return Map.of(
                "delayed",
                isDelayed,
                "gids",
                gids,
                "count",
                attention.count(),
                "groups",
                attention.groups().stream().map(JsonViews::group).toList());
    }

    private static Map<String, Object> group(AttentionSummary.Group group) {
        Instant since = group.since();
        return Map.of(
                "cause", text(group.cause()),
                "count", group.count(),
                "example", group.example(),
                "since", since == null ? "" : since,
                "detail", text(group.detail()),
                "filters", group.filters(),
                "retry", group.mayRetry(),
                "waiting", group.othersWaiting());
    }

    private static Map<String, Object> filter(Section.Filter filter) {
        return Map.of(
                "name",
                filter.name(),
                "label",
                filter.label(),
                "choices",
                filter.choices(),
                "duration",
                filter.isDuration());
    }

    private static Map<String, Object> action(Section.Action action) {
        return Map.of(
                "name", action.name(),
                "label", action.label(),
                "effect", action.effect(),
                "safe", action.isSafe(),
                "result", action.takesResult());
    }

    static List<Map<String, Object>> rows(Section section, List<SectionRow> rows) {
        return rows.stream().map(row -> row(section, row)).toList();
    }

    static Map<String, Object> row(Section section, SectionRow row) {
        Map<String, Object> view = new HashMap<>();
        view.put("key", row.key());
        // The name stays whole, because the operator must see on which item an action works.
        view.put("name", row.cells().getOrDefault(section.columns().get(0), row.key()));
        view.put("seen", row.seen());
        view.put("cells", cells(section.columns(), row.cells()));
        view.put("actions", row.actions());
        view.put("result", row.allowsResult());
        view.put("trouble", text(row.attention()));
        return view;
    }

    static List<Object> cells(List<String> columns, Map<String, Object> cells) {
        return columns.stream()
                .map(column -> value(cells.getOrDefault(column, "")))
                .toList();
    }

    static Object value(Object value) {
        if (value instanceof Instant time) {
            return Map.of("time", time);
        }
        if (value instanceof Duration duration) {
            return Map.of("seconds", duration.getSeconds() + duration.getNano() / 1e9);
        }
        return value instanceof Boolean ? value : text(value.toString());
    }

    static String text(String text) {
        String hidden = SecretMasking.hide(text);
        return hidden.length() <= MAX_TEXT_LENGTH ? hidden : hidden.substring(0, MAX_TEXT_LENGTH) + "...";
    }
}
