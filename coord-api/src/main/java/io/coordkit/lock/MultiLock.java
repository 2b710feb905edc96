package io.coordkit.lock;

import io.coordkit.lock.internal.engine.CombinedWait;
import io.coordkit.lock.internal.engine.LockArguments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Several locks that are acquired together: all of them or none. They are always acquired in the order of their names.
 * So clients that need some of the same locks cannot cause a deadlock.
 *
 * <p>While a client waits for one of the locks, it already holds those that come first in this order. Other clients
 * must wait for them. Get an instance from {@link LockClient#multiLock}. Immutable and thread-safe.
 */
public final class MultiLock {
    private final List<Mutex> mutexes;

    MultiLock(LockClient client, Collection<String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("names must not be empty");
        }
        mutexes = new TreeSet<>(names).stream().map(client::mutex).toList();
    }

    /** Returns the names in the order in which the locks are acquired, without duplicates. */
    public List<String> names() {
        return mutexes.stream().map(Mutex::name).toList();
    }

    /**
     * Acquires all locks if all are free now.
     *
     * @return the holds, or empty if one of the locks is busy; no lock is held then
     * @throws LockUnreachableException if the store did not answer; no lock is held then
     * @throws InterruptedException if interrupted; no lock is held then
     */
    public Optional<MultiHold> tryAcquire() throws InterruptedException {
        return acquireAll(Mutex::tryAcquire);
    }

    /**
     * Acquires all locks, and waits up to {@code wait} in total.
     *
     * @param wait longer than zero, at most 366 days
     * @return the holds, or empty if the wait ended before all locks were acquired; no lock is held then
     * @throws LockUnreachableException if the store was not answering at the end of the wait; no lock is held then
     * @throws InterruptedException if interrupted; no lock is held then
     */
    public Optional<MultiHold> tryAcquire(Duration wait) throws InterruptedException {
        LockArguments.checkWait(wait);
        CombinedWait current = new CombinedWait(wait);
        try {
            Optional<MultiHold> all;
            do { // repeated if one lock was lost during the wait for another
                all = acquireAll(mutex -> {
                    Optional<Hold> hold = current.isOver() ? mutex.tryAcquire() : mutex.tryAcquire(current.left());
                    current.answered();
                    return hold;
                });
            } while (all.isEmpty() && !current.isOver());
            return all;
        } catch (LockUnreachableException failure) {
            if (current.endedBusy(failure)) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /**
     * Acquires all locks, and waits up to {@code wait} in total.
     *
     * @throws LockTimeoutException if the wait ended before all locks were acquired; no lock is held then
     * @throws LockUnreachableException if the store was not answering at the end of the wait; no lock is held then
     * @throws InterruptedException if interrupted; no lock is held then
     */
    public MultiHold acquire(Duration wait) throws InterruptedException {
        return tryAcquire(wait)
                .orElseThrow(() -> new LockTimeoutException(
                        String.join(", ", names()), "these locks could not all be acquired within " + wait, null));
    }

    /** Acquires one of the locks. */
    private interface Step {
        Optional<Hold> take(Mutex mutex) throws InterruptedException;
    }

    private Optional<MultiHold> acquireAll(Step step) throws InterruptedException {
        Map<String, Hold> holds = new LinkedHashMap<>();
        MultiHold all = null;
        try {
            for (Mutex mutex : mutexes) {
                Optional<Hold> hold = step.take(mutex);
                if (hold.isEmpty()) {
                    return Optional.empty();
                }
                holds.put(mutex.name(), hold.get());
            }
            MultiHold taken = new MultiHold(holds);
            if (taken.isHeld()) {
                all = taken;
            }
            return Optional.ofNullable(all);
        } finally {
            if (all == null) {
                closeLastFirst(holds.values());
            }
        }
    }

    static void closeLastFirst(Collection<Hold> holds) {
        List<Hold> reversed = new ArrayList<>(holds);
        for (int i = reversed.size() - 1; i >= 0; i--) {
            reversed.get(i).close();
        }
    }
}
