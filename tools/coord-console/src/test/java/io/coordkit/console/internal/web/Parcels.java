package io.coordkit.console.internal.web;

import io.coordkit.console.internal.Detail;
import io.coordkit.console.internal.Identity;
import io.coordkit.console.internal.Order;
import io.coordkit.console.internal.Page;
import io.coordkit.console.internal.Query;
import io.coordkit.console.internal.Result;
import io.coordkit.console.internal.Row;
import io.coordkit.console.internal.Section;
import io.coordkit.console.internal.Trouble;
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
    static final Identity OWNER = new Identity("post office", "a test", List::of, "There are no stores.");

    final List<Order> done = new CopyOnWriteArrayList<>();

    /** Runs before each request, and may throw or block. */
    volatile Runnable before = () -> {};

    private final String name;
    private final NavigableMap<String, Row> rows = new ConcurrentSkipListMap<>();

    Parcels(String name) {
        this.name = name;
    }

    /** Adds or replaces a parcel. It needs attention if it has an age. */
    void put(String key, String carrier, long version, Duration age) {
        Map<String, Object> cells = Map.of("parcel", key, "carrier", carrier, "version", version);
        String trouble = age.isZero() ? "" : "Stuck at " + carrier;
        rows.put(
                key,
                new Row(
                        key,
                        "v" + version,
                        cells,
                        List.of("resend", "drop"),
                        trouble,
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
    public Page list(Query query) {
        before.run();
        List<Row> read = rows.tailMap(query.after(), false).values().stream()
                .limit(Math.min(query.limit(), 50))
                .toList();
        List<Row> matching = read.stream()
                .filter(row -> query.filter("carrier").stream().allMatch(row.cells()::containsValue))
                .toList();
        String last = read.isEmpty() ? "" : read.get(read.size() - 1).key();
        return new Page(matching, last.isEmpty() || rows.higherKey(last) == null ? "" : last);
    }

    @Override
    public Trouble trouble() {
        before.run();
        return Trouble.ofRows(rows.values().stream(), Row::trouble, Row::trouble);
    }

    @Override
    public Optional<Detail> show(String key) {
        before.run();
        Detail.Part stops = new Detail.Part("stops", List.of("place", "lastError"), List.of(Map.of("place", key)));
        return Optional.ofNullable(rows.get(key))
                .map(row -> new Detail(row, Map.of("onTheWay", Duration.ofSeconds(90)), List.of(stops)));
    }

    @Override
    public Result act(Order order) {
        before.run();
        Row row = rows.get(order.key());
        if (row == null || !row.seen().equals(order.seen())) {
            return new Result(Result.Kind.CHANGED, "Parcel " + order.key() + " has changed");
        }
        rows.remove(order.key());
        done.add(order);
        return new Result(Result.Kind.DONE, "Parcel " + order.key() + " is gone");
    }
}
