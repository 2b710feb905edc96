package io.coordkit.lock.internal.engine;

import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import org.jspecify.annotations.Nullable;

/**
 * A release that the store has not acknowledged yet, while the next request for the same lock is already sent. This
 * saves a round trip, and is allowed if the backend {@linkplain LockBackend#keepsOrder keeps the order} of calls.
 *
 * <p>The request may overtake the release nevertheless, for example after a reconnect. The store then answers "busy"
 * because of this client's own old lock. So this class decides whether such an answer counts. The {@link LockDriver}
 * synchronizes all access.
 */
final class PendingRelease {

    /** What the store's latest answer "busy" means. */
    enum Busy {
        /** Another client has the lock. */
        CERTAIN,
        /** The reason may be the release. Wait for its acknowledgement. */
        DOUBTFUL,
        /** The reason may be the release, which is acknowledged by now. Ask again. */
        OUTDATED
    }

    private final boolean keepsOrder;
    private @Nullable LockRequest released;
    private boolean mayBeOvertaken;

    PendingRelease(boolean keepsOrder) {
        this.keepsOrder = keepsOrder;
    }

    /** Notes a release that has begun. Returns whether the next request may be sent before its acknowledgement. */
    boolean begin(LockRequest request) {
        boolean allowed = keepsOrder && released == null;
        if (allowed) {
            released = request;
        }
        return allowed;
    }

    /** Returns the request whose release is pending, or null. */
    @Nullable
    LockRequest request() {
        return released;
    }

    void acknowledged() {
        released = null;
    }

    void nextRequestSent() {
        mayBeOvertaken = released != null;
    }

    /** Notes that the backend knows the reason for the answer "busy"; see {@link Candidacy#isBehindOthers}. */
    void behindOthers() {
        mayBeOvertaken = false;
    }

    Busy busy() {
        if (!mayBeOvertaken) {
            return Busy.CERTAIN;
        }
        return released == null ? Busy.OUTDATED : Busy.DOUBTFUL;
    }
}
