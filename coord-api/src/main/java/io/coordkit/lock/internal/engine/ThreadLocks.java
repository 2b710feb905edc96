package io.coordkit.lock.internal.engine;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows which threads have entered which locks of one client. Thread-safe.
 *
 * <p>Some code never unlocks a lost lock, for example if it takes a lease for each customer and lets it end. Only the
 * latest of these entries are kept, so that they do not fill the memory.
 */
final class ThreadLocks {
    private static final int MAX_ABANDONED = 10_000;

    private final Map<Owner, ThreadEntries> entries = new ConcurrentHashMap<>();
    private final Set<Owner> abandoned = new LinkedHashSet<>();

    /** With and without a lease, and on both its sides, a lock is the same. */
    record Owner(LockId.Lock lock, Thread thread) {}

    @Nullable
    ThreadEntries get(Owner owner) {
        return entries.get(owner);
    }

    void put(Owner owner, ThreadEntries current) {
        entries.put(owner, current);
    }

    /** Removes entries that are all unlocked. The lost entries behind them take their place. */
    void remove(Owner owner, ThreadEntries unlocked) {
        ThreadEntries lost = unlocked.lostBefore();
        if (lost == null) {
            entries.remove(owner);
        } else {
            entries.put(owner, lost);
            mayForget(owner);
        }
    }

    /** Notes that the owner has lost its lock, and may never unlock it. */
    synchronized void mayForget(Owner owner) {
        abandoned.remove(owner); // moves it to the end
        abandoned.add(owner);
        if (abandoned.size() > MAX_ABANDONED) {
            Owner oldest = abandoned.iterator().next();
            abandoned.remove(oldest);
            entries.computeIfPresent(oldest, (key, current) -> current.mayBeAbandoned() ? null : current);
        }
    }
}
