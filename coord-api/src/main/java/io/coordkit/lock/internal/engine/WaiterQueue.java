package io.coordkit.lock.internal.engine;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.observe.CoordEvent.LockNotAcquired;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls that wait for one lock in one client, in the order of their arrival. This class also answers the calls that
 * do not get the lock. The {@link LockDriver} synchronizes all access.
 */
final class WaiterQueue {
    private final String lockName;
    private final LockTiming timing;
    private final EffectQueue effects;
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private int withoutWait;

    WaiterQueue(String lockName, LockTiming timing, EffectQueue effects) {
        this.lockName = lockName;
        this.timing = timing;
        this.effects = effects;
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    /**
     * Returns whether the queue contains only {@link Mutex#tryAcquire()} calls, which need only one answer from the
     * store.
     */
    boolean isWithoutWait() {
        return waiters.size() == withoutWait;
    }

    void add(Waiter waiter) {
        waiters.add(waiter);
        withoutWait += waiter.waits() ? 0 : 1;
    }

    /** Returns whether the first waiter already waited when this request was last sent. The queue must not be empty. */
    boolean hasWaitedFor(LockRequest request) {
        return request.wasSentSince(waiters.getFirst().startedAt());
    }

    /** Removes and returns the first waiter. The queue must not be empty. */
    Waiter removeFirst() {
        Waiter first = waiters.removeFirst();
        withoutWait -= first.waits() ? 0 : 1;
        return first;
    }

    /** Removes a waiter. Returns false if it has already left the queue. */
    boolean remove(Waiter waiter) {
        boolean removed = waiters.remove(waiter);
        withoutWait -= removed && !waiter.waits() ? 1 : 0;
        return removed;
    }

    /** Turns a waiter into a call that needs only one answer from the store, unless it has left the queue. */
    void stopWaiting(Waiter waiter) {
        if (waiters.contains(waiter)) {
            waiter.stopWaiting();
            withoutWait++;
        }
    }

    /** Tells a removed waiter that it does not get the lock. */
    void refuse(Waiter waiter, String reason) {
        effects.add(to -> waiter.busy());
        observe(waiter, reason);
    }

    /** Tells a removed waiter that the store did not answer. */
    void fail(Waiter waiter, String detail, @Nullable Throwable cause) {
        effects.add(to -> waiter.failed(new LockUnreachableException(lockName, detail, cause)));
        observe(waiter, "unreachable");
    }

    private void observe(Waiter waiter, String reason) {
        effects.add(to -> to.observe(new LockNotAcquired(lockName, reason, timing.since(waiter.startedAt()))));
    }

    /** Removes all {@link Mutex#tryAcquire()} calls, and tells them that the lock is busy. */
    void refuseThoseWithoutWait() {
        removeThoseWithoutWait(waiter -> refuse(waiter, "busy"));
    }

    /**
     * Handles a failed call to the store. All {@link Mutex#tryAcquire()} calls are removed and get the error. If a
     * retried call would fail again, because the settings are wrong, all other waiters are removed too.
     */
    void callFailed(String detail, @Nullable Throwable error) {
        if (error instanceof ConfigurationException) {
            removeAll(waiter -> fail(waiter, detail, error));
        } else {
            removeThoseWithoutWait(waiter -> fail(waiter, detail, error));
        }
    }

    /** Removes all waiters, and tells them that the client is closed. */
    void close() {
        removeAll(this::refuseClosed);
    }

    /** Tells a waiter that the client is closed. */
    void refuseClosed(Waiter waiter) {
        effects.add(to -> waiter.failed(new IllegalStateException(
                "Lock client was closed while waiting for '" + LogText.excerpt(lockName) + "'")));
        observe(waiter, "closed");
    }

    private void removeThoseWithoutWait(Consumer<Waiter> answer) {
        if (withoutWait > 0) {
            waiters.stream().filter(waiter -> !waiter.waits()).forEach(answer);
            waiters.removeIf(waiter -> !waiter.waits());
            withoutWait = 0;
        }
    }

    private void removeAll(Consumer<Waiter> answer) {
        waiters.forEach(answer);
        waiters.clear();
        withoutWait = 0;
    }
}
