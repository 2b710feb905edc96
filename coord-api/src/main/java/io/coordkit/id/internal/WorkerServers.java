package io.coordkit.id.internal;

import io.coordkit.id.spi.WorkerRecords.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which server of a replicated store has answered the reads of each tag's worker records. Thread-safe.
 *
 * <p>A record carries the identity of the server that wrote it. If another server has the record, a failover may have
 * lost the record of a later owner. That owner has reserved at most one window beyond the failover.
 */
public final class WorkerServers {
    private final Map<String, Seen> byTag = new ConcurrentHashMap<>();

    private record Seen(String server, Instant since) {}

    /** Returns the entry of a record that another server wrote. Its next owner waits for one window. */
    public static Entry distrusted(Entry entry, Instant now, Duration window) {
        Instant lostUntil = now.plus(window);
        return entry.usedUntil().isAfter(lostUntil)
                ? entry
                : new Entry(entry.worker(), entry.record(), entry.taken(), lostUntil);
    }

    /** Notes a read, with the identity and the clock of the server that has answered it. */
    public void note(String tag, String server, Instant now) {
        byTag.merge(
                tag,
                new Seen(server, Instant.MIN),
                (before, first) ->
                        before.server.equals(server) && before.since.isBefore(now) ? before : new Seen(server, now));
    }

    /**
     * Returns the server that has answered the read at this time. Empty if another server has answered since. The caller
     * must then read again before it writes, because its record would look trustworthy.
     */
    public Optional<String> ofRead(String tag, Instant readAt) {
        return Optional.ofNullable(byTag.get(tag))
                .filter(seen -> !readAt.isBefore(seen.since))
                .map(Seen::server);
    }
}
