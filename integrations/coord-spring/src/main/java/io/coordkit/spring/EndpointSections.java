package io.coordkit.spring;

import io.coordkit.CoordException;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.RewordedCell;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;

/**
 * Converts the console's sections of sagas and messages for {@link CoordkitEndpoint}. It reads only their lists, which
 * have no inputs, results or payloads. The application may lack Jackson 2, which only the console's page needs.
 */
record EndpointSections(BeanFactory beans) implements LiveParts {
    /** The filters for the unfinished items, by the name of their section. */
    private static final Map<String, Map<String, String>> UNFINISHED =
            Map.of("sagas", Map.of("state", "unfinished"), "messages", Map.of());

    @Override
    public <T> List<T> all(Class<T> type) {
        return type == Sagas.class || type == Outbox.class
                ? beans.getBeanProvider(type).orderedStream().toList()
                : List.of();
    }

    /** Returns the views by the names of their sections. The section of a second bean gets the ending {@code -2}. */
    Map<String, Object> show(int limit) throws InterruptedException {
        Map<String, Object> views = new LinkedHashMap<>();
        for (Section section : LiveSections.of(this)) {
            Map<String, String> filters = UNFINISHED.get(section.name());
            if (filters != null) {
                String name = section.name();
                for (int number = 2; views.containsKey(name); number++) {
                    name = section.name() + "-" + number;
                }
                views.put(name, view(section, new SectionQuery(filters, "", limit)));
            }
        }
        return views;
    }

    private static Map<String, Object> view(Section section, SectionQuery unfinished) throws InterruptedException {
        try {
            AttentionSummary attention = section.attention();
            Map<String, Object> view = new LinkedHashMap<>();
            view.put("needingAttention", attention.count());
            view.put(
                    "causes",
                    attention.groups().stream()
                            .limit(unfinished.limit())
                            .map(EndpointSections::cause)
                            .toList());
            view.put(
                    "unfinished",
                    section.list(unfinished).rows().stream()
                            .map(EndpointSections::item)
                            .toList());
            return view;
        } catch (CoordException e) {
            return Map.of("error", String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, Object> cause(AttentionSummary.Group group) {
        Instant since = group.since();
        return Map.of(
                "cause", text(group.cause()),
                "count", group.count(),
                "example", group.example(),
                "since", since == null ? "" : since.toString(),
                "lastError", text(group.detail()));
    }

    private static Map<String, Object> item(SectionRow row) {
        Map<String, Object> item = new LinkedHashMap<>();
        row.cells().forEach((column, cell) -> item.put(column, value(cell)));
        item.put("needsAttention", !row.attention().isEmpty());
        item.put("note", text(row.attention()));
        return item;
    }

    /** Times become texts, so that they do not depend on the application's JSON library. */
    private static Object value(Object cell) {
        if (cell instanceof RewordedCell reworded) {
            return reworded.code();
        }
        return cell instanceof Number || cell instanceof Boolean ? cell : cell.toString();
    }

    private static String text(String text) {
        return LogText.brief(SecretMasking.hide(text));
    }
}
