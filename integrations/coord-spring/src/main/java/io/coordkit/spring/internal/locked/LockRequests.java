package io.coordkit.spring.internal.locked;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.internal.AsyncAttempt;
import io.coordkit.spring.Locked;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Requests the locks of {@link Locked} methods. A thread that holds a lock enters it again. Thread-safe. */
final class LockRequests {
    private final Supplier<LockClient> locks;
    private final ThreadHolds holds;
    private final Threads threads = Threads.ofOpener();

    LockRequests(Supplier<LockClient> locks, ThreadHolds holds) {
        this.locks = locks;
        this.holds = holds;
    }

    /** Waits for the lock. Returns empty if the method is skipped. */
    Optional<Hold> acquire(LockedCall call) {
        Optional<Hold> hold = holds.reenter(call.name()).or(() -> tryAcquire(call));
        if (hold.isEmpty()) {
            LockTimeoutException busy = busy(call);
            if (!call.isSkippedAfter(busy)) {
                throw busy;
            }
        }
        return hold;
    }

    /** A request for which no thread waits. Cancelling its future withdraws it. */
    record Request(CompletableFuture<Hold> hold, Executor executor) {
        static Request reentered(Hold hold) {
            return new Request(CompletableFuture.completedFuture(hold), Runnable::run);
        }

        /** Runs the action on the thread on which the method is to start. */
        void whenAnswered(BiConsumer<Hold, Throwable> action) {
            var unused = hold.whenCompleteAsync(action, executor);
        }
    }

    /** Even after a quick answer, the method does not start on the caller's thread, which may have a transaction. */
    Request acquireAsync(LockedCall call) {
        Thread caller = Thread.currentThread();
        return holds.reenter(call.name()).map(Request::reentered).orElseGet(() -> {
            CompletableFuture<Hold> hold = send(call);
            return new Request(hold, task -> {
                if (Thread.currentThread().equals(caller) && !hold.isCancelled()) {
                    threads.start("coordkit-locked-method", task);
                } else {
                    task.run();
                }
            });
        });
    }

    /** Does what {@link Mutex#acquireAsync} does, also if the method does not wait. */
    private CompletableFuture<Hold> send(LockedCall call) {
        Mutex mutex = mutex(call);
        if (!call.method().longestWait().isZero()) {
            return mutex.acquireAsync(call.method().longestWait());
        }
        return mutex instanceof AsyncAttempt attempt ? attempt.acquireIfFree() : tryOnOwnThread(call);
    }

    /** For an application's own implementation of {@link Mutex}. */
    private CompletableFuture<Hold> tryOnOwnThread(LockedCall call) {
        CompletableFuture<Hold> request = new CompletableFuture<>();
        threads.start("coordkit-lock-attempt", () -> {
            try {
                Hold hold = tryAcquire(call).orElseThrow(() -> busy(call));
                if (!request.complete(hold)) {
                    hold.close();
                }
            } catch (RuntimeException e) {
                request.completeExceptionally(e);
            }
        });
        return request;
    }

    private Optional<Hold> tryAcquire(LockedCall call) {
        Duration wait = call.method().longestWait();
        try {
            return wait.isZero() ? mutex(call).tryAcquire() : mutex(call).tryAcquire(wait);
        } catch (InterruptedException e) { // most locked methods do not declare it, and Spring would hide it
            Thread.currentThread().interrupt();
            throw new LockTimeoutException(call.name(), "interrupted while waiting", e);
        }
    }

    private Mutex mutex(LockedCall call) {
        return call.method().limited(locks.get().mutex(call.name()));
    }

    private static LockTimeoutException busy(LockedCall call) {
        return new LockTimeoutException(
                call.name(), "stayed busy for " + call.method().longestWait(), null);
    }
}
