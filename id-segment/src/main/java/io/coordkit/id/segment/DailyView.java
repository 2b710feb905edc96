package io.coordkit.id.segment;

import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.RangeCounter;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Shows today's numbers of {@link DailyIds} to operators.
 *
 * @param counterLimit the first number that does not fit into the digits
 */
record DailyView(String tag, long counterLimit, Supplier<IdView> today, Runnable onClose) implements IdView {

    @Override
    public String type() {
        return SEGMENT;
    }

    @Override
    public Optional<Fetched> fetched() {
        return today.get().fetched();
    }

    @Override
    public List<String> problems() {
        return today.get().problems();
    }

    @Override
    public boolean recoversWithStore() {
        return today.get().recoversWithStore();
    }

    @Override
    public List<RangeCounter> counters() {
        IdView day = today.get();
        return day.counters().stream()
                .map(counter -> new RangeCounter(
                        counter.store() + ", as " + day.tag(),
                        counter.next(),
                        Math.min(counter.left(), Math.max(0, counterLimit - counter.next())),
                        counter.step(),
                        counter.problem()))
                .toList();
    }

    @Override
    public Map<String, Object> decode(long id) {
        Map<String, Object> values = new LinkedHashMap<>();
        try {
            values.put(
                    "date",
                    LocalDate.parse(Long.toString(id / counterLimit), DateTimeFormatter.BASIC_ISO_DATE)
                            .toString());
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("Ids '" + tag + "' begin with a date, but " + id + " does not", e);
        }
        values.put("number", id % counterLimit);
        return values;
    }

    @Override
    public void close() {
        onClose.run();
    }
}
