package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockClient;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which threads have entered which locks of one client. Thread-safe.
 *
 * <p>Some code never unlocks a lost lock, for example if it takes a lease for each customer and lets it end. Only the
 * latest of these entries are kept, so that they do not fill the memory.
 */
final class ThreadLocks {
    private static final Logger log = LoggerFactory.getLogger(LockClient.class);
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

    /**
     * Drops the entries that nobody can unlock any more, and warns of each lock that is still renewed. Such a lock stays
     * held, because {@code main} may lock and return on purpose.
     */
    void forgetEndedThreads() {
        List<Owner> ended = entries.keySet().stream()
                .filter(owner -> !owner.thread().isAlive())
                .toList();
        for (Owner owner : ended) {
            ThreadEntries left = entries.remove(owner); // null if the thread has unlocked just before its end
            if (left != null && left.isHeldWithoutLease()) {
                log.warn(
                        "Lock '{}' is still held by {}, which has ended without unlocking it. The watchdog renews the"
                                + " lock until the lock client is closed, or the lock is released by force. Unless that"
                                + " is intended, call unlock() in a finally block",
                        LockArguments.printable(owner.lock().name()),
                        LogText.escape(owner.thread().toString()));
            }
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
