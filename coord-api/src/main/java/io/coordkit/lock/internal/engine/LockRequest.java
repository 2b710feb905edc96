package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request for a lock in the store. It begins with the first call to the store, and ends when the store has
 * acknowledged the release. If the store never does, the request ends when its TTL has certainly passed in the store.
 * This class keeps the state of the request, and requests calls and timers through the {@link EffectQueue}.
 *
 * <p>The {@link LockDriver} synchronizes all access, except to {@link #remaining}, {@link #candidacy} and
 * {@link #isReceived}.
 */
final class LockRequest {
    /** How long the store may take for an answer before it counts as unreachable. */
    static final Duration SILENCE = Duration.ofMillis(750);

    private enum Phase {
        /** The client waits for the store's answer to the request. */
        REQUESTING,
        /** Another client has the lock, or the last call failed. The request will be retried. */
        WAITING,
        HELD,
        /** This client has lost the lock, but the store may not know yet. */
        LOST,
        /** The client releases the lock in the store. A failed call is retried. */
        RELEASING,
        ENDED
    }

    private final LockTiming timing;
    private final EffectQueue effects;
    private final Candidacy candidacy;
    private final LockExpiry expiry;
    private final StoreFailures failures = new StoreFailures();
    private final CompletableFuture<Void> releaseAnswered = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private Phase phase = Phase.REQUESTING;
    private boolean wokenMeanwhile;

    private boolean sentOnce;
    private long sentAt;
    private @Nullable RetryTimer timer;

    private long grant;
    private int handOvers;
    private boolean handOverForbidden;
    private volatile @Nullable Waiter receiver;

    /**
     * @param store creates the {@link Candidacy} that represents this request in the backend
     * @param firstHandOver the first value for the number of local hand-overs; see {@link LockId#firstHandOver}
     */
    LockRequest(LockTiming timing, EffectQueue effects, Function<LockRequest, Candidacy> store, int firstHandOver) {
        this.timing = timing;
        this.effects = effects;
        this.expiry = new LockExpiry(timing);
        this.handOvers = firstHandOver;
        this.candidacy = store.apply(this);
    }

    Candidacy candidacy() {
        return candidacy;
    }

    LockExpiry expiry() {
        return expiry;
    }

    StoreFailures failures() {
        return failures;
    }

    /** Counts and reports a failed call to the store. */
    void callFailed(String call, @Nullable Throwable error) {
        Throwable failure = error == null ? new IllegalStateException("the backend gave no answer") : error;
        failures.add(failure);
        boolean first = failures.count() == 1 && !failures.isPermanent();
        effects.add(to -> to.callFailed(this, call, failure, first));
    }

    // ---- requesting -------------------------------------------------------------------------------------------------

    /**
     * Sends the request to the store.
     *
     * @param once true if only {@link Mutex#tryAcquire()} calls need the answer, which do not wait for a busy lock
     */
    void send(boolean once) {
        cancelTimer();
        phase = Phase.REQUESTING;
        wokenMeanwhile = false;
        sentOnce = once;
        sentAt = timing.now();
        expiry.requested(sentAt);
        effects.add(to -> to.request(this, once));
    }

    boolean isRequesting() {
        return phase == Phase.REQUESTING;
    }

    boolean isWaiting() {
        return phase == Phase.WAITING;
    }

    /** Returns whether the latest answer of the store was that another client has the lock. */
    boolean isBusy() {
        return isWaiting() && failures.last() == null;
    }

    /** Returns the time since the latest request, or since the first attempt to release the lock. */
    Duration sinceSent() {
        return timing.since(sentAt);
    }

    boolean wasSentSince(long moment) {
        return sentAt - moment >= 0;
    }

    /**
     * Handles a wake-up from the store, which means that the lock may be free now. Returns true if the request must be
     * sent again now. If the client still waits for the answer to the last call, the wake-up is remembered for
     * {@link #mustRepeat}.
     */
    boolean woken() {
        wokenMeanwhile |= isRequesting();
        return isWaiting();
    }

    /**
     * Returns whether the request must be repeated at once after the answer "busy". There are two possible reasons. A
     * wake-up may have arrived before the answer. Or the request was sent only for {@link Mutex#tryAcquire()} calls, so
     * the store may not have queued it, and other callers now wait for the lock.
     */
    boolean mustRepeat() {
        return wokenMeanwhile || sentOnce;
    }

    /** Accepts the lock that the store has granted. Returns false if the lock has already expired. */
    boolean accept(Answer.Granted granted) {
        grant = granted.grant();
        expiry.granted(sentAt, granted.validFor());
        if (remaining().isZero()) {
            return false;
        }
        failures.clear();
        phase = Phase.HELD;
        return true;
    }

    /** Returns the error for a lock that had expired when the answer arrived. */
    Throwable tooLate(Answer.Granted granted) {
        return new IllegalStateException("the store answered " + LogText.duration(sinceSent())
                + " after the request, but grants the lock for only " + LogText.duration(granted.validFor())
                + ". Either the TTL of " + LogText.duration(timing.ttl())
                + " is shorter than the round trip, or this process was paused. Set a TTL of several round trips");
    }

    /** Waits for a wake-up from the store, and repeats the request after {@code retryAfter} at the latest. */
    void await(Duration retryAfter) {
        phase = Phase.WAITING;
        schedule(retryAfter, state -> state.woken(this));
    }

    /** Ends a request that no caller needs. Call this method only if no call to the store is under way. */
    void withdraw() {
        phase = Phase.WAITING;
        release();
    }

    /**
     * Returns the error message for a caller whose wait has ended. Returns null if the store has recently answered that
     * the lock is busy.
     */
    @Nullable
    String describeFailure() {
        String known = failures.describe();
        boolean silent = (isRequesting() || isReleasing()) && sinceSent().compareTo(SILENCE) >= 0;
        return known == null && silent ? "the lock store has not answered for " + LogText.duration(sinceSent()) : known;
    }

    // ---- holding ----------------------------------------------------------------------------------------------------

    /** Notes which caller gets the lock. */
    void deliverTo(Waiter waiter) {
        receiver = waiter;
    }

    /** Returns whether a caller has received the lock, and has not given it back unused. */
    boolean isReceived() {
        Waiter last = receiver;
        return last != null && !last.hasGivenBack();
    }

    long token() {
        return (grant << LockEngine.HAND_OVER_BITS) | handOvers;
    }

    /** Returns how long the lock is certainly still held, even if no renewal succeeds. */
    Duration remaining() {
        return expiry.remaining();
    }

    /**
     * Returns whether the lock may be handed over to another caller in this client. If so, counts the hand-over, which
     * gives the next caller a greater token.
     */
    boolean handOver(int most) {
        boolean allowed = !handOverForbidden && handOvers < most && expiry.allowsHandOver();
        if (allowed) {
            handOvers++;
        }
        return allowed;
    }

    /** Makes the next holder in this client get its own grant from the store. */
    void forbidHandOver() {
        handOverForbidden = true;
    }

    /**
     * Reports the loss of the lock at its current deadline. For leases, which the {@link RenewalWatchdog} does not
     * renew.
     */
    void endAtDeadline() {
        cancelTimer();
        schedule(remaining(), LockState::loseIfExpired);
    }

    /** Reports the loss of a renewed lock after the given time. For the leases of read-write locks. */
    void endAfter(Duration time) {
        expiry.limitTo(time);
        cancelTimer();
        schedule(time, LockState::loseIfExpired);
    }

    void lost() {
        phase = Phase.LOST;
    }

    // ---- releasing --------------------------------------------------------------------------------------------------

    /**
     * Releases the lock, or withdraws the request if the lock was not granted. Repeated calls do nothing. While the
     * client waits for the answer to a request, this method sends nothing, and the lock is released when the answer
     * arrives. Otherwise the release could reach the store before the request, and the lock would stay taken.
     */
    void release() {
        if (isReleasing() || phase == Phase.ENDED) {
            return;
        }
        cancelTimer();
        if (!isRequesting()) {
            phase = Phase.RELEASING;
            sentAt = timing.now();
            effects.add(to -> to.release(this));
        }
    }

    /** Ends this request without a release. The store keeps the lock until its TTL or lease is over. */
    void leaveToExpire() {
        cancelTimer();
        phase = Phase.ENDED;
        effects.add(to -> ended.complete(false));
    }

    boolean isReleasing() {
        return phase == Phase.RELEASING;
    }

    /** Completes when the store has answered the first attempt to release the lock, or when that attempt has failed. */
    CompletableFuture<Void> releaseAnswered() {
        return releaseAnswered;
    }

    /** Completes with true when the store has acknowledged the release, or with false when the client has given up. */
    CompletableFuture<Boolean> ended() {
        return ended;
    }

    /**
     * Handles the answer to a release, and returns whether this request has ended. A failed release is retried until
     * the TTL has certainly passed in the store.
     */
    boolean endRelease(@Nullable Throwable error) {
        effects.add(to -> releaseAnswered.complete(null));
        if (error != null) {
            callFailed("abandon", error);
            if (!expiry.isForgotten()) {
                schedule(timing.retryAfter(failures.count()), state -> effects.add(to -> to.release(this)));
                return false;
            }
            effects.add(LockEffects::releaseUnacknowledged);
        }
        phase = Phase.ENDED;
        effects.add(to -> ended.complete(error == null));
        return true;
    }

    private void schedule(Duration delay, Consumer<LockState> transition) {
        RetryTimer started = new RetryTimer();
        timer = started;
        effects.add(to -> to.schedule(started, delay, transition));
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
