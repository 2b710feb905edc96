package io.coordkit.lock.memory;

import io.coordkit.lock.LockStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A lock and the queue of its requests, in the order of their arrival. The first request in the queue may have the
 * lock. In a read-write lock, every reader that has no writer ahead of it may have the lock. If a client neither
 * repeats its request nor renews its lock for one TTL, the request is removed from the queue. Not thread-safe:
 * {@link MemoryStore} makes one call at a time.
 */
final class MemoryLock {
    private static final int RETRIES_PER_TTL = 3;

    /** The state of a request that waits for the lock or has it. */
    private static final class Entry {
        private long expiresAt;
        private long grant; // 0 while the request waits
        private long grantedAt;
        private boolean woken;
        private @Nullable String revoked;
    }

    private final Map<MemoryRequest, Entry> queue = new LinkedHashMap<>();
    private long lastGrant; // the grant of the last writer, which later readers share

    /**
     * Adds the request to the end of the queue, unless it is already in the queue. In both cases, the request expires
     * one TTL from now, unless it has a longer lease. Returns whether it was added.
     */
    boolean enter(MemoryRequest candidacy, long now) {
        removeExpired(now);
        long end = now + candidacy.ttl().toNanos();
        boolean isNew = !queue.containsKey(candidacy);
        Entry entry = queue.computeIfAbsent(candidacy, key -> new Entry());
        if (entry.grant == 0 || end - entry.expiresAt > 0) {
            entry.expiresAt = end;
        }
        return isNew;
    }

    /** Whether this request may have the lock now; false if the request is not in the queue. */
    boolean mayHold(MemoryRequest candidacy) {
        boolean writerAhead = false;
        for (MemoryRequest ahead : queue.keySet()) {
            if (ahead == candidacy) {
                return true;
            }
            writerAhead |= !ahead.isReader();
            if (writerAhead || !candidacy.isReader()) {
                return false;
            }
        }
        return false;
    }

    /**
     * Gives the lock to a request that may have it. Returns the grant: the number from which the fencing token is made.
     * Repeated calls return the same grant. A reader gets the grant of the last writer.
     */
    long grant(MemoryRequest candidacy, long now, LongSupplier next) {
        Entry entry = queue.get(candidacy);
        if (entry == null) {
            throw new IllegalStateException("the request is not in the queue of the lock");
        }
        if (entry.grant == 0) {
            if (!candidacy.isReader() || lastGrant == 0) {
                lastGrant = next.getAsLong();
            }
            entry.grant = lastGrant;
            entry.grantedAt = now;
        }
        return entry.grant;
    }

    /**
     * How long a waiter should wait before it repeats its request. This is the time until the first request in the
     * queue expires. It is at most a third of the TTL, so that the waiter stays in the queue.
     */
    Duration retryAfter(Duration ttl, long now) {
        long left = queue.values().iterator().next().expiresAt - now;
        return MemoryStore.shorter(Duration.ofNanos(Math.max(1, left)), ttl.dividedBy(RETRIES_PER_TTL));
    }

    /** Returns why this holder has lost the lock; empty if it has not. */
    Optional<String> whyLost(MemoryRequest holder, long now) {
        removeExpired(now);
        Entry entry = queue.get(holder);
        if (entry == null || entry.grant == 0) {
            return Optional.of("the lock has expired or was deleted in memory, and another client may have it");
        }
        return Optional.ofNullable(entry.revoked).map(reason -> "it was released by force: " + reason);
    }

    /** Renews the lock of a holder that has not lost it, for the given time. */
    void extend(MemoryRequest holder, Duration time, long now) {
        Objects.requireNonNull(queue.get(holder)).expiresAt = now + time.toNanos();
    }

    /** The states of the readers that have the lock, or that of the other holder. */
    List<LockStatus> holders(String name, boolean readers, long now, Instant wallClock) {
        removeExpired(now);
        int waiters =
                (int) queue.values().stream().filter(entry -> entry.grant == 0).count();
        return queue.entrySet().stream()
                .filter(each -> each.getValue().grant != 0 && each.getKey().isReader() == readers)
                .map(holder -> {
                    Entry entry = holder.getValue();
                    return new LockStatus(
                            name,
                            holder.getKey().id(),
                            entry.grant,
                            Optional.of(wallClock.minusNanos(now - entry.grantedAt)),
                            Optional.of(Duration.ofNanos(entry.expiresAt - now)),
                            waiters,
                            entry.revoked != null);
                })
                .toList();
    }

    /** Whether a reader, or else a request that is no reader, has the lock or waits for it. */
    boolean isRequested(boolean readers, long now) {
        removeExpired(now);
        return queue.keySet().stream().anyMatch(request -> request.isReader() == readers);
    }

    /**
     * Marks the lock as released by force, so that all further renewals by the holder are rejected with this reason.
     * Returns false if the request with this ID does not have the lock.
     */
    boolean revoke(String id, String reason) {
        return holder(id)
                .map(holder -> {
                    holder.getValue().revoked = reason;
                    return true;
                })
                .orElse(false);
    }

    /** Takes the lock away from the request with this ID. Returns false if that request does not have the lock. */
    boolean remove(String id) {
        return holder(id).map(holder -> queue.remove(holder.getKey()) != null).orElse(false);
    }

    private Optional<Map.Entry<MemoryRequest, Entry>> holder(String id) {
        return queue.entrySet().stream()
                .filter(each -> each.getValue().grant != 0 && each.getKey().id().equals(id))
                .findFirst();
    }

    void leave(MemoryRequest candidacy) {
        queue.remove(candidacy);
    }

    /**
     * Returns an action that notifies the clients of all waiting requests that may have the lock now. Each request is
     * notified only once. The caller runs the action after it has left the store's monitor.
     */
    Runnable wakeNext() {
        List<Runnable> wakes = new ArrayList<>();
        boolean first = true;
        for (Map.Entry<MemoryRequest, Entry> each : queue.entrySet()) {
            boolean reader = each.getKey().isReader();
            if ((reader || first) && each.getValue().grant == 0 && !each.getValue().woken) {
                each.getValue().woken = true;
                wakes.add(each.getKey().wake());
            }
            if (!reader) {
                break;
            }
            first = false;
        }
        return () -> wakes.forEach(Runnable::run);
    }

    /** Whether no request has the lock or waits for it. */
    boolean isUnused(long now) {
        removeExpired(now);
        return queue.isEmpty();
    }

    private void removeExpired(long now) {
        queue.values().removeIf(entry -> entry.expiresAt - now <= 0);
    }
}
