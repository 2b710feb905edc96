package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.Causes;
import io.coordkit.lock.spi.Candidacy;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks the store regularly whether one held lease is lost; see {@link Candidacy#poll}. A lease has no renewals, so its
 * holder would not learn of a forced release otherwise. A failed poll is no loss, and is retried at the next tick of
 * the {@link RenewalWatchdog}. Thread-safe.
 */
final class LeasePoll {
    private final LockDriver lock;
    private final LockRequest request;
    private final Duration interval;
    private volatile long dueAt;
    private volatile boolean maySend = true;

    LeasePoll(LockDriver lock, LockRequest request, Duration interval) {
        this.lock = lock;
        this.request = request;
        this.interval = interval;
        this.dueAt = lock.timing().now() + interval.toNanos();
    }

    /** Sends a poll if one is due, and the last one has succeeded or failed. Calls must not overlap. */
    void sendIfDue(long now) {
        if (maySend && now - dueAt >= 0) {
            maySend = false;
            var _ = LockDriver.callStore(request.candidacy()::poll)
                    .whenComplete((loss, error) -> lock.update(state -> answered(state, now, loss, error)));
        }
    }

    private void answered(LockState state, long sentAt, Optional<String> loss, @Nullable Throwable error) {
        if (!state.stillHolds(request)) {
            return;
        }
        if (error == null) {
            request.failures().clear();
            loss.ifPresent(state::lose);
            dueAt = sentAt + interval.toNanos();
            maySend = true;
        } else if (!(Causes.unwrap(error) instanceof UnsupportedOperationException)) {
            request.callFailed("poll", error);
            maySend = true;
        }
    }
}
