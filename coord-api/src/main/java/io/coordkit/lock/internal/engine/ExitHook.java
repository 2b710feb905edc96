package io.coordkit.lock.internal.engine;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the exit of the process until the store has acknowledged the releases that a client has begun. Otherwise a
 * lock that was closed just before the exit would stay taken for its TTL, or for its whole lease.
 *
 * <p>The hook never releases a hold that is still open, because its work may still run. It does not close the client
 * either, because other hooks may still use locks. Thread-safe.
 */
final class ExitHook {

    private static final Logger log = LoggerFactory.getLogger(LockClient.class);
    private static final Duration MAX_WAIT = Duration.ofSeconds(3);

    private final Thread thread;
    private volatile boolean begun;

    /** @param inUse returns the locks that the client holds, waits for or releases */
    ExitHook(Threads threads, Supplier<Stream<LockDriver>> inUse) {
        this.thread = threads.create("coordkit-lock-exit", () -> {
            begun = true;
            reportHeld(inUse.get());
            await(LockDriver.releasesOf(inUse.get(), LockRequest::ended));
        });
    }

    /** This is no warning, because another hook may still wait for the holders. */
    private static void reportHeld(Stream<LockDriver> locks) {
        List<LockDriver> held = locks.filter(lock -> lock.compute(state -> state.owned() != null))
                .toList();
        if (!held.isEmpty()) {
            log.info(
                    "The process begins to exit while it holds {} locks, among them {}. Those that it does not release"
                            + " stay taken until their TTL or lease is over",
                    held.size(),
                    LockDriver.someLabels(held.stream()));
        }
    }

    void register() {
        try {
            Runtime.getRuntime().addShutdownHook(thread);
        } catch (IllegalStateException exiting) {
            begun = true;
        }
    }

    void unregister() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException exiting) {
            begun = true;
        }
    }

    /** Returns whether the process is exiting. The hook does not wait for releases that begin after this. */
    boolean hasBegun() {
        return begun;
    }

    /** Waits a few seconds for releases, and warns if they have not ended by then. */
    static void await(CompletableFuture<?> releases) {
        try {
            var _ = Uninterruptibly.get(releases, MAX_WAIT);
        } catch (ExecutionException | TimeoutException e) {
            log.warn(
                    "The process exits, but the lock store did not acknowledge every release within {}. These locks"
                            + " stay taken until their TTL or lease is over",
                    LogText.duration(MAX_WAIT));
        }
    }
}
