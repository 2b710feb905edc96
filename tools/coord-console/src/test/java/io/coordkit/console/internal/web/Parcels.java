package io.coordkit.console.internal.web;

import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A kind of item of which the console knows nothing. Thread-safe. */
final class Parcels implements Section {
    static final ApplicationIdentity OWNER =
            new ApplicationIdentity("post office", "a test", List::of, "There are no stores.");

    final List<ActionRequest> done = new CopyOnWriteArrayList<>();

    /** Runs before each request, and may throw or block. */
    volatile Runnable before = () -> {};

    private final String name;
    private final NavigableMap<String, SectionRow> rows = new ConcurrentSkipListMap<>();

    Parcels(String name) {
        this.name = name;
    }

    /** Adds or replaces a parcel. It needs attention if it has an age. */
    void put(String key, String carrier, long version, Duration age) {
        Map<String, Object> cells = Map.of("parcel", key, "carrier", carrier, "version", version);
        String attention = age.isZero() ? "" : "Stuck at " + carrier;
        rows.put(
                key,
                new SectionRow(
                        key,
                        "v" + version,
                        cells,
                        List.of("resend", "drop"),
                        attention,
                        Instant.now().minus(age)));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String title() {
        return name;
    }

    @Override
    public List<String> columns() {
        return List.of("parcel", "carrier", "version");
    }

    @Override
    public List<Filter> filters() {
        return List.of(new Filter("carrier", "Carrier", List.of()));
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action("resend", "Resend", "Sends the parcel again.", true),
                new Action("drop", "Drop", "The parcel never arrives.", false));
    }

    /** Filters after it has read a page, so pages can be empty. */
    @Override
    public SectionPage list(SectionQuery query) {
        before.run();
        List<SectionRow> read = rows.tailMap(query.after(), false).values().stream()
                .limit(Math.min(query.limit(), 50))
                .toList();
        List<SectionRow> matching = read.stream()
                .filter(row -> query.filter("carrier").stream().allMatch(row.cells()::containsValue))
                .toList();
        String last = read.isEmpty() ? "" : read.get(read.size() - 1).key();
        return new SectionPage(matching, last.isEmpty() || rows.higherKey(last) == null ? "" : last);
    }

    @Override
    public AttentionSummary attention() {
        before.run();
        return AttentionSummary.ofRows(rows.values().stream(), SectionRow::attention, SectionRow::attention);
    }

    @Override
    public Optional<ItemDetail> show(String key) {
        before.run();
        ItemDetail.Part stops =
                new ItemDetail.Part("stops", List.of("place", "lastError"), List.of(Map.of("place", key)));
        return Optional.ofNullable(rows.get(key))
                .map(row -> new ItemDetail(row, Map.of("onTheWay", Duration.ofSeconds(90)), List.of(stops)));
    }

    @Override
    public ActionResult act(ActionRequest order) {
        before.run();
        SectionRow row = rows.get(order.key());
        if (row == null || !row.seen().equals(order.seen())) {
            return new ActionResult(ActionResult.Kind.CHANGED, "Parcel " + order.key() + " has changed");
        }
        rows.remove(order.key());
        done.add(order);
        return new ActionResult(ActionResult.Kind.DONE, "Parcel " + order.key() + " is gone");
    }
}
