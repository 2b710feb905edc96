package io.coordkit.lock.internal.engine;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Asks the store whether a lock has a holder. It only reads, so it never makes the lock look busy to others. */
final class LockInspection {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private LockInspection() {}

    static boolean isLocked(LockBackend backend, LockId id) {
        AdminBackend admin = adminOf(backend, id);
        try {
            return Uninterruptibly.get(
                            LockDriver.callStore(() -> admin.inspect(id.name())).toCompletableFuture(), TIMEOUT)
                    .isPresent();
        } catch (TimeoutException e) {
            throw new LockUnreachableException(
                    id.name(), "the store did not answer isLocked within " + TIMEOUT.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw failed(id, Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /** Completes with no holder if the backend cannot inspect the lock. */
    static CompletableFuture<List<LockStatus>> holders(LockBackend backend, LockId id) {
        return LockDriver.callStore(() -> findAdmin(backend, id)
                        .map(admin -> admin.holders(id.name()))
                        .orElseGet(() -> CompletableFuture.completedFuture(List.of())))
                .toCompletableFuture()
                .copy();
    }

    private static AdminBackend adminOf(LockBackend backend, LockId id) {
        return findAdmin(backend, id)
                .orElseThrow(() -> new ConfigurationException("Lock backend '" + backend.name()
                        + "' cannot inspect the lock '" + id.label() + "', so it does not support isLocked"));
    }

    private static Optional<AdminBackend> findAdmin(LockBackend backend, LockId id) {
        Optional<AdminBackend> mutexes;
        try {
            mutexes = backend.admin();
        } catch (BackendUnreachableException e) { // a client that connects at its first use
            throw failed(id, e);
        }
        return switch (id.kind()) {
            case MUTEX -> mutexes;
            case READ -> mutexes.flatMap(all -> all.side(Access.READ));
            case WRITE -> mutexes.flatMap(all -> all.side(Access.WRITE));
        };
    }

    private static LockUnreachableException failed(LockId id, Throwable cause) {
        return new LockUnreachableException(
                id.name(), "the store could not answer isLocked: " + LogText.brief(cause), cause);
    }
}
