package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockException;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Acquires several locks, or none. It requests one lock at a time in the order of the names, so that two callers cannot
 * deadlock, and then restarts their leases. A lock that is lost meanwhile is taken again if it is free, which cannot deadlock
 * either. Otherwise this class releases all, and starts again.
 *
 * <p>Each step starts the next one, so only one thread at a time works here. If the steps block, and return completed
 * futures, that is always the caller's thread.
 */
public final class MultiRequest<T> {
    private final List<String> names;
    private final Map<String, Hold> reentered;
    private final Duration longestWait;
    private final CombinedWait wait;
    private final Steps steps;
    private final Function<List<Hold>, T> combine;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    /** The holds of the first names. */
    private final List<Hold> holds = new ArrayList<>();

    private volatile @Nullable CompletableFuture<Hold> pending;
    private @Nullable CompletableFuture<?> leases;
    /** The position up to which this attempt has looked for lost locks; -1 until it has all locks. */
    private int retaken = -1;

    /** The calls to the store. */
    public interface Steps {
        /** Requests one lock. If it stays busy for the wait, which may be zero, fails with a {@link LockTimeoutException}. */
        CompletableFuture<Hold> acquire(String name, Duration wait);

        /** Runs a {@link LeaseRestart} if these holds have a lease. The caller's wait has {@code left} to go. */
        CompletableFuture<?> restartLeases(List<Hold> acquired, Duration left);
    }

    /**
     * @param names sorted; may be empty
     * @param reentered the locks that the caller already has, by name; this object takes these holds over
     * @param wait for all locks together; may be zero
     * @param combine makes the result from one hold for each name
     */
    public MultiRequest(
            List<String> names,
            Map<String, Hold> reentered,
            Duration wait,
            Steps steps,
            Function<List<Hold>, T> combine) {
        this.names = names;
        this.reentered = reentered;
        this.longestWait = wait;
        this.wait = new CombinedWait(wait);
        this.steps = steps;
        this.combine = combine;
    }

    /** Cancelling the future withdraws the request, and releases what it has got. */
    public CompletableFuture<T> send() {
        var _ = result.whenComplete((all, failure) -> withdrawIfCancelled());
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
            for (CompletableFuture<?> step = nextStep(); step != null; step = nextStep()) {
                if (!step.isDone()) {
                    var _ = step.whenComplete((answer, failure) -> advance());
                    return;
                }
            }
            reentered.values().forEach(Hold::close);
            holds.forEach(hold -> HoldMarks.guardsWork(hold, true));
            if (!result.complete(combine.apply(holds))) {
                closeHolds();
            }
        } catch (RuntimeException | Error e) {
            Throwable failure = explained(Causes.unwrap(e));
            reentered.values().forEach(Hold::close);
            closeHolds();
            result.completeExceptionally(failure);
        }
    }

    /** Takes the result of the last step, and starts the next one. Returns null if the caller can have the locks. */
    private @Nullable CompletableFuture<?> nextStep() {
        takeAnswer();
        if (holds.size() < names.size()) {
            return request(nextName());
        }
        while (leases == null && ++retaken < names.size()) {
            if (!holds.get(retaken).isHeld() && !reentered.containsKey(names.get(retaken))) {
                return await(steps.acquire(names.get(retaken), Duration.ZERO));
            }
        }
        boolean allHeld = holds.stream().allMatch(Hold::isHeld);
        if (allHeld && leases == null) {
            leases = steps.restartLeases(acquired(), wait.left());
            return leases;
        }
        if (allHeld && leases != null && areRestarted(leases)) {
            return null;
        }
        if (wait.isOver()) {
            holds.forEach(Hold::check);
        }
        closeHolds();
        leases = null;
        retaken = -1;
        return request(nextName());
    }

    private void takeAnswer() {
        CompletableFuture<Hold> answered = pending;
        pending = null;
        if (answered != null && retaken >= 0) {
            replaceLost(answered);
        } else if (answered != null) {
            boolean fromStore = !reentered.containsKey(nextName());
            holds.add(answered.join());
            if (fromStore) {
                HoldMarks.guardsWork(answered.join(), false);
                wait.answered();
            }
        }
    }

    private void replaceLost(CompletableFuture<Hold> answered) {
        try {
            holds.set(retaken, answered.join()).close();
            HoldMarks.guardsWork(answered.join(), false);
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof LockException)) {
                throw e;
            }
            retaken = names.size(); // the lost hold stays, and ends this attempt
        }
    }

    private CompletableFuture<Hold> request(String name) {
        Hold outer = reentered.get(name);
        return await(
                outer != null
                        ? CompletableFuture.completedFuture(outer.reenter())
                        : steps.acquire(name, wait.isOver() ? Duration.ZERO : wait.left()));
    }

    private CompletableFuture<Hold> await(CompletableFuture<Hold> request) {
        pending = request;
        withdrawIfCancelled();
        return request;
    }

    private List<Hold> acquired() {
        List<Hold> acquired = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            if (!reentered.containsKey(names.get(i))) {
                acquired.add(holds.get(i));
            }
        }
        return acquired;
    }

    /** Throws the failure of the restart, unless there is time for another attempt. */
    private boolean areRestarted(CompletableFuture<?> restart) {
        try {
            restart.join();
            return true;
        } catch (CompletionException e) {
            boolean passing =
                    e.getCause() instanceof LockUnreachableException || e.getCause() instanceof LockLostException;
            if (passing && !wait.isOver()) {
                return false;
            }
            throw e;
        }
    }

    private String nextName() {
        return names.get(holds.size());
    }

    /** A request at the very end of the wait has no time for an answer. That is no outage of the store. */
    private Throwable explained(Throwable failure) {
        boolean busy = failure instanceof LockTimeoutException
                || (failure instanceof LockUnreachableException unanswered
                        && !longestWait.isZero()
                        && wait.endedBusy(unanswered));
        return busy && holds.size() < names.size()
                ? new LockTimeoutException(nextName(), "stayed busy for " + LogText.duration(longestWait), null)
                : failure;
    }

    private void closeHolds() {
        while (!holds.isEmpty()) {
            holds.remove(holds.size() - 1).close();
        }
    }
}
