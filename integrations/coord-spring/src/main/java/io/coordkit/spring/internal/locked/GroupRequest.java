package io.coordkit.spring.internal.locked;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.internal.engine.CombinedWait;
import io.coordkit.spring.Locked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Acquires all locks of a call with {@link Locked#each}, or none, without a thread that waits. As
 * {@link io.coordkit.lock.MultiLock} does, it requests one lock at a time in the order of the names, so that two calls
 * cannot deadlock. Each step starts the next one, so only one thread at a time works here.
 */
final class GroupRequest {
    private final LockedCall call;
    private final Map<LockKey, Hold> reentered;
    private final BiFunction<LockKey, Duration, CompletableFuture<Hold>> store;
    private final CombinedWait wait;
    private final CompletableFuture<Hold> result = new CompletableFuture<>();
    /** The holds of the first keys of the call. */
    private final List<Hold> holds = new ArrayList<>();

    private volatile @Nullable CompletableFuture<Hold> pending;

    /**
     * @param reentered the locks that the caller already has; this object takes these holds over
     * @param store requests one lock, and waits up to the given time for it, which may be zero
     */
    GroupRequest(
            LockedCall call,
            Map<LockKey, Hold> reentered,
            BiFunction<LockKey, Duration, CompletableFuture<Hold>> store) {
        this.call = call;
        this.reentered = reentered;
        this.store = store;
        this.wait = new CombinedWait(call.method().longestWait());
    }

    /** Returns a {@link HoldGroup}. Cancelling the future withdraws the request, and releases what it has got. */
    CompletableFuture<Hold> send() {
        var unused = result.whenComplete((group, failure) -> withdrawIfCancelled());
        advance();
        return result;
    }

    private void withdrawIfCancelled() {
        CompletableFuture<Hold> request = pending;
        if (request != null && result.isCancelled()) {
            request.cancel(false);
        }
    }

    private void advance() {
        try {
            while (!isComplete()) {
                LockKey key = nextKey();
                Hold outer = reentered.get(key);
                CompletableFuture<Hold> request = outer != null
                        ? CompletableFuture.completedFuture(outer.reenter())
                        : store.apply(key, wait.isOver() ? Duration.ZERO : wait.left());
                pending = request;
                withdrawIfCancelled();
                if (!request.isDone()) {
                    var unused = request.whenComplete((hold, failure) -> advance());
                    return;
                }
            }
            reentered.values().forEach(Hold::close);
            if (!result.complete(new HoldGroup(holds))) {
                closeHolds();
            }
        } catch (RuntimeException | Error e) {
            Throwable failure = explained(e instanceof CompletionException && e.getCause() != null ? e.getCause() : e);
            reentered.values().forEach(Hold::close);
            closeHolds();
            result.completeExceptionally(failure);
        }
    }

    /** Takes the answer to the last request. Starts again if one lock was lost during the wait for another. */
    private boolean isComplete() {
        CompletableFuture<Hold> answered = pending;
        pending = null;
        if (answered != null) {
            boolean fromStore = !reentered.containsKey(nextKey());
            holds.add(answered.join());
            if (fromStore) {
                wait.answered();
            }
        }
        if (holds.size() < call.keys().size()) {
            return false;
        }
        if (holds.stream().allMatch(Hold::isHeld)) {
            return true;
        }
        if (wait.isOver()) {
            holds.forEach(Hold::check);
        }
        closeHolds();
        return false;
    }

    private LockKey nextKey() {
        return call.keys().get(holds.size());
    }

    /** A request at the very end of the wait has no time for an answer. That is no outage of the store. */
    private Throwable explained(Throwable failure) {
        boolean busy = failure instanceof LockTimeoutException
                || (failure instanceof LockUnreachableException unanswered
                        && !call.method().longestWait().isZero()
                        && wait.endedBusy(unanswered));
        return busy ? call.method().busy(nextKey().name()) : failure;
    }

    private void closeHolds() {
        while (!holds.isEmpty()) {
            holds.remove(holds.size() - 1).close();
        }
    }
}
