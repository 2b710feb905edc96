package io.coordkit.console.internal.id;

import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.internal.logging.SecretMasking;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The sections about IDs: the generators, their worker IDs, and their ranges. */
public final class IdSections {
    /** A change of the layout needs planning, so it is announced this early. */
    private static final Duration NOTICE = Duration.ofDays(365);

    /** Less than a tenth left needs attention. */
    private static final int USED_PER_LEFT = 9;

    private IdSections() {}

    /** Returns the sections that have something to show. */
    public static List<Section> of(List<IdView> views) {
        return Stream.of(generators(views), workers(views), ranges(views))
                .filter(section ->
                        section instanceof IdSection ids && !ids.views().isEmpty())
                .toList();
    }

    /** One row for each generator. It asks no store. */
    public static Section generators(List<IdView> views) {
        List<String> columns = List.of("tag", "type", "layout", "expires", "left", "worker", "fetched", "runway");
        return new IdSection("ids", "Ids", columns, views, view -> List.of(generator(view)));
    }

    private static SectionRow generator(IdView view) {
        Map<String, Object> cells = new HashMap<>(Map.of("tag", view.tag(), "type", view.type()));
        view.worker().ifPresent(worker -> cells.put("worker", worker));
        view.fetched().ifPresent(fetched -> {
            cells.put("fetched", fetched.ids());
            fetched.runway().ifPresent(runway -> cells.put("runway", runway));
        });
        IdView.Layout layout = view.layout().orElse(null);
        if (layout == null) {
            return row(view.tag(), cells, "");
        }
        Duration left = Duration.between(InstantSource.system().instant(), layout.usedUpAt())
                .truncatedTo(ChronoUnit.SECONDS);
        cells.putAll(Map.of("layout", layout.bits(), "expires", layout.usedUpAt()));
        cells.put("left", left.isNegative() ? Duration.ZERO : left);
        String attention = "Its layout has no ids after " + layout.usedUpAt() + ". Plan a new layout";
        return row(view.tag(), cells, left.compareTo(NOTICE) < 0 ? attention : "");
    }

    /** One row for each worker ID that was ever leased from a store. */
    public static Section workers(List<IdView> views) {
        List<String> columns = List.of("tag", "worker", "state", "holder", "reserved");
        return new IdSection(
                "workers",
                "Worker numbers",
                columns,
                ofType(views, IdView.SNOWFLAKE),
                view -> view.workers().stream()
                        .sorted(Comparator.comparingInt(WorkerRecords.Entry::worker))
                        .map(entry -> worker(view.tag(), entry))
                        .toList());
    }

    private static SectionRow worker(String tag, WorkerRecords.Entry entry) {
        String holder = entry.record().owner();
        String state = entry.taken() ? "held" : holder.isEmpty() ? "released" : "expired";
        Map<String, Object> cells = new HashMap<>(
                Map.of("tag", tag, "worker", entry.worker(), "state", state, "reserved", entry.usedUntil()));
        if (!holder.isEmpty()) {
            cells.put("holder", holder);
        }
        return row(tag + "/" + entry.worker(), cells, "");
    }

    /** One row for each tag and store. */
    public static Section ranges(List<IdView> views) {
        List<String> columns = List.of("tag", "next", "left", "step", "store");
        return new IdSection("ranges", "Ranges", columns, ofType(views, IdView.SEGMENT), IdSections::counters);
    }

    private static List<SectionRow> counters(IdView view) {
        List<SectionRow> rows = new ArrayList<>();
        for (RangeCounter counter : view.counters()) {
            Map<String, Object> cells = new HashMap<>(Map.of("tag", view.tag(), "store", counter.store()));
            String attention = SecretMasking.hide(counter.problem());
            if (attention.isEmpty()) {
                cells.putAll(Map.of("next", counter.next(), "left", counter.left(), "step", counter.step()));
                attention =
                        counter.left() < counter.next() / USED_PER_LEFT ? "Less than a tenth of its ids is left" : "";
            }
            rows.add(row(view.tag() + "/" + counter.store(), cells, attention));
        }
        return rows;
    }

    private static List<IdView> ofType(List<IdView> views, String type) {
        return views.stream().filter(view -> view.type().equals(type)).toList();
    }

    private static SectionRow row(String key, Map<String, Object> cells, String attention) {
        return new SectionRow(key, "", cells, List.of(), attention, null);
    }
}
