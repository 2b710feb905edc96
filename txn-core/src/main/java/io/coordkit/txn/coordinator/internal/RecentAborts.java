package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.AbortCause;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Remembers why this coordinator has aborted transactions: the causes of the last minute, at most 1,000 of them.
 * Callers usually ask for the cause right after the outcome, and then need not wait for the transaction log. The log
 * keeps an abort for an hour or longer, and a decision never changes. So the causes here are never outdated.
 * Thread-safe.
 */
final class RecentAborts {
    private static final int MAX = 1_000;
    private static final long KEPT_NANOS = Duration.ofMinutes(1).toNanos();

    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();
    /** The causes by the transaction's ID, the oldest first. */
    private final Map<String, Abort> aborts = new LinkedHashMap<>();

    private record Abort(AbortCause cause, long nanos) {}

    RecentAborts(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void add(String gid, AbortCause cause) {
        lock.lock();
        try {
            aborts.remove(gid);
            aborts.put(gid, new Abort(cause, nanoTime.getAsLong()));
            if (aborts.size() > MAX) {
                aborts.remove(aborts.keySet().iterator().next());
            }
        } finally {
            lock.unlock();
        }
    }

    Optional<AbortCause> find(String gid) {
        lock.lock();
        try {
            return Optional.ofNullable(aborts.get(gid))
                    .filter(abort -> nanoTime.getAsLong() - abort.nanos() < KEPT_NANOS)
                    .map(Abort::cause);
        } finally {
            lock.unlock();
        }
    }
}
