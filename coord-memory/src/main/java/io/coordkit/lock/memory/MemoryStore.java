package io.coordkit.lock.memory;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.memory.MemoryRequest.LockKey;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Renewal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * All locks of one store in memory. Each lock has a queue, which decides which request gets the lock next.
 *
 * <p>Thread-safe. If a method makes a lock available to waiting requests, it returns an action that notifies their
 * clients. The caller runs this action after the method has returned, so that no client code runs under the store's
 * monitor.
 */
final class MemoryStore {
    private static final int ERA_SHIFT = 32;
    private static final int GRANTS_PER_SWEEP = 4096;

    private final String name;
    private final LongSupplier nanoTicker;
    private final int era;
    private final Map<LockKey, MemoryLock> locks = new HashMap<>();
    private long grants;
    private boolean up = true;

    /**
     * @param era the number of starts, or 0 if they are not counted. It must be below 2<sup>21</sup>, because the
     *     number of a grant has 53 bits, and the lower 32 bits count the grants since the start
     */
    MemoryStore(String name, LongSupplier nanoTicker, int era) {
        this.name = name;
        this.nanoTicker = nanoTicker;
        this.era = era;
    }

    String address() {
        return "memory:" + name;
    }

    int era() {
        return era;
    }

    /** An answer to a client, and the action that the caller must run afterwards to notify waiting clients. */
    record Reply<T>(T answer, Runnable wake) {}

    /** @param waits false if a new request must not stay in the queue of a busy lock, where it would refuse others */
    synchronized Reply<Answer> request(MemoryRequest candidacy, boolean waits) {
        requireUp();
        MemoryLock lock = locks.computeIfAbsent(candidacy.key(), key -> new MemoryLock());
        long now = nanoTicker.getAsLong();
        boolean isNew = lock.enter(candidacy, now);
        Answer answer = lock.mayHold(candidacy)
                ? new Answer.Granted(lock.grant(candidacy, now, () -> nextGrant(now)), candidacy.ttl())
                : new Answer.Pending(lock.retryAfter(candidacy.ttl(), now));
        if (isNew && !waits && answer instanceof Answer.Pending) {
            lock.leave(candidacy);
        }
        return new Reply<>(answer, lock.wakeNext());
    }

    synchronized Renewal renew(MemoryRequest candidacy, Duration time) {
        Optional<String> lost = whyLost(candidacy);
        if (lost.isPresent()) {
            return new Renewal.Gone(lost.get());
        }
        Objects.requireNonNull(locks.get(candidacy.key())).extend(candidacy, time, nanoTicker.getAsLong());
        return new Renewal.Extended(time);
    }

    synchronized Optional<String> whyLost(MemoryRequest candidacy) {
        requireUp();
        MemoryLock lock = locks.get(candidacy.key());
        return lock == null
                ? Optional.of("the lock was deleted from memory")
                : lock.whyLost(candidacy, nanoTicker.getAsLong());
    }

    synchronized Runnable abandon(MemoryRequest candidacy) {
        requireUp();
        MemoryLock lock = locks.get(candidacy.key());
        if (lock == null) {
            return () -> {};
        }
        long now = nanoTicker.getAsLong();
        lock.leave(candidacy);
        if (lock.isUnused(now)) {
            locks.remove(candidacy.key());
        }
        return lock.wakeNext();
    }

    private long nextGrant(long now) {
        grants++;
        if (grants % GRANTS_PER_SWEEP == 0) {
            locks.values()
                    .removeIf(lock -> lock.isUnused(now)); // locks that expired, and that no client has used since
        }
        if (grants >= 1L << ERA_SHIFT) {
            throw new IllegalStateException(
                    address() + " has reached the limit of 2^32 - 1 grants since its start. Restart the process");
        }
        return ((long) era << ERA_SHIFT) + grants;
    }

    synchronized List<LockStatus> holders(LockKey key, boolean readers) {
        requireUp();
        MemoryLock lock = locks.get(key);
        return lock == null ? List.of() : lock.holders(key.name(), readers, nanoTicker.getAsLong(), Instant.now());
    }

    synchronized List<String> names(boolean readWrite, boolean readers, String prefix, int limit) {
        requireUp();
        long now = nanoTicker.getAsLong();
        return locks.entrySet().stream()
                .filter(lock -> lock.getKey().readWrite() == readWrite
                        && lock.getValue().isRequested(readers, now))
                .map(lock -> lock.getKey().name())
                .filter(each -> each.startsWith(prefix))
                .limit(limit)
                .toList();
    }

    synchronized boolean revoke(LockKey key, String holder, String reason) {
        requireUp();
        MemoryLock lock = locks.get(key);
        return lock != null && lock.revoke(holder, reason);
    }

    synchronized Reply<Boolean> remove(LockKey key, String holder) {
        requireUp();
        MemoryLock lock = locks.get(key);
        return lock != null && lock.remove(holder) ? new Reply<>(true, lock.wakeNext()) : new Reply<>(false, () -> {});
    }

    synchronized void forget(String lockName) {
        locks.keySet().removeIf(key -> key.name().equals(lockName));
    }

    synchronized void setUp(boolean nowUp) {
        up = nowUp;
    }

    synchronized void requireUp() {
        if (!up) {
            throw new BackendUnreachableException("Lock store " + address() + " is stopped", null);
        }
    }

    /** The number of locks in memory. Expired locks count until the next sweep removes them. */
    synchronized int size() {
        return locks.size();
    }

    static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
