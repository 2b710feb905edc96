package io.coordkit.lock.internal.engine;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.internal.engine.PendingRelease.Busy;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordEvent.LockReleased;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one lock in one client. The state consists of the callers that wait for the lock, and of the
 * {@link LockRequest}s in the store: the next one, the one that holds the lock, and those that are being released. Each
 * method is a transition. It changes only this state. The calls to the store, answers to callers and timers that it makes
 * necessary go into the {@link EffectQueue}.
 *
 * <h2>Transitions</h2>
 *
 * While callers wait, there is a request in the store. When the store grants the lock, the first caller gets it. When
 * this caller has closed all its holds, the next caller in this client gets the lock, with a new token and without a
 * call to the store. {@link LockOptions#handOvers} limits these hand-overs. If no hand-over is allowed, the lock is
 * released in the store. The next request is sent when the store has acknowledged this release. If the lock is lost,
 * the next request is sent at once, and the release of the lost lock does not affect it.
 *
 * <p>If the backend keeps the order of calls, the next request follows the release at once; see {@link PendingRelease}.
 *
 * <p>Only a mutex without a lease has several callers at a time. All others have a state each; see {@link LockEntry}. If
 * such a caller stops waiting, one that is held back may take over its request. Under overload, the oldest callers are
 * always about to time out, so their requests would otherwise end before the store gets to them.
 *
 * <p>The {@link LockDriver} synchronizes all access.
 */
final class LockState {
    static final String CLIENT_CLOSED = "the lock client was closed";

    /** Shortly before a caller's wait ends, the store is asked again if the last request is older than this. */
    static final Duration RECENT = Duration.ofSeconds(1);

    private enum Phase {
        OPEN,
        /** The client closes, so no caller may wait. */
        CLOSING,
        RETIRED
    }

    private final LockPolicy policy;
    private final LockTiming timing;
    private final Function<LockRequest, Candidacy> store;
    private final Supplier<Optional<Waiter>> successor;
    private final EffectQueue effects;
    private final WaiterQueue waiters;

    /** The request of the waiters, which the store has not granted yet. */
    private @Nullable LockRequest next;

    private @Nullable LockOwnership holding;

    /** A holder that was told that the client closes, and may still work. Its lock stays taken in the store. */
    private @Nullable LockOwnership stopping;

    /** A request that must end in the store before the next one is sent. */
    private @Nullable LockRequest releasing;

    /** A release for which the next request does not wait. */
    private final PendingRelease lastRelease;

    private Phase phase = Phase.OPEN;
    private boolean delayed;
    private boolean storeAnswers;

    /**
     * @param store creates the {@link Candidacy} that represents a request in the backend
     * @param successor hands over a caller for a request that has just lost its last one
     */
    LockState(
            LockPolicy policy,
            EffectQueue effects,
            Function<LockRequest, Candidacy> store,
            Supplier<Optional<Waiter>> successor) {
        this.successor = successor;
        this.policy = policy;
        this.timing = policy.timing();
        this.effects = effects;
        this.lastRelease = new PendingRelease(policy.keepsOrder());
        this.store = store;
        this.waiters = new WaiterQueue(policy.id().name(), timing, effects);
    }

    /** Returns the request that got the lock, or null if this client does not hold the lock. */
    @Nullable
    LockRequest owned() {
        return holding == null ? null : holding.request();
    }

    /** Returns the request on which the waiters depend, or null if none was sent for them. */
    private @Nullable LockRequest awaited() {
        return next != null ? next : releasing != null ? releasing : owned();
    }

    /** Adds a caller that waits for the lock. Returns false if this object is retired, so the caller needs a new one. */
    boolean join(Waiter waiter) {
        if (phase == Phase.RETIRED) {
            return false;
        }
        if (phase == Phase.CLOSING) {
            waiters.refuseClosed(waiter);
        } else if (!waiter.waits() && isBusy()) {
            waiters.refuse(waiter, "busy");
        } else {
            waiters.add(waiter);
            advance();
        }
        return true;
    }

    boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    private boolean isBusy() {
        return holding != null
                || (!waiters.isEmpty() && next != null && next.isBusy() && lastRelease.busy() == Busy.CERTAIN);
    }

    /** As {@link #join}, but no new request is sent to the store before {@link #endDelay}. */
    boolean joinDelayed(Waiter waiter) {
        delayed = true;
        return join(waiter);
    }

    /** Removes and returns the only waiter, if nothing was sent for it yet. Call {@link #endDelay} afterwards. */
    Optional<Waiter> giveUpDelayed() {
        return awaited() == null && !waiters.isWithoutWait() ? Optional.of(waiters.removeFirst()) : Optional.empty();
    }

    private void replaceLeaver() {
        if (next != null && waiters.isEmpty() && phase == Phase.OPEN) {
            successor.get().ifPresent(waiters::add);
        }
    }

    void endDelay() {
        delayed = false;
        advance();
    }

    /**
     * Ends the wait of a caller that has waited for its maximum time. Has no effect if the caller already has its
     * answer.
     */
    void timeOut(Waiter waiter) {
        boolean stillDelayed = awaited() == null && !waiter.waits(); // although the store has had its full time
        timeOut(waiter, stillDelayed ? new Outage("the store has not acknowledged the last release", null) : outage());
    }

    /** Why the store cannot say whether the lock is busy. */
    record Outage(String detail, @Nullable Throwable cause) {}

    /** Returns null if the store has recently answered this lock's request. */
    @Nullable
    Outage outage() {
        LockRequest current = awaited();
        String failure = current == null ? null : current.describeFailure();
        return current == null || failure == null
                ? null
                : new Outage(failure, current.failures().last());
    }

    /** As {@link #timeOut(Waiter)}, but the caller learns of this outage, or else that the lock is busy. */
    void timeOut(Waiter waiter, @Nullable Outage outage) {
        if (!waiters.remove(waiter)) {
            return;
        }
        if (outage == null) {
            waiters.refuse(waiter, "busy");
        } else {
            waiters.fail(waiter, outage.detail(), outage.cause());
        }
        replaceLeaver();
        advance();
    }

    /**
     * As {@link #timeOut(Waiter)}, but if the store has yet to say whether the lock is busy, the caller gets that
     * answer.
     */
    void timeOutAfterAnswer(Waiter waiter) {
        LockRequest current = awaited();
        if (isBusy() || (current != null && current.failures().last() != null)) {
            timeOut(waiter);
        } else {
            waiters.stopWaiting(waiter);
        }
    }

    /**
     * Asks the store again unless the last request is recent. This is called shortly before a caller's wait ends, so
     * that the caller learns whether the lock is busy or the store does not answer.
     */
    void refresh() {
        LockRequest current = next;
        if (current != null && current.isWaiting() && current.sinceSent().compareTo(RECENT) >= 0) {
            send(current);
        }
    }

    /**
     * Removes a caller that was interrupted or has cancelled its wait. If it has got the lock in the meantime, the lock
     * is released.
     */
    void withdraw(Waiter waiter, String reason) {
        if (waiters.remove(waiter)) {
            waiters.refuse(waiter, reason);
            replaceLeaver();
            advance();
        } else {
            effects.add(to -> waiter.giveBack());
        }
    }

    private void send(LockRequest sent) {
        lastRelease.nextRequestSent();
        sent.send(waiters.isWithoutWait());
    }

    /**
     * Repeats the request, because the store has reported that it may succeed now, or because the time for a retry has
     * come.
     */
    void woken(LockRequest woken) {
        if (woken.woken()) {
            send(woken);
        }
    }

    /** Notes that the coming answer "busy" has another client as its reason. */
    void behindOthers() {
        lastRelease.behindOthers();
    }

    /** Handles the store's answer to a request, or the failure of the request. */
    void answered(LockRequest asked, @Nullable Answer answer, @Nullable Throwable error) {
        if (answer instanceof Answer.Granted granted) {
            if (asked.accept(granted)) {
                granted(asked);
            } else {
                requestFailed(asked, asked.tooLate(granted));
            }
        } else if (answer instanceof Answer.Pending pending) {
            busy(asked, pending.retryAfter());
        } else {
            requestFailed(asked, error);
        }
    }

    private void busy(LockRequest asked, Duration retryAfter) {
        asked.failures().clear();
        Busy busy = lastRelease.busy();
        if (busy == Busy.CERTAIN && !waiters.isEmpty()) {
            waiters.refuseThoseWithoutWait();
            replaceLeaver();
        }
        boolean repeat = busy == Busy.OUTDATED || (asked.mustRepeat() && !waiters.isWithoutWait());
        if (repeat && !waiters.isEmpty()) {
            send(asked);
        } else {
            await(asked, retryAfter);
        }
    }

    private void requestFailed(LockRequest failed, @Nullable Throwable error) {
        failed.callFailed("request", error);
        waiters.callFailed(
                String.valueOf(failed.failures().describe()), failed.failures().last());
        await(failed, timing.retryAfter(failed.failures().count()));
    }

    private void await(LockRequest asked, Duration retryAfter) {
        if (waiters.isEmpty()) {
            withdrawNext(asked);
        } else {
            asked.await(retryAfter);
        }
    }

    private void withdrawNext(LockRequest unwanted) {
        next = null;
        releasing = unwanted;
        unwanted.withdraw();
    }

    private void granted(LockRequest held) {
        // A lease that may have begun before the call would be too short.
        if (waiters.isEmpty() || (policy.hasLease() && !waiters.hasWaitedFor(held))) {
            withdrawNext(held);
        } else {
            next = null;
            deliver(held, false);
        }
    }

    private void deliver(LockRequest held, boolean handedOver) {
        Waiter first = waiters.removeFirst();
        held.deliverTo(first);
        policy.beginLease(held);
        LockOwnership given = new LockOwnership(held, timing.now());
        holding = given;
        effects.add(to -> to.acquired(first, given, handedOver));
        waiters.refuseThoseWithoutWait();
    }

    /** Registers an action that runs when the lock is lost. If it is already lost, the action runs at once. */
    void listen(LockOwnership given, LockHold hold, Runnable action) {
        if (!hold.isClosed() && !given.listen(hold, action)) {
            effects.add(to -> to.runListener(action));
        }
    }

    /**
     * Handles the closing of a hold. If it was the last one, the lock is handed over to the next caller or released.
     */
    void close(LockOwnership closed, LockHold hold) {
        if (!closed.leave(hold)) {
            return;
        }
        if (holding != closed) {
            stopIf(given -> given == closed);
            return;
        }
        holding = null;
        effects.add(
                to -> to.observe(new LockReleased(policy.id().name(), closed.token(), timing.since(closed.since()))));
        LockRequest held = closed.request();
        if (!waiters.isEmpty() && held.handOver(policy.handOvers())) {
            closed.handedOver();
            deliver(held, true);
        } else {
            held.release();
            if (lastRelease.begin(held)) {
                requestAgain(held.failures().last() == null);
            } else {
                releasing = held;
            }
        }
    }

    /** Returns whether the lock must be renewed now. If so, the renewal counts as sent at {@code now}. */
    boolean startRenewal(LockRequest held, long now, Duration interval) {
        return held == owned() && held.expiry().startRenewal(now, interval);
    }

    /** Handles the store's answer to a renewal, or the failure of the renewal. */
    void renewed(LockRequest held, long sentAt, @Nullable Renewal renewal, @Nullable Throwable error) {
        if (held != owned()) {
            return;
        }
        if (renewal instanceof Renewal.Extended extended) {
            if (!loseIfExpired()) { // after the deadline, another client may have had the lock
                held.failures().clear();
                held.expiry().renewed(sentAt, extended.validFor());
            }
        } else if (renewal instanceof Renewal.Gone gone) {
            lose(gone.reason());
        } else {
            held.expiry().renewalFailed(sentAt);
            held.callFailed("renew", error);
        }
    }

    /** Marks the lock as lost if its deadline has passed. Returns whether it has passed. */
    boolean loseIfExpired() {
        LockRequest held = owned();
        if (held == null || !held.remaining().isZero()) {
            return false;
        }
        lose(policy.whyExpired(held));
        return true;
    }

    /** Returns whether this request has the lock, and its deadline has not passed. */
    boolean stillHolds(LockRequest held) {
        return held == owned() && !loseIfExpired();
    }

    /** Ends the ownership of the lock, and tells its holder. */
    void lose(String reason) {
        lose(reason, policy.hasLease()); // without its release, a lease could stay taken for hours
    }

    /** @param awaitRelease whether this object stays in use until the store has released the lost lock */
    private void lose(String reason, boolean awaitRelease) {
        LockOwnership lost = holding;
        if (lost != null) {
            holding = null;
            releasing = awaitRelease ? lost.request() : null;
            lost.request().lost();
            List<Runnable> listeners = lost.lose(reason);
            effects.add(to -> to.lost(lost, listeners, reason));
        }
        advance();
    }

    /** Handles the store's answer to a release, or the failure of the release. */
    void releaseAnswered(LockRequest released, @Nullable Throwable error) {
        if (!released.endRelease(error) && error != null) {
            waiters.callFailed("the store has not acknowledged the last release: " + LogText.brief(error), error);
        } else if (releasing == released) {
            releasing = null;
            requestAgain(error == null);
        } else if (lastRelease.request() == released) {
            lastRelease.acknowledged();
            if (next != null && next.isBusy() && lastRelease.busy() == Busy.OUTDATED && !waiters.isEmpty()) {
                send(next);
            } else {
                advance();
            }
        }
    }

    /** Returns the requests that are being released, or that will be released when the store has answered them. */
    List<LockRequest> releases() {
        LockRequest unwanted = next != null && next.isRequesting() && waiters.isEmpty() ? next : null;
        Stream<LockRequest> begun =
                Stream.of(lastRelease.request(), releasing).filter(request -> request != null && request.isReleasing());
        return Stream.concat(begun, Stream.ofNullable(unwanted)).toList();
    }

    /**
     * Sends the next request after a release, if callers wait for the lock.
     *
     * @param answering whether the store answers this client. If a wait ends soon after, before the answer to the new
     *     request, the lock then counts as busy, not as unreachable
     */
    private void requestAgain(boolean answering) {
        storeAnswers = answering && !waiters.isEmpty(); // also for a request that is delayed
        advance();
    }

    /** Notes that the store has just answered another request of this client; see {@link #requestAgain}. */
    void storeAnswers() {
        if (next == null) {
            storeAnswers = true;
        } else {
            next.failures().storeAnswers();
        }
    }

    private void advance() {
        if (next != null) {
            if (next.isWaiting() && waiters.isEmpty()) {
                withdrawNext(next);
            }
        } else if (holding == null && releasing == null) {
            if (waiters.isEmpty()) {
                retireIfReleased();
            } else if (!delayed) {
                sendNext();
            }
        }
    }

    private void retireIfReleased() {
        if (phase != Phase.RETIRED && lastRelease.request() == null) {
            phase = Phase.RETIRED;
            effects.add(LockEffects::retired);
        }
    }

    private void sendNext() {
        LockRequest request =
                new LockRequest(timing, effects, store, policy.id().firstHandOver());
        next = request;
        if (storeAnswers) {
            request.failures().storeAnswers();
            storeAnswers = false;
        }
        send(request);
    }

    /** Ends all waits with an error, because the client closes. Later callers get the same error. */
    void endWaits() {
        waiters.close();
        if (phase == Phase.OPEN) {
            phase = Phase.CLOSING;
        }
    }

    /** Ends all waits, and tells the holder that the lock is lost, because the client closes. */
    void shutDown() {
        endWaits();
        if (holding != null) {
            stopping = holding;
        }
        lose(CLIENT_CLOSED, true);
    }

    /** After {@link #shutDown}, allows the release of the lock if the condition shows that its holder has stopped. */
    void stopIf(Predicate<LockOwnership> hasStopped) {
        LockOwnership given = stopping;
        if (given != null && hasStopped.test(given)) {
            stopping = null;
            effects.add(to -> given.stopped().complete(null));
        }
    }

    /** After {@link #shutDown}, completes when no holder may work any more. */
    CompletableFuture<Void> holderStopped() {
        return stopping == null ? CompletableFuture.completedFuture(null) : stopping.stopped();
    }

    /** Gives up the release of a lock whose holder has not stopped. Returns whether there is such a lock. */
    boolean leaveToExpire() {
        if (stopping == null) {
            return false;
        }
        stopping.request().leaveToExpire();
        stopping = null;
        releasing = null;
        advance();
        return true;
    }
}
