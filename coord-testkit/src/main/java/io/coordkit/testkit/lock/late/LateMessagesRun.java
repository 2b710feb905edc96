package io.coordkit.testkit.lock.late;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** What the callers and networks of one run share: the locks, the unit of time, and the counts of events. Thread-safe. */
final class LateMessagesRun {
    private static final int LOCKS = 90;

    private final Duration ttl;

    /** Has only letters and digits, so that no store encodes it. */
    private final String prefix = "late" + UUID.randomUUID().toString().substring(0, 8);

    private final List<LockHistory> locks = IntStream.range(0, LOCKS)
            .mapToObj(number -> new LockHistory(String.format(Locale.ROOT, "%sn%02d", prefix, number)))
            .toList();

    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    LateMessagesRun(Duration ttl) {
        this.ttl = ttl;
    }

    /** A multiple of the TTL. */
    Duration ttls(double factor) {
        return Duration.ofNanos((long) (ttl.toNanos() * factor));
    }

    List<LockHistory> locks() {
        return locks;
    }

    /** The locks whose names a message contains. */
    List<LockHistory> locksIn(String message) {
        return message.contains(prefix)
                ? locks.stream().filter(lock -> message.contains(lock.name())).toList()
                : List.of();
    }

    List<String> violations() {
        return locks.stream().flatMap(lock -> lock.violation().stream()).toList();
    }

    /** Declares an event without which the run proves too little. */
    void expect(String event) {
        counts.putIfAbsent(event, 0);
    }

    void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    /** How often each expected or counted event has happened. */
    Map<String, Integer> counts() {
        return counts;
    }

    /** Completes after the given time, or when the run is over. */
    CompletableFuture<Void> pause(Duration time) {
        return over.copy().completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Ends the faults and all pauses. All messages that are under way now arrive. */
    void end() {
        over.complete(null);
    }

    boolean isOver() {
        return over.isDone();
    }
}
