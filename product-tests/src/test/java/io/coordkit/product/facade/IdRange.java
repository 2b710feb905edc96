package io.coordkit.product.facade;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Consecutive IDs, including the last. Ranges keep the journal short. */
record IdRange(long first, long last) {

    /** Returns a text such as {@code 998..1000 3001..3002}. */
    static String text(long[] ids) {
        List<IdRange> ranges = new ArrayList<>();
        for (long id : ids) {
            boolean continues =
                    !ranges.isEmpty() && ranges.get(ranges.size() - 1).last() + 1 == id;
            ranges.add(new IdRange(continues ? ranges.remove(ranges.size() - 1).first() : id, id));
        }
        return ranges.stream().map(range -> range.first + ".." + range.last).collect(joining(" "));
    }

    static Stream<IdRange> parse(String text) {
        return Stream.of(text.split(" ", -1))
                .filter(range -> !range.isEmpty())
                .map(range -> range.split("[.][.]", -1))
                .map(ends -> new IdRange(Long.parseLong(ends[0]), Long.parseLong(ends[1])));
    }
}
