package io.coordkit.product.facade;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** All that has happened in one {@link Deployment}. */
record Stage(List<History> histories, Books books, List<Incident> incidents, List<Finding> findings) {

    /** @param recovered when every process had made new transfers */
    record Incident(String title, Instant began, Instant ended, Instant recovered) {}

    /** The time of the first transfer. */
    Instant began() {
        return histories.isEmpty()
                ? Instant.EPOCH
                : histories.get(0).events().get(0).time();
    }

    /** Sorts findings by the first event of their wrong transfer. Those without one come last. */
    List<Finding> inOrder(List<Finding> some) {
        Map<Long, Integer> places = new HashMap<>();
        histories.forEach(history -> places.put(history.transfer().number(), places.size()));
        return some.stream()
                .sorted(Comparator.comparing(finding -> finding.transfers().stream()
                        .findFirst()
                        .map(places::get)
                        .orElse(Integer.MAX_VALUE)))
                .toList();
    }

    List<Event> eventsOf(List<Long> transfers) {
        return histories.stream()
                .filter(history -> transfers.contains(history.transfer().number()))
                .flatMap(history -> history.events().stream())
                .sorted(Comparator.comparing(Event::time))
                .toList();
    }
}
