package io.coordkit.testkit.lock.fault;

import io.coordkit.testkit.lock.fault.HistoryEvent.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The events at a resource that a lock guards. This class compares them with three models: a mutex, a resource with a
 * fence, and a reentrant lock with fencing tokens. Jepsen checks Hazelcast's locks in the same way. The checks do not
 * use the resource's own rules for accepting events, so they also detect errors in these rules. Immutable.
 */
final class ResourceHistory {
    private static final int LAST = 20;

    private final List<HistoryEvent> events;

    ResourceHistory(List<HistoryEvent> events) {
        this.events = List.copyOf(events);
    }

    /** How often workers have entered the resource. A worker enters each time it has acquired the lock. */
    long entries() {
        return accepted(Kind.ENTER).count();
    }

    /** How often the given worker has entered the resource since the given moment, by {@link System#nanoTime}. */
    long entriesOf(int worker, long moment) {
        return accepted(Kind.ENTER)
                .filter(event -> event.worker() == worker && (moment == Long.MIN_VALUE || event.at() - moment > 0))
                .count();
    }

    /** The number of accepted writes. */
    long writes() {
        return accepted(Kind.WRITE).count();
    }

    /** The number of rejected writes and entries. */
    long refused() {
        return events.stream().filter(event -> !event.accepted()).count();
    }

    /**
     * Checks that the lock excludes others. Returns one event for each hold in which a worker still wrote, or tried to
     * write, after another worker had entered the resource. A write counts only if the worker had checked the lock
     * before it. It must also come more than {@code margin} after the other worker's entry. The margin allows for the
     * time that a write takes on a busy machine.
     */
    List<HistoryEvent> overlaps(Duration margin) {
        Map<Long, HistoryEvent> overlaps = new LinkedHashMap<>();
        NavigableMap<Long, Long> entries = new TreeMap<>();
        for (HistoryEvent event : events) {
            if (event.kind() == Kind.ENTER && event.accepted()) {
                entries.put(event.hold(), event.at());
            } else if (event.kind() == Kind.WRITE && event.checked()) {
                Map.Entry<Long, Long> later = entries.higherEntry(event.hold());
                if (later != null && event.at() - later.getValue() > margin.toNanos()) {
                    overlaps.putIfAbsent(event.hold(), event);
                }
            }
        }
        return List.copyOf(overlaps.values());
    }

    /**
     * Checks the fence. Returns the events that the resource accepted from an outdated holder, after it had accepted an
     * event from a newer one.
     */
    List<HistoryEvent> staleAccepted() {
        List<HistoryEvent> stale = new ArrayList<>();
        HistoryEvent newest = null;
        for (HistoryEvent event : events) {
            boolean touches = event.kind() == Kind.ENTER || event.kind() == Kind.WRITE;
            if (!touches || !event.accepted()) {
                continue;
            }
            if (newest == null || newest.isOlderThan(event)) {
                newest = event;
            } else if (event.isOlderThan(newest)) {
                stale.add(event);
            }
        }
        return stale;
    }

    /**
     * Checks that each hold has its own fencing token. Returns the entries whose token was already used by an earlier
     * entry.
     */
    List<HistoryEvent> repeatedTokens() {
        List<HistoryEvent> repeated = new ArrayList<>();
        Map<List<Long>, Long> holds = new HashMap<>();
        accepted(Kind.ENTER).filter(event -> event.token() != 0).forEach(event -> {
            if (holds.putIfAbsent(List.of((long) event.era(), event.token()), event.hold()) != null) {
                repeated.add(event);
            }
        });
        return repeated;
    }

    /** Checks that re-entry keeps the fencing token. Returns the re-entries that have another token than their hold. */
    List<HistoryEvent> changedOnReentry() {
        Map<Long, Long> tokens = new HashMap<>();
        events.stream()
                .filter(event -> event.kind() == Kind.ENTER)
                .forEach(event -> tokens.put(event.hold(), event.token()));
        return events.stream()
                .filter(event -> event.kind() == Kind.REENTER)
                .filter(event -> tokens.getOrDefault(event.hold(), -1L) != event.token())
                .toList();
    }

    /** The time from the given moment until a worker next entered the resource; empty if none has entered since. */
    Optional<Duration> firstEntryAfter(long moment) {
        return accepted(Kind.ENTER)
                .filter(event -> event.at() - moment > 0)
                .findFirst()
                .map(event -> Duration.ofNanos(event.at() - moment));
    }

    private Stream<HistoryEvent> accepted(Kind kind) {
        return events.stream().filter(event -> event.kind() == kind && event.accepted());
    }

    /** The number of events and the latest of them, for messages. */
    @Override
    public String toString() {
        int size = events.size();
        return size + " events, the last of them " + events.subList(Math.max(0, size - LAST), size);
    }
}
