package io.coordkit.lock.internal.engine;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.LockUnreachableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A fence has found a token that is newer than its caller's. Usually the caller has lost its lock. But if the lock
 * store confirms the hold afterwards, no newer holder of that lock exists, and the fence would reject every holder.
 *
 * @param fence names the fence at the beginning of a message
 * @param era the era of the caller
 */
public record FenceRejection(String fence, int era, Hold hold, long storedEra, long storedToken) {
    /** Is short, because the caller may have locked a row that the newer holder needs. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Returns the rejection by {@code newer}, which is the stored {@link io.coordkit.lock.internal.FenceMark}. */
    public static FenceRejection byMark(String fence, int era, Hold hold, String newer) {
        String[] parts = newer.split(":", 2);
        return new FenceRejection(fence, era, hold, Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    /**
     * Returns if the hold is stale, or if its store cannot be asked for its holders.
     *
     * @throws ConfigurationException if the store confirms the hold
     * @throws LockUnreachableException if the hold seems valid, and the store does not answer
     */
    public void requireStale() {
        try {
            requireStaleAsync().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** As {@link #requireStale}, without a thread that waits for the store. */
    public CompletableFuture<Void> requireStaleAsync() {
        Hold inner = hold instanceof UnclosableHold shown ? shown.hold() : hold;
        if (!(inner instanceof LockHold own) || !own.isHeld()) {
            return CompletableFuture.completedFuture(null);
        }
        return SharedTimer.failAfter(TIMEOUT, own.holdersInStore())
                .handleAsync(
                        (holders, failure) -> {
                            if (!own.isHeld()) { // lost meanwhile, or handed over under the same grant
                                return null;
                            }
                            if (failure != null) {
                                throw unknown(Causes.unwrap(failure));
                            }
                            if (isAmong(holders)) {
                                throw wrongEra();
                            }
                            return null;
                        },
                        own.callbacks());
    }

    private boolean isAmong(List<LockStatus> holders) {
        return holders.stream().anyMatch(holder -> holder.grant() == hold.token() >> LockEngine.HAND_OVER_BITS);
    }

    private LockUnreachableException unknown(Throwable cause) {
        return new LockUnreachableException(
                hold.name(),
                "a fence has rejected token " + hold.token() + ", and the store did not say whether the lock is lost."
                        + " Write nothing, and retry with a new hold. " + LogText.brief(cause),
                cause);
    }

    private ConfigurationException wrongEra() {
        String remedy = storedEra > era
                ? "Another process uses a higher era. Give this one the same lock store, and the era " + storedEra
                : "If the lock store was replaced, restored or rebuilt, raise the era to " + (era + 1L)
                        + " in all processes. Otherwise, check that they all take the same lock for this data";
        return new ConfigurationException(fence + " has token " + storedToken + " of era " + storedEra
                + ", so it rejects token " + hold.token() + " of era " + era + ", although that is the current holder"
                + " of lock '" + LogText.escape(LogText.excerpt(hold.name())) + "'. " + remedy);
    }
}
