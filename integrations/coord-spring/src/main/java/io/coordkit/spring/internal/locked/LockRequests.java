package io.coordkit.spring.internal.locked;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.internal.AsyncAttempt;
import io.coordkit.lock.internal.engine.HoldMarks;
import io.coordkit.lock.internal.engine.LeaseRestart;
import io.coordkit.lock.internal.engine.LockFutures;
import io.coordkit.lock.internal.engine.MultiRequest;
import io.coordkit.spring.Locked;
import io.coordkit.spring.internal.locked.LockKey.Enclosing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests the locks of {@link Locked} methods. A thread that holds a lock enters it again. Thread-safe. */
final class LockRequests {
    private static final Logger log = LoggerFactory.getLogger(Locked.class);

    private final Supplier<LockClient> locks;
    private final ThreadHolds holds;
    private final Threads threads = Threads.ofOpener();

    LockRequests(Supplier<LockClient> locks, ThreadHolds holds) {
        this.locks = locks;
        this.holds = holds;
    }

    /** Waits for the call's locks. Returns empty if the method is skipped. */
    Optional<Hold> acquire(LockedCall call) {
        try {
            return Optional.of(await(call));
        } catch (InterruptedException e) { // most locked methods do not declare it, and Spring would hide it
            Thread.currentThread().interrupt();
            throw new LockTimeoutException(call.name(), "interrupted while waiting", e);
        } catch (LockTimeoutException busy) {
            if (call.isSkippedAfter(busy)) {
                return Optional.empty();
            }
            throw busy;
        }
    }

    private Hold await(LockedCall call) throws InterruptedException {
        ScheduledJob.Run run = call.scheduled();
        return run == null ? awaitOwn(call) : run.acquire(call.method(), locks.get(), () -> awaitOwn(call));
    }

    private Hold awaitOwn(LockedCall call) throws InterruptedException {
        Map<String, Hold> reentered = reenter(call, holds::find);
        if (call.locksEach()) {
            addKept(call, reentered);
            return await(send(call, reentered));
        }
        LockKey key = call.keys().get(0);
        Hold outer = reentered.get(key.name());
        return outer != null ? outer : acquire(call.method(), key, call.method().longestWait());
    }

    /** The requests for the elements run on other threads, which would wait for the end of this thread's transaction. */
    private void addKept(LockedCall call, Map<String, Hold> reentered) throws InterruptedException {
        try {
            for (LockKey key : call.keys()) {
                if (!reentered.containsKey(key.name())) {
                    HoldMarks.reenterKept(mutex(call.method(), key)).ifPresent(hold -> reentered.put(key.name(), hold));
                }
            }
        } catch (RuntimeException | InterruptedException e) {
            reentered.values().forEach(Hold::close);
            throw e;
        }
    }

    private Hold acquire(LockedMethod method, LockKey key, Duration wait) throws InterruptedException {
        Mutex mutex = mutex(method, key);
        return (wait.isZero() ? mutex.tryAcquire() : mutex.tryAcquire(wait)).orElseThrow(() -> method.busy(key.name()));
    }

    private static Hold await(CompletableFuture<Hold> request) throws InterruptedException {
        try {
            return LockFutures.await(request);
        } catch (InterruptedException e) {
            request.cancel(false);
            var _ = request.thenAccept(Hold::close);
            throw e;
        }
    }

    /** Returns new holds of those locks of the call that an enclosing method has. */
    private static Map<String, Hold> reenter(LockedCall call, Enclosing enclosing) {
        Map<String, Hold> reentered = new HashMap<>();
        try {
            for (LockKey key : call.keys()) {
                Hold outer = key.coveredBy(enclosing);
                if (outer != null) {
                    reentered.put(key.name(), outer.reenter());
                }
            }
        } catch (RuntimeException e) {
            reentered.values().forEach(Hold::close);
            throw e;
        }
        return reentered;
    }

