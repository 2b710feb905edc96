package io.coordkit.console.internal.web;

import static io.coordkit.console.internal.web.JsonViews.text;

import io.coordkit.console.internal.saga.SagaSection;
import io.coordkit.console.internal.section.Guide;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.Timeline;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.StoredValues;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts one item to what its page reads. Texts lose their passwords, and long ones are cut. */
final class DetailViews {
    private DetailViews() {}

    /** Asks the store. */
    static Optional<Map<String, Object>> read(Section section, String key) throws InterruptedException {
        return section.show(key).map(detail -> {
            Map<String, Object> view = detail(section, detail);
            if (section instanceof StoredValues stored && takesResult(detail)) {
                stored.expectedResult(key).ifPresent(expected -> view.put("expected", text(expected.format())));
            }
            return view;
        });
    }

    private static boolean takesResult(ItemDetail detail) {
        List<String> actions = detail.row().actions();
        return detail.row().allowsResult()
                && (actions.contains(Advice.TOOK_EFFECT) || actions.contains(SagaSection.SIGNAL));
    }

    private static Map<String, Object> detail(Section section, ItemDetail detail) {
        Map<String, Object> view = new HashMap<>();
        view.put("row", JsonViews.row(section, detail.row()));
        view.put(
                "facts",
                detail.factsInWords().entrySet().stream()
                        .map(fact -> List.of(fact.getKey(), JsonViews.value(fact.getValue())))
                        .toList());
        view.put(
                "parts",
                detail.parts().stream()
                        .filter(part -> !part.isInGuide())
                        .map(DetailViews::part)
                        .toList());
        Optional.ofNullable(detail.runbook()).ifPresent(entry -> view.put("runbook", entry.see()));
        Optional.ofNullable(detail.guide()).ifPresent(guide -> view.put("guide", guide(guide)));
        return view;
    }

    private static Map<String, Object> part(ItemDetail.Part part) {
        List<List<Object>> rows = part.rows().stream()
                .map(row -> JsonViews.cells(part.columns(), row))
                .toList();
        return Map.of("name", part.name(), "columns", part.columns(), "rows", rows);
    }

    private static Map<String, Object> guide(Guide guide) {
        Timeline timeline = guide.timeline();
        return Map.of(
                "cause", text(guide.cause()),
                "error", text(guide.error()),
                "start", mark(timeline.start()),
                "end", mark(timeline.end()),
                "lanes", timeline.lanes().stream().map(DetailViews::lane).toList(),
                "advice", guide.advice().stream().map(DetailViews::advice).toList());
    }

    private static Map<String, Object> mark(Timeline.Mark mark) {
        Instant time = mark.time();
        return Map.of("words", mark.words(), "time", time == null ? "" : time);
    }

    private static Map<String, Object> lane(Timeline.Lane lane) {
        return Map.of(
                "name", text(lane.name()),
                "about", text(lane.about()),
                "state", lane.state(),
                "note", text(lane.note()),
                "bars", lane.bars().stream().map(DetailViews::bar).toList());
    }

    private static Map<String, Object> bar(Timeline.Bar bar) {
        return Map.of("label", bar.label(), "tone", bar.tone(), "column", bar.column(), "width", bar.width());
    }

    /** The command stays whole, because it must name exactly this item. */
    private static Map<String, Object> advice(Advice advice) {
        Advice.Item next = advice.next();
        return Map.of(
                "role",
                advice.role(),
                "label",
                advice.label(),
                "text",
                text(advice.text()),
                "action",
                advice.action(),
                "command",
                advice.command(),
                "hint",
                advice.commandHint(),
                "next",
                next == null ? Map.of() : Map.of("section", next.section(), "key", next.key()));
    }
}
