package io.coordkit.spring.internal.locked;

import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.internal.AwaitedRelease;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The lock of work that continues after its method has returned. Thread-safe. */
final class AsyncHold implements AutoCloseable {
    private final LockedCall call;
    private final Hold given;
    /** Keeps the lock if the method closes its hold. */
    private final Hold kept;

    /** Takes over the hold, also if it throws a {@link LockLostException}. */
    AsyncHold(LockedCall call, Hold given) {
        this.call = call;
        this.given = given;
        try {
            this.kept = given.reenter();
        } catch (LockLostException e) {
            given.close();
            throw e;
        }
    }

    /** Calls the method on the current thread, and returns its result. */
    @Nullable
    Object begin(ThreadHolds holds) throws Exception {
        return holds.run(call, given, () -> {});
    }

    Hold hold() {
        return kept;
    }

    /** Returns the loss of the lock if there is one, and otherwise the failure of the work. */
    @Nullable
    Throwable lossOr(@Nullable Throwable failure) {
        try {
            kept.check();
            return failure;
        } catch (LockLostException lost) {
            if (failure instanceof LockLostException known && call.needs(known.lockName())) {
                return known;
            }
            if (failure != null) {
                lost.addSuppressed(failure);
            }
            return call.explained(lost);
        } catch (IllegalStateException closed) { // the subscriber has cancelled
            return failure;
        }
    }

    /**
     * Closes the holds. The future completes when the store has freed the lock, or after a second. If possible, the
     * current thread waits for that, so that the caller's callbacks see the thread-local values of the work. While
     * the store stalls, it does not: one thread may complete many futures, and would wait a second for each.
     */
    CompletableFuture<Void> release() {
        given.close();
        if (!mayWait() || AwaitedRelease.isStoreStalled(kept)) {
            return AwaitedRelease.releaseAsync(kept);
        }
        AwaitedRelease.release(kept);
        return CompletableFuture.completedFuture(null);
    }

    /**
     * The release may need the connection of the thread's transaction, or the thread itself if it is the event loop of
     * the store's client. Libraries run their event loops on subclasses of {@link Thread}, unlike ordinary executors.
     */
    private static boolean mayWait() {
        return Thread.class.getModule().equals(Thread.currentThread().getClass().getModule())
                && ThreadTransaction.current().isEmpty();
    }

    @Override
    public void close() {
        given.close();
        kept.close();
    }
}