    /** A request for which no thread waits. Cancelling its future withdraws it. */
    record Request(CompletableFuture<Hold> hold, Executor executor) {

        /** Runs the action on the thread on which the method is to start. */
        void whenAnswered(BiConsumer<Hold, Throwable> action) {
            var _ = hold.whenCompleteAsync(action, executor);
        }
    }

    /**
     * Only a method that re-enters all its locks starts on the caller's thread. Others do not, even after a quick
     * answer, because that thread may have a transaction.
     */
    Request acquireAsync(LockedCall call, Enclosing enclosing) {
        Map<String, Hold> reentered = reenter(call, enclosing);
        boolean nested = !reentered.isEmpty() && reentered.size() == call.keys().size();
        CompletableFuture<Hold> hold = call.scheduled() != null && reentered.isEmpty()
                ? onOwnThread(call.name(), () -> await(call))
                : send(call, reentered);
        Thread caller = Thread.currentThread();
        return new Request(hold, task -> {
            if (!nested && Thread.currentThread().equals(caller) && !hold.isCancelled()) {
                threads.start("coordkit-locked-method", task);
            } else {
                task.run();
            }
        });
    }

    private CompletableFuture<Hold> send(LockedCall call, Map<String, Hold> reentered) {
        LockedMethod method = call.method();
        if (call.locksEach()) {
            List<String> names = call.keys().stream().map(LockKey::name).toList();
            return new MultiRequest<Hold>(names, reentered, method.longestWait(), new Each(method), HoldGroup::new)
                    .send();
        }
        LockKey key = call.keys().get(0);
        Hold outer = reentered.get(key.name());
        return outer != null ? CompletableFuture.completedFuture(outer) : send(method, key, method.longestWait());
    }

    /** The steps of a call that locks each element of a collection. No thread waits for them. */
    private final class Each implements MultiRequest.Steps {
        private final LockedMethod method;

        Each(LockedMethod method) {
            this.method = method;
        }

        @Override
        public CompletableFuture<Hold> acquire(String name, Duration wait) {
            return send(method, new LockKey(name, method.mode()), wait);
        }

        /** The method may well end within the old leases, so a failure does not stop it. A lost lock does. */
        @Override
        public CompletableFuture<?> restartLeases(List<Hold> acquired, Duration left) {
            Duration lease = method.atMost();
            return lease == null
                    ? CompletableFuture.completedFuture(null)
                    : LeaseRestart.sendAsync(acquired, lease).handle((done, failure) -> {
                        if (failure != null && acquired.stream().allMatch(Hold::isHeld)) {
                            log.warn(
                                    "{}: the method may get less than its atMost, because the leases could not be"
                                            + " restarted after the wait for its locks. Check the lock store. {}",
                                    method,
                                    LogText.brief(failure));
                        }
                        return true;
                    });
        }
    }

    /** Does what {@link Mutex#acquireAsync} does, also without a wait. */
    private CompletableFuture<Hold> send(LockedMethod method, LockKey key, Duration wait) {
        Mutex mutex = mutex(method, key);
        if (!wait.isZero()) {
            return mutex.acquireAsync(wait);
        }
        return mutex instanceof AsyncAttempt attempt // an application's own implementation is not
                ? attempt.acquireIfFree()
                : onOwnThread(key.name(), () -> acquire(method, key, Duration.ZERO));
    }

    private CompletableFuture<Hold> onOwnThread(String name, ScheduledJob.Attempt attempt) {
        CompletableFuture<Hold> request = new CompletableFuture<>();
        threads.start("coordkit-lock-attempt", () -> {
            try {
                Hold hold = attempt.acquire();
                if (!request.complete(hold)) {
                    hold.close();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                request.completeExceptionally(new LockTimeoutException(name, "interrupted while waiting", e));
            } catch (RuntimeException e) {
                request.completeExceptionally(e);
            }
        });
        return request;
    }

    private Mutex mutex(LockedMethod method, LockKey key) {
        return method.limited(key.in(locks.get()));
    }
}
