package io.coordkit.spring.internal;

import io.coordkit.CoordException;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the lock store answers. Each check requests a lock of its own, {@value #LOCK}. The store counts as
 * unavailable if its answer has been missing for a third of the TTL, because the client must renew its locks that
 * often. The time before the first request without an answer does not count. Thread-safe.
 */
public final class StoreHealth {
    private static final String LOCK = "coordkit/health";
    private static final Duration MAX_CHECK = Duration.ofSeconds(1);

    private final LockClient locks;
    private final Duration limit;
    private final LongSupplier ticker;
    private final Threads threads = Threads.ofOpener();
    private @Nullable CompletableFuture<?> question;
    private @Nullable Long answeredAt;
    /** When the first request was sent that has no answer yet. Null after an answer. */
    private @Nullable Long silentSince;
    /** Why the last request has failed. Null after an answer. */
    private @Nullable String failure;

    /**
     * The result of a check.
     *
     * @param problem why the store is unavailable; empty if it is available
     */
    public record Result(String lastAnswer, Optional<String> problem) {
        public boolean isUp() {
            return problem.isEmpty();
        }
    }

    /** @param ttl the TTL of the locks */
    public StoreHealth(LockClient locks, Duration ttl, LongSupplier ticker) {
        this.locks = locks;
        this.limit = ttl.dividedBy(3);
        this.ticker = ticker;
    }

    /** Asks the store, and waits for at most a second. */
    public Result check() {
        CompletableFuture<?> asked = ask();
        try {
            asked.get(MAX_CHECK.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The time since the first request without an answer decides.
        }
        return result();
    }

    private synchronized Result result() {
        Long answered = answeredAt;
        if (answered == null) {
            return new Result("never", problem());
        }
        long now = ticker.getAsLong();
        Long silent = silentSince;
        boolean isUp = silent == null || now - silent < limit.toNanos();
        Duration sinceAnswer = Duration.ofNanos(now - answered);
        return new Result(sinceAnswer.toSeconds() + " s ago", isUp ? Optional.empty() : problem());
    }

    private Optional<String> problem() {
        return Optional.of("Locks: the store is unavailable. Restore it, or correct what it or Coordkit refuses"
                + (failure == null ? "" : ". Last error: " + failure));
    }

    /** Starts a request to the store, unless one is still running. */
    private synchronized CompletableFuture<?> ask() {
        if (question == null || question.isDone()) {
            if (silentSince == null) {
                silentSince = ticker.getAsLong();
            }
            question = CompletableFuture.runAsync(this::request, task -> threads.start("coordkit-health", task));
        }
        return question;
    }

    private void request() {
        try {
            locks.mutex(LOCK).tryAcquire().ifPresent(Hold::close);
            answered(); // also if another process has the lock
        } catch (CoordException e) {
            failed(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void failed(CoordException e) {
        failure = e.getMessage();
    }

    private synchronized void answered() {
        failure = null;
        answeredAt = ticker.getAsLong();
        silentSince = null;
        question = null;
    }
}
