package io.coordkit.spring.internal.locked;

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
            if (failure instanceof LockLostException known && known.lockName().equals(call.name())) {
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

    /** Closes the holds. The future completes when the store has freed the lock, or after a second. */
    CompletableFuture<Void> release() {
        given.close();
        return AwaitedRelease.releaseAsync(kept);
    }

    @Override
    public void close() {
        given.close();
        kept.close();
    }
}
