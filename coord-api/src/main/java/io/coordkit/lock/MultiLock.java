package io.coordkit.lock;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.internal.engine.JdkMultiLock;
import io.coordkit.lock.internal.engine.LeaseRestart;
import io.coordkit.lock.internal.engine.LockArguments;
import io.coordkit.lock.internal.engine.LockFutures;
import io.coordkit.lock.internal.engine.LocksInUse;
import io.coordkit.lock.internal.engine.MultiRequest;
import io.coordkit.lock.internal.engine.ReentryAdvice;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Several locks that are acquired together: all of them or none. They are always acquired in the order of their names.
 * So clients that need some of the same locks cannot cause a deadlock.
 *
 * <p>While a client waits for one of the locks, it already holds those that come first in this order. Other clients
 * must wait for them.
 *
 * <p>A {@link MultiHold} does not belong to a thread. So a thread that has one, and requests one of its locks again,
 * waits for itself; with {@link #asReentrantMultiLock()} it does not. Get an instance from {@link LockClient#multiLock}.
 * Immutable and thread-safe.
 */
public final class MultiLock {
    private final List<Mutex> mutexes;
    private final @Nullable Duration lease;

    MultiLock(LockClient client, Collection<String> names) {
        this(new TreeSet<>(names).stream().map(client::mutex).toList(), null);
        if (names.isEmpty()) {
            throw new IllegalArgumentException("names must not be empty");
        }
    }

    private MultiLock(List<Mutex> mutexes, @Nullable Duration lease) {
        this.mutexes = mutexes;
        this.lease = lease;
    }

    /** Returns the names in the order in which the locks are acquired, without duplicates. */
    public List<String> names() {
        return mutexes.stream().map(Mutex::name).toList();
    }

    /**
     * Returns a view of these locks that is held for a fixed time; see {@link Mutex#withLease(Duration)}. The time counts
     * from when the caller has all locks. For that, the client extends the earlier leases at the end, which takes one more
     * round trip. If a lease ends during the wait, or an extension fails, the client releases all locks, and starts again
     * while the wait lasts. A lock that the thread only re-enters keeps its own lease, or its watchdog.
     *
     * <p>There is no minimum time, because an attempt that gets only some of the locks would keep them.
     *
     * @param atMost 100 ms to 1 day
     * @throws IllegalArgumentException if the time is out of range
     */
    public MultiLock withLease(Duration atMost) {
        return new MultiLock(
                mutexes.stream().map(mutex -> mutex.withLease(atMost)).toList(), atMost);
    }

    /**
     * Acquires all locks if all are free now.
     *
     * @return the holds, or empty if one of the locks is busy; no lock is held then
     * @throws LockUnreachableException if the store did not answer; no lock is held then
     * @throws InterruptedException if interrupted; no lock is held then
     */
    public Optional<MultiHold> tryAcquire() throws InterruptedException {
        return acquireAll(Duration.ZERO);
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
        return acquireAll(LockArguments.checkWait(wait));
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
                        "these locks could not all be acquired within " + LogText.duration(wait)
                                + mutexes.stream()
                                        .map(ReentryAdvice::of)
                                        .filter(advice -> !advice.isEmpty())
                                        .findFirst()
                                        .orElse(""),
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
    public ReentrantMultiLock asReentrantMultiLock() {
        return new JdkMultiLock(mutexes.stream().map(Mutex::asReentrantLock).toList(), names(), lease);
    }

    /** Returns the same lock as {@link #asReentrantMultiLock()}, as a plain {@link Lock} of the JDK. */
    public Lock asReentrantLock() {
        return asReentrantMultiLock();
    }

    private Optional<MultiHold> acquireAll(Duration wait) throws InterruptedException {
        try {
            var request = new MultiRequest<>(names(), Map.of(), wait, new BlockingSteps(), this::combine);
            return Optional.of(LocksInUse.together(() -> LockFutures.await(request.send()), MultiHold::close));
        } catch (LockTimeoutException | LockLostException notAllInTime) {
            return Optional.empty();
        }
    }

    private MultiHold combine(List<Hold> holds) {
        Map<String, Hold> byName = new LinkedHashMap<>();
        for (int i = 0; i < holds.size(); i++) {
            byName.put(mutexes.get(i).name(), holds.get(i));
        }
        return new MultiHold(byName);
    }

    /** Waits on the caller's thread, which may be the only thread of the client's callback executor. */
    private final class BlockingSteps implements MultiRequest.Steps {
        private final Map<String, Mutex> byName =
                mutexes.stream().collect(Collectors.toMap(Mutex::name, mutex -> mutex));

        @Override
        public CompletableFuture<Hold> acquire(String name, Duration wait) {
            Mutex mutex = Objects.requireNonNull(byName.get(name));
            try {
                return (wait.isZero() ? mutex.tryAcquire() : mutex.tryAcquire(wait))
                        .map(CompletableFuture::completedFuture)
                        .orElseThrow(() -> new LockTimeoutException(name, "is busy", null));
            } catch (InterruptedException | LockException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public CompletableFuture<?> restartLeases(List<Hold> acquired, Duration left) {
            try {
                if (lease != null) {
                    LockFutures.await(LeaseRestart.send(acquired, lease, left));
                }
                return CompletableFuture.completedFuture(null);
            } catch (InterruptedException | LockException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }
}
