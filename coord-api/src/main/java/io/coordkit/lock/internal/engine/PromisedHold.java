package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future of an asynchronous request. If the requesting thread waits for it, the thread's transaction treats the lock
 * as one from a blocking call. Any other receiver is outside of that transaction. Thread-safe.
 */
final class PromisedHold extends CompletableFuture<Hold> {
    private final Thread requester = Thread.currentThread();
    private final KeptLocks kept;
    private final LockId id;

    PromisedHold(KeptLocks kept, LockId id) {
        this.kept = kept;
        this.id = id;
        kept.makeRoomFor(id);
    }

    @Override
    public Hold get() throws InterruptedException, ExecutionException {
        beforeWait();
        return received(super.get());
    }

    @Override
    public Hold get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        beforeWait();
        return received(super.get(timeout, unit));
    }

    @Override
    public Hold join() {
        beforeWait();
        return received(super.join());
    }

    private void beforeWait() {
        if (!isDone() && requester.equals(Thread.currentThread())) {
            try {
                Interrupts.deferred(() -> kept.reenter(id))
                        .filter(hold -> !complete(hold))
                        .ifPresent(Hold::close);
            } catch (RuntimeException e) {
                completeExceptionally(e);
            }
        }
    }

    private Hold received(Hold hold) {
        if (hold instanceof LockHold own && requester.equals(Thread.currentThread())) {
            return LocksInUse.together(own::guardThisThread, Hold::close);
        }
        return hold;
    }
}
