package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;
import io.coordkit.lock.Mutex;
import io.coordkit.time.Scheduler.Scheduled;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call that waits for a lock. When it leaves the {@link WaiterQueue}, it gets the hold or another answer.
 * Thread-safe.
 */
final class Waiter {
    private final long startedAt;
    private final boolean mayTakeFirstAnswer;
    private final CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
    private volatile @Nullable LockDriver driver;
    private volatile @Nullable Scheduled timer;
    private volatile boolean givenBack;
    private volatile boolean waits;

    private Waiter(long startedAt, boolean waits, boolean mayTakeFirstAnswer) {
        this.startedAt = startedAt;
        this.waits = waits;
        this.mayTakeFirstAnswer = mayTakeFirstAnswer;
    }

    static Waiter withWait(long startedAt) {
        return new Waiter(startedAt, true, false);
    }

    /** Returns a call whose wait may end before the store's first answer. It then continues without a wait. */
    static Waiter withShortWait(long startedAt) {
        return new Waiter(startedAt, true, true);
    }

    static Waiter withoutWait(long startedAt) {
        return new Waiter(startedAt, false, true);
    }

    /** The driver in whose queue this call waits. It changes if the call takes over the request of another one. */
    LockDriver driver() {
        return Objects.requireNonNull(driver);
    }

    void waitsAt(LockDriver lock) {
        driver = lock;
    }

    long startedAt() {
        return startedAt;
    }

    /**
     * Returns whether this call waits for a busy lock. If not, it is a {@link Mutex#tryAcquire()} call, which needs
     * only one answer from the store.
     */
    boolean waits() {
        return waits;
    }

    void stopWaiting() {
        waits = false;
    }

    boolean mayTakeFirstAnswer() {
        return mayTakeFirstAnswer;
    }

    /**
     * Completes with the hold, with an empty result if the lock is busy, or with an exception. User code that depends
     * on this future must run on the callback executor.
     */
    CompletableFuture<Optional<Hold>> result() {
        return result;
    }

    /** Sets the timer that ends the wait. It is cancelled when the call gets its answer. */
    void timer(Scheduled scheduled) {
        timer = scheduled;
        if (result.isDone()) {
            scheduled.cancel();
        }
    }

    void acquired(LockHold hold) {
        result.complete(Optional.of(hold));
        stopTimer();
    }

    void busy() {
        result.complete(Optional.empty());
        stopTimer();
    }

    void failed(RuntimeException failure) {
        result.completeExceptionally(failure);
        stopTimer();
    }

    /** Releases the lock if this waiter got it. The caller has not received the hold. */
    void giveBack() {
        givenBack = true;
        var _ = result.thenAccept(given -> given.map(LockHold.class::cast).ifPresent(LockHold::closeAtOnce));
    }

    boolean hasGivenBack() {
        return givenBack;
    }

    private void stopTimer() {
        Scheduled pending = timer;
        if (pending != null) {
            pending.cancel();
        }
    }
}
