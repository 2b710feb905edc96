package io.coordkit.lock.internal.engine;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordEvent.LockCallFailed;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link Hold#extend} for a mutex. If the new end of the lease is earlier than the old one, it applies in
 * this client before the call is sent. A later end applies only when the store has acknowledged it.
 */
final class LeaseExtension {

    private final LockDriver lock;
    private final LockRequest request;
    private final LeasedRequest candidacy;
    private final @Nullable Duration atLeast;
    private final Duration atMost;

    /** @param atLeast the new minimum time, or null to keep the present one */
    LeaseExtension(LockDriver lock, LockRequest request, @Nullable Duration atLeast, Duration atMost) {
        if (!(request.candidacy() instanceof LeasedRequest leased)) {
            throw new UnsupportedOperationException("Lock '" + lock.label()
                    + "' has no lease to extend. It is renewed automatically until its hold is closed");
        }
        this.lock = lock;
        this.request = request;
        this.candidacy = leased;
        this.atLeast = atLeast;
        this.atMost = new FixedLease(atLeast == null ? Duration.ZERO : atLeast, atMost).atMost();
    }

    /** Calls the store. The future fails with the exceptions of {@link Hold#extend}. */
    CompletableFuture<Void> start(Hold hold) {
        return candidacy
                .inTurn(this::send)
                .<Void>handle((done, failure) -> {
                    if (failure != null) {
                        throw failed(hold, Causes.unwrap(failure));
                    }
                    hold.check();
                    return null;
                })
                .toCompletableFuture();
    }

    private LockUnreachableException failed(Hold hold, Throwable cause) {
        lock.observe(new LockCallFailed(lock.name(), "extend", LogText.brief(cause)));
        hold.check();
        String reason = cause instanceof ConfigurationException
                ? "the lease was not extended: " + cause.getMessage()
                : "the store did not acknowledge the extension of the lease: " + LogText.brief(cause);
        return new LockUnreachableException(
                lock.name(), reason + ". The lock is held for another " + LogText.duration(hold.remaining()), cause);
    }

    private CompletionStage<Void> send() {
        long sentAt = lock.timing().now();
        Duration minimum = atLeast == null ? candidacy.restOfMinimum() : atLeast;
        Duration time = minimum.compareTo(atMost) > 0 ? minimum : atMost;
        boolean held = lock.compute(state -> {
            if (!state.stillHolds(request)) {
                return false;
            }
            request.expiry().leaseChanging(sentAt, time);
            request.endAtDeadline();
            return true;
        });
        return held
                ? candidacy.keepFor(time).thenAccept(answer -> lock.update(state -> answered(state, sentAt, answer)))
                : CompletableFuture.completedStage(null);
    }

    private void answered(LockState state, long sentAt, Renewal answer) {
        if (!state.stillHolds(request)) { // after the old deadline, the holder was already told of the loss
            return;
        }
        if (answer instanceof Renewal.Extended extended) {
            request.expiry().leaseChanged(sentAt, extended.validFor());
            request.endAtDeadline();
            if (atLeast != null) {
                candidacy.keepAtLeast(sentAt, atLeast);
            }
        } else if (answer instanceof Renewal.Gone gone) {
            state.lose(gone.reason());
        }
    }
}
