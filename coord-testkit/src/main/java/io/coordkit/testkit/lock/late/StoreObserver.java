package io.coordkit.testkit.lock.late;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockException;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.testkit.Crowd;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;

/**
 * A client with a reliable network, which checks what the store really keeps. Thread-safe.
 *
 * @param admin empty if the backend cannot inspect locks
 * @param hasLeases whether the backend has leases
 */
record StoreObserver(LateMessagesRun run, LockClient client, Optional<LockAdmin> admin, boolean hasLeases) {
    /** Promised times are checked with this multiple, which allows for a busy machine. */
    private static final int TOLERANCE = 5;

    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    static StoreObserver of(LateMessagesRun run, LockClient client) throws InterruptedException {
        return new StoreObserver(run, client, admin(client), hasLeases(client));
    }

    private static Optional<LockAdmin> admin(LockClient client) {
        try {
            return Optional.of(client.admin());
        } catch (ConfigurationException unsupported) {
            return Optional.empty();
        }
    }

    private static boolean hasLeases(LockClient client) throws InterruptedException {
        try {
            client.mutex("lease:" + UUID.randomUUID())
                    .withLease(MAX_WAIT)
                    .acquire(MAX_WAIT)
                    .close();
            return true;
        } catch (LockException e) {
            if (e.getCause() instanceof ConfigurationException) {
                return false;
            }
            throw e;
        }
    }

    /** Asks for a lock that is probably taken. This finds a lock that the store has freed too early. */
    void tryToTake(LockHistory lock) throws InterruptedException {
        Duration askedAt = lock.now();
        client.mutex(lock.name()).tryAcquire().ifPresent(hold -> checkAndClose(lock, hold, askedAt));
    }

    /** Finds a short lease that a late request has made long again. The release of the lock would hide this. */
    void requireShortLease(LockHistory lock, Hold hold) throws InterruptedException {
        if (admin.isPresent()) {
            Duration left =
                    admin.get().inspect(lock.name()).flatMap(LockStatus::left).orElse(Duration.ZERO);
            if (left.compareTo(run.ttls(TOLERANCE)) > 0 && hold.isHeld()) {
                lock.violated("the lease was shortened, but the store keeps the lock for " + left);
            }
        }
    }

    /** Call this method after the last late request. That request may block its lock for one TTL. */
    void requireAllFree() throws Exception {
        Crowd.run(run.locks().stream()
                .<Callable<Boolean>>map(lock -> () -> becomesFree(lock))
                .toList());
    }

    private boolean becomesFree(LockHistory lock) throws InterruptedException {
        Duration askedAt = lock.now();
        Duration limit = run.ttls(TOLERANCE);
        try {
            checkAndClose(lock, client.mutex(lock.name()).acquire(limit), askedAt);
            return true;
        } catch (LockTimeoutException e) {
            lock.violated("all holds are closed and the network works, but the lock is still taken after " + limit);
            return false;
        }
    }

    private static void checkAndClose(LockHistory lock, Hold hold, Duration askedAt) {
        try (hold) {
            lock.acquired("observer", hold, askedAt, Duration.ZERO);
            lock.closing("observer", hold);
        }
    }
}
