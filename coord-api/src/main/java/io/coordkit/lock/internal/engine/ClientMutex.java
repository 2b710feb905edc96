package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.LockedBody;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.internal.AsyncAttempt;
import io.coordkit.time.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The standard {@link Mutex}. Each call puts a {@link Waiter} into the client's {@link LockDriver}, which keeps the
 * state of the lock.
 */
final class ClientMutex implements Mutex, AsyncAttempt {
    private final LockEngine client;
    private final LockId id;
    private final String name;

    ClientMutex(LockEngine client, LockId id) {
        this.client = client;
        this.id = id;
        this.name = id.name();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<Hold> tryAcquire() throws InterruptedException {
        return await(Waiter.withoutWait(client.timing.now()), lock -> {});
    }

    @Override
    public Optional<Hold> tryAcquire(Duration wait) throws InterruptedException {
        LockArguments.checkWait(wait);
        endIfInterrupted();
        Waiter waiter = Waiter.withWait(client.timing.now());
        return await(waiter, lock -> {
            Duration last = lastPart(wait);
            if (!isAnswered(waiter, wait.minus(last))) {
                lock.refresh(waiter);
                if (!isAnswered(waiter, last)) {
                    lock.timeOut(waiter);
                }
            }
        });
    }

    /** As {@link #tryAcquire(Duration)}, but the store has its full time to answer, even if the wait is shorter. */
    Optional<Hold> tryAcquireWithAnswer(Duration wait) throws InterruptedException {
        if (wait.compareTo(LockRequest.SILENCE) >= 0) {
            return tryAcquire(wait);
        }
        Waiter waiter = Waiter.withShortWait(client.timing.now());
        return await(waiter, lock -> {
            lock.refresh(waiter);
            if (!isAnswered(waiter, wait)) {
                lock.timeOutAfterAnswer(waiter);
                if (!isAnswered(waiter, LockRequest.SILENCE.minus(wait))) {
                    lock.timeOut(waiter);
                }
            }
        });
    }

    /** Ends the wait of a caller in time, on the caller's thread. */
    @FunctionalInterface
    private interface TimeLimit {
        void enforce(LockEntry lock) throws InterruptedException, ExecutionException;
    }

    private Optional<Hold> await(Waiter waiter, TimeLimit limit) throws InterruptedException {
        return LocksInUse.together(() -> request(waiter, limit), hold -> hold.ifPresent(Hold::close));
    }

    private Optional<Hold> request(Waiter waiter, TimeLimit limit) throws InterruptedException {
        Optional<Hold> kept = reenterKept();
        if (kept.isPresent()) {
            HoldMarks.usedByThisThread(kept.get());
            return kept;
        }
        LockEntry lock = client.enqueue(id, waiter);
        try {
            limit.enforce(lock);
            Optional<Hold> hold = waiter.result().get();
            hold.ifPresent(HoldMarks::receivedByThisThread);
            return hold;
        } catch (InterruptedException e) {
            LockDriver.update(waiter, state -> state.withdraw(waiter, "interrupted"));
            throw e;
        } catch (ExecutionException e) {
            throw rethrow(e);
        }
    }

    /**
     * Returns how long before the end of a wait the client repeats its request to the store: one second, or half of the
     * wait if that is shorter. The answer shows whether the lock is still busy or the store has stopped answering, so
     * that the caller gets the right result. A request from the last second is not repeated.
     */
    private static Duration lastPart(Duration wait) {
        Duration half = wait.dividedBy(2);
        return half.compareTo(LockState.RECENT) < 0 ? half : LockState.RECENT;
    }

    /**
     * Throws an exception if the thread was interrupted before the call. This happens even if the lock is free, so that
     * an interrupt has the same effect whether or not the lock is busy.
     */
    static void endIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("interrupted before the lock was requested");
        }
    }

    private static boolean isAnswered(Waiter waiter, Duration wait) throws InterruptedException, ExecutionException {
        try {
            waiter.result().get(wait.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    @Override
    public Hold acquire(Duration wait) throws InterruptedException {
        return tryAcquire(wait).orElseThrow(() -> busy(wait, ReentryAdvice.of(this)));
    }

    @Override
    public CompletableFuture<Hold> acquireAsync(Duration wait) {
        LockArguments.checkWait(wait);
        Waiter waiter = Waiter.withWait(client.timing.now());
        LockEntry lock = client.enqueue(id, waiter);
        startTimer(lock, waiter, wait);
        return promise(waiter, wait);
    }

    @Override
    public CompletableFuture<Hold> acquireIfFree() {
        Waiter waiter = Waiter.withoutWait(client.timing.now());
        var _ = client.enqueue(id, waiter);
        return promise(waiter, Duration.ZERO);
    }

    private CompletableFuture<Hold> promise(Waiter waiter, Duration wait) {
        CompletableFuture<Hold> promise = new PromisedHold(client.kept, id);
        var unusedEnd = promise.whenComplete((hold, failure) -> {
            if (failure != null) { // cancelled by the caller; after other failures, this does nothing
                LockDriver.update(waiter, state -> state.withdraw(waiter, "cancelled"));
            }
        });
        var unusedDelivery = waiter.result()
                .whenCompleteAsync(
                        (hold, failure) -> deliver(promise, waiter, hold, failure, wait), client.runtime.callbacks())
                .whenComplete((hold, failure) -> undelivered(promise, failure));
        return promise;
    }

    private void startTimer(LockEntry lock, Waiter waiter, Duration wait) {
        Scheduler scheduler = client.runtime.scheduler();
        Duration last = lastPart(wait);
        waiter.timer(scheduler.schedule(wait.minus(last), () -> {
            lock.refresh(waiter);
            waiter.timer(scheduler.schedule(last, () -> lock.timeOut(waiter)));
        }));
    }

    /**
     * Handles the case that the callback executor has refused to deliver the result. The caller's future then fails
     * with the executor's exception, and the lock is released.
     */
    private static void undelivered(CompletableFuture<Hold> promise, @Nullable Throwable failure) {
        if (failure != null) {
            promise.completeExceptionally(Causes.unwrap(failure));
        }
    }

    @Override
    public <T, E extends Exception> T call(Duration wait, LockedBody<T, E> body) throws InterruptedException, E {
        try (Hold hold = acquire(wait)) {
            return hold.call(body);
        }
    }

    @Override
    public Mutex withLease(Duration atLeast, Duration atMost) {
        FixedLease lease = new FixedLease(atLeast, atMost);
        if (id.isReadWrite()) {
            lease.requireNoMinimum(id.label());
        }
        return new ClientMutex(client, id.withLease(lease));
    }

    @Override
    public FencedLock asReentrantLock() {
        return new JdkLock(this, id, client.threadLocks);
    }

    /** See {@link KeptLocks#reenter}. */
    Optional<Hold> reenterKept() throws InterruptedException {
        return client.kept.reenter(id);
    }

    /** Returns the name of a lock that the current thread has unlocked, but keeps until its transaction ends. */
    Optional<String> keptByThisThread() {
        return client.kept.anyOfThisThread();
    }

    boolean isHeldByThisThread() {
        return client.isHeldByThisThread(id);
    }

    boolean hasWaiters() {
        return client.hasWaiters(id);
    }

    boolean isReadWrite() {
        return id.isReadWrite();
    }

    boolean isLockedInStore() {
        client.requireOpen();
        return LockInspection.isLocked(client.backend, id);
    }

    private void deliver(
            CompletableFuture<Hold> promise,
            Waiter waiter,
            Optional<Hold> hold,
            @Nullable Throwable failure,
            Duration wait) {
        if (failure != null) {
            promise.completeExceptionally(failure);
        } else if (hold.isEmpty()) {
            promise.completeExceptionally(busy(wait, ""));
        } else if (!promise.complete(hold.get())) {
            waiter.giveBack();
        }
    }

    private LockTimeoutException busy(Duration wait, String advice) {
        return new LockTimeoutException(name, "stayed busy for " + LogText.duration(wait) + advice, null);
    }

    /** Returns the same failure with the stack trace of the calling thread, so that the log shows which call failed. */
    private RuntimeException rethrow(ExecutionException e) {
        if (e.getCause() instanceof LockUnreachableException unreachable) {
            return new LockUnreachableException(name, client.detail.apply(unreachable), unreachable.getCause());
        }
        if (e.getCause() instanceof IllegalStateException closed) {
            return new IllegalStateException(closed.getMessage(), closed);
        }
        return new CompletionException(e.getCause());
    }
}
