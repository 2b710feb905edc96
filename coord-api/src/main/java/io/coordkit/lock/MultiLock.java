package io.coordkit.lock;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.internal.engine.CombinedWait;
import io.coordkit.lock.internal.engine.JdkMultiLock;
import io.coordkit.lock.internal.engine.LockArguments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;

/**
 * Several locks that are acquired together: all of them or none. They are always acquired in the order of their names.
 * So clients that need some of the same locks cannot cause a deadlock.
 *
 * <p>While a client waits for one of the locks, it already holds those that come first in this order. Other clients
 * must wait for them.
 *
 * <p>A {@link MultiHold} does not belong to a thread. So a thread that has one, and requests one of its locks again,
 * waits for itself; with {@link #asReentrantLock()} it does not. Get an instance from {@link LockClient#multiLock}.
 * Immutable and thread-safe.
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
                        String.join(", ", names()),
                        "these locks could not all be acquired within " + LogText.duration(wait),
                        null));
    }

    /**
     * Returns these locks as one {@link Lock} that belongs to a thread. Locking it enters the
     * {@linkplain Mutex#asReentrantLock() reentrant lock} of each name once, and unlocking it leaves each once. So the
     * thread can re-enter any of them, alone or through another multi-lock, and gets a name's fencing token from
     * {@code mutex(name).asReentrantLock().hold()}. The rules of {@link FencedLock} apply to each name.
     *
     * <ul>
     *   <li>If a call that locks fails or returns false, the thread holds exactly what it held before.
     *   <li>If one lock was lost, the last {@code unlock} releases the others, and throws a {@link LockLostException}.
     *   <li>If the thread lacks one of the locks, {@code unlock} leaves none of them, and throws an
     *       {@link IllegalMonitorStateException}.
     *   <li>The order of the names prevents deadlocks only within one call. A thread that holds {@code b} and then
     *       locks {@code a} and {@code b} can deadlock with another thread that locks both. Take the multi-lock first.
     * </ul>
     */
    public Lock asReentrantLock() {
        return new JdkMultiLock(mutexes.stream().map(Mutex::asReentrantLock).toList());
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
