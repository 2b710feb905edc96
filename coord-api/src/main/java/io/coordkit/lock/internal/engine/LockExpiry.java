package io.coordkit.lock.internal.engine;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When the lock of one {@link LockRequest} expires. The client cannot know the exact time, so it keeps two limits.
 * Until the deadline, the lock is certainly held. After the second limit, the store has certainly forgotten the request.
 *
 * <p>This client counts a time from before it sends a call. The store counts it from when it receives the call. So the
 * lock expires in this client before it expires in the store. The {@link LockDriver} synchronizes all access, except to
 * {@link #remaining} and {@link #hasLimit}.
 */
final class LockExpiry {

    private final LockTiming timing;
    private volatile long deadline;
    private volatile @Nullable Long limit;
    private long forgottenBy;
    private long grantedAt;
    private long renewedAt;

    LockExpiry(LockTiming timing) {
        this.timing = timing;
    }

    void requested(long sentAt) {
        forgottenBy = ClockDrift.forgottenBy(sentAt, timing.ttl());
    }

    void granted(long sentAt, Duration validFor) {
        grantedAt = sentAt;
        Duration shorter = timing.ttl().minus(validFor); // if the store granted less time, renew earlier
        renewedAt = sentAt - Math.max(0, shorter.toNanos());
        deadline = ClockDrift.validUntil(sentAt, validFor);
    }

    /** Returns how long the lock is certainly still held, even if no renewal succeeds. */
    Duration remaining() {
        Long last = limit;
        long end = deadline;
        return Duration.ofNanos(Math.max(0, (last != null && last - end < 0 ? last : end) - timing.now()));
    }

    /** Ends a renewed lock after the given time from now, even if its renewals succeed. Replaces an earlier limit. */
    void limitTo(Duration time) {
        limit = timing.now() + time.toNanos();
    }

    /** Lets the lock last as long as it is renewed. */
    void removeLimit() {
        limit = null;
    }

    boolean hasLimit() {
        return limit != null;
    }

    /** Returns whether the time of {@link #limitTo} ends before the given moment. */
    boolean hasLimitBefore(long moment) {
        Long last = limit;
        return last != null && last - moment < 0;
    }

    /** Returns whether the time of {@link #limitTo} ends before the lock would expire without renewals. */
    boolean endsAtLimit() {
        Long last = limit;
        return last != null && last - deadline <= 0;
    }

    /** Returns whether the lock has certainly expired in the store. */
    boolean isForgotten() {
        return timing.now() - forgottenBy >= 0;
    }

    /** Returns whether the lock is younger than one TTL, and more than a quarter of the TTL remains. */
    boolean allowsHandOver() {
        Duration ttl = timing.ttl();
        return timing.since(grantedAt).compareTo(ttl) < 0 && remaining().compareTo(ttl.dividedBy(4)) > 0;
    }

    /** Returns whether the lock must be renewed now. If so, the renewal counts as sent at {@code now}. */
    boolean startRenewal(long now, Duration interval) {
        boolean due = now - renewedAt >= interval.toNanos() && !remaining().isZero();
        if (due) {
            renewedAt = now;
            requested(now);
        }
        return due;
    }

    void renewed(long sentAt, Duration validFor) {
        long extendedTo = ClockDrift.validUntil(sentAt, validFor);
        if (extendedTo - deadline > 0) {
            deadline = extendedTo;
        }
    }

    /** Makes the renewal due again, so that the next tick of the {@link RenewalWatchdog} retries it. */
    void renewalFailed(long sentAt) {
        renewedAt = sentAt - timing.ttl().toNanos();
    }

    /**
     * Prepares for a call that sets a new end of a lease. Until the store acknowledges this call or a later one, either
     * end may apply. The call may also arrive just before the old end, and its time then counts from there.
     */
    void leaseChanging(long sentAt, Duration time) {
        long newDeadline = ClockDrift.validUntil(sentAt, time);
        if (newDeadline - deadline < 0) {
            deadline = newDeadline;
        }
        forgottenBy = ClockDrift.forgottenBy(forgottenBy, time);
    }

    /** Handles the acknowledgement of a new end. Earlier calls have no effect from now on. */
    void leaseChanged(long sentAt, Duration validFor) {
        deadline = ClockDrift.validUntil(sentAt, validFor);
        forgottenBy = ClockDrift.forgottenBy(timing.now(), validFor);
    }
}
