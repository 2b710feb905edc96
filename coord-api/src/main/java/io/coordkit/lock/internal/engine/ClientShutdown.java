package io.coordkit.lock.internal.engine;

import io.coordkit.internal.CloseDeadline;
import io.coordkit.internal.concurrent.BoundedClose;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of {@link LockClient#close}. It tells the holders of their loss, and releases each lock when its holder has
 * stopped. The lock of a slower holder is left to expire, as after a crash. All waits share one timeout.
 */
final class ClientShutdown {
    private static final Logger log = LoggerFactory.getLogger(LockClient.class);
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);
    /** The time that the last releases and the backend's close each get, even if the timeout has passed. */
    private static final Duration MIN_WAIT = Duration.ofMillis(500);

    private final LockEngine client;
    private final Duration timeout;
    private final Thread closer = CloseDeadline.closingThread();
    private final long began = System.nanoTime();

    ClientShutdown(LockEngine client) {
        this.client = client;
        this.timeout = Collections.min(List.of(client.options.ttl(), MAX_WAIT));
    }

    void endLocks() {
        // All waits must end first. Otherwise a lock that is released below could be handed over to a waiter.
        client.inUse().forEach(lock -> lock.update(LockState::endWaits));
        List<LockDriver> locks = client.inUse().toList();
        locks.forEach(lock -> lock.shutDown(closer));
        awaitHolders(locks);
        locks.forEach(lock -> lock.shutDown(closer)); // a thread may have ended meanwhile
        List<LockDriver> kept = locks.stream()
                .filter(lock -> lock.compute(LockState::leaveToExpire))
                .toList();
        if (!kept.isEmpty()) {
            log.warn(
                    "Lock client was closed while the holders of {} locks may still work, among them {}. The holders"
                            + " were told of the loss. These locks stay taken until their TTL of {} or their lease is"
                            + " over. To free them at once, stop your jobs and close their holds before the client."
                            + " A lock also stays while a transaction that ran under it may be unfinished; that"
                            + " needs no action",
                    kept.size(),
                    LockDriver.someLabels(kept.stream()),
                    LogText.duration(client.options.ttl()));
        }
        awaitReleases(locks);
    }

    /** An interrupt ends this wait, because the locks then stay taken, which is safe. */
    private void awaitHolders(List<LockDriver> locks) {
        try {
            allOf(locks.stream().map(lock -> lock.compute(LockState::holderStopped)))
                    .get(CloseDeadline.graceLeft(timeout).toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The caller finds the holders that have not stopped.
        }
    }

    /** An interrupt does not end this wait, because locks that nobody needs would stay taken for their TTL. */
    private void awaitReleases(List<LockDriver> locks) {
        try {
            var _ = Uninterruptibly.get(allOf(locks.stream().map(LockDriver::ended)), left());
        } catch (ExecutionException e) {
            throw new IllegalStateException("A lock failed to shut down", e);
        } catch (TimeoutException e) {
            log.warn(
                    "Lock client was closed, but the store did not acknowledge every release within {}. {} locks stay"
                            + " taken until their TTL of {} has passed, among them {}",
                    LogText.duration(timeout),
                    client.inUse().count(),
                    LogText.duration(client.options.ttl()),
                    LockDriver.someLabels(client.inUse()));
        }
    }

    void closeBackend(Threads threads) {
        String name = client.backend.name();
        if (!BoundedClose.run(threads, name, left(), client.backend::close)) {
            log.warn(
                    "Lock client was closed, but {} does not answer. Its connection is closed in the background", name);
        }
    }

    private Duration left() {
        return Collections.max(List.of(timeout.minusNanos(System.nanoTime() - began), MIN_WAIT));
    }

    private static CompletableFuture<Void> allOf(Stream<CompletableFuture<Void>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }
}
