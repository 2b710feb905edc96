package io.coordkit.lock.internal.engine;

import io.coordkit.lock.internal.engine.Admission.Turn;
import io.coordkit.lock.internal.engine.LockState.Outage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * All {@link LockDriver}s of one lock name in one client. The callers of a mutex without a lease share one driver, unless
 * the client is fair. Each other caller has its own driver, and so its own position in the store's queue.
 * {@link Admission} limits how many of these wait there. A call without a wait is never held back.
 *
 * <p>A waiter that is held back has no request that could show whether the store answers. So this class asks the oldest
 * admitted driver on its behalf. Thread-safe. No driver is called under the monitor.
 */
final class LockEntry {
    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    private final LockEngine client;
    private final LockId.Lock key;

    // All guarded by this.
    private final Admission admission;
    /** The drivers that are neither held back nor retired. */
    private final Set<LockDriver> active = new HashSet<>();

    /** The waiters that are held back, and only need to know whether the lock is busy. */
    private final Map<LockDriver, Waiter> impatient = new HashMap<>();

    private @Nullable LockDriver shared;
    /** Who has got the mutex from the store last, until its release. */
    private @Nullable Holder holder;

    /** When the store has last answered a request, in monotonic nanoseconds. */
    private @Nullable Long answeredAt;

    private boolean admitting;
    private boolean retired;

    private record Holder(LockDriver lock, LockOwnership ownership) {}

    LockEntry(LockEngine client, LockId.Lock key) {
        this.client = client;
        this.key = key;
        this.admission = client.options.fair() || key.readWrite()
                ? Admission.inOrder()
                : Admission.ofLeases(client.options.leasedRequests());
    }

    /** Adds a waiter, and returns its driver. Returns null if the caller must try again with the current entry. */
    @Nullable
    LockDriver enqueue(LockId id, Waiter waiter) {
        boolean shares = !client.options.fair() && !id.isReadWrite() && id.lease() == null;
        LockDriver lock;
        Turn turn;
        List<LockDriver> others;
        synchronized (this) {
            if (retired) {
                return null;
            }
            lock = shares && shared != null ? shared : new LockDriver(id, client, this);
            shared = shares ? lock : shared;
            turn = shares || !waiter.waits() ? null : admission.admit(lock, holder != null);
            others = waiter.mayTakeFirstAnswer() ? activeExcept(lock) : List.of();
            if (turn == null) {
                active.add(lock);
            }
        }
        // A call that may take the store's first answer must not find the lock busy because of this client's releases.
        CompletableFuture<?> releases = others.isEmpty() ? NOW : releasesOf(others);
        if (lock.join(waiter, turn == null ? releases : CompletableFuture.allOf(releases, turn.begins()))) {
            return lock;
        }
        synchronized (this) {
            shared = shared == lock ? null : shared; // it has just retired
        }
        return null;
    }

    private List<LockDriver> activeExcept(LockDriver own) {
        List<LockDriver> others = new ArrayList<>(active);
        others.remove(own);
        return others;
    }

    private static CompletableFuture<?> releasesOf(List<LockDriver> locks) {
        return LockDriver.releasesOf(locks.stream(), LockRequest::releaseAnswered);
    }

    /** See {@link Admission#successorsOf}. */
    synchronized List<LockDriver> successorsOf(LockDriver lock) {
        return admission.successorsOf(lock);
    }

    /** See {@link LockDriver#isHeldByThisThread}. */
    boolean isHeldByThisThread() {
        List<LockDriver> admitted;
        synchronized (this) {
            admitted = List.copyOf(active);
        }
        return admitted.stream().anyMatch(LockDriver::isHeldByThisThread);
    }

    /** Returns all drivers that are not retired. */
    synchronized List<LockDriver> drivers() {
        List<LockDriver> all = new ArrayList<>(active);
        all.addAll(admission.heldBack());
        return all;
    }

    // ---- what the drivers report ------------------------------------------------------------------------------------

    /** Notes that the store has put the driver's request into its queue. */
    void queued(LockDriver lock) {
        synchronized (this) {
            admission.queued(lock);
            answeredAt = client.timing.now();
        }
        refuseImpatient();
        admitOthers(true);
    }

    /** Notes that the store has granted the lock to this driver, before its caller gets the hold. */
    void granted(LockDriver lock, LockOwnership ownership) {
        Holder last;
        synchronized (this) {
            admission.leave(lock);
            answeredAt = client.timing.now();
            last = holder;
            holder = key.readWrite() ? null : new Holder(lock, ownership);
        }
        // The last holder has not released the mutex, so the store has lost it. Answers may arrive in any order.
        if (last != null && last.ownership().token() < ownership.token()) {
            last.lock().update(state -> {
                if (state.stillHolds(last.ownership().request())) {
                    state.lose("the store has granted it to the next caller");
                }
            });
        }
    }

    /** Lets the waiters that are held back learn of a grant, after its caller has got the hold. */
    void delivered() {
        refuseImpatient();
        admitOthers(true);
    }

    /** Notes that a request is about to be released in the store. If it has held the mutex, further waiters enter. */
    void releases(LockRequest request) {
        synchronized (this) {
            if (holder == null || holder.ownership().request() != request) {
                return;
            }
            holder = null;
        }
        admitOthers(true);
    }

    /**
     * Removes a driver, and with the last one this entry.
     *
     * @param storeAnswers false if the driver's last call has failed
     */
    void retired(LockDriver lock, boolean storeAnswers) {
        boolean wasActive;
        synchronized (this) {
            wasActive = active.remove(lock);
            shared = shared == lock ? null : shared;
            holder = holder != null && holder.lock() == lock ? null : holder;
            impatient.remove(lock);
            admission.leave(lock);
            if (active.isEmpty() && admission.heldBack().isEmpty()) {
                retired = true;
                client.forget(key, this);
            }
        }
        admitOthers(wasActive && storeAnswers);
    }

    /** One thread admits in a loop. With a store that answers at once, each answer would otherwise nest a call. */
    private void admitOthers(boolean storeAnswers) {
        synchronized (this) {
            if (admitting || admission.heldBack().isEmpty()) {
                return;
            }
            admitting = true;
        }
        for (Turn next = admitNext(); next != null; next = admitNext()) {
            if (storeAnswers && hasRival(next.lock())) {
                next.lock().update(LockState::storeAnswers);
            }
            next.begins().complete(null);
        }
    }

    private synchronized @Nullable Turn admitNext() {
        Turn next = admission.admitNext(holder != null);
        if (next == null) {
            admitting = false;
        } else {
            active.add(next.lock());
            impatient.remove(next.lock());
        }
        return next;
    }

    // ---- the end of a wait ------------------------------------------------------------------------------------------

    private synchronized @Nullable LockDriver ahead(LockDriver lock) {
        return admission.ahead(lock);
    }

    private synchronized boolean hasRival(LockDriver lock) {
        return admission.hasRival(lock);
    }

    /** Whether this client's other requests show that the lock is busy, even if this driver has no answer yet. */
    private synchronized boolean isKnownBusy(LockDriver lock, Waiter waiter) {
        boolean answeredMeanwhile = answeredAt != null && answeredAt - waiter.startedAt() > 0;
        // An earlier answer counts only for a call that has not given the store its full time.
        boolean answeredBefore = waiter.waits() && admission.isAnyQueued();
        return admission.hasRival(lock) && (holder != null || answeredBefore || answeredMeanwhile);
    }

    /** Returns why the lock is not known to be busy for a waiter that is held back. */
    private Optional<Outage> outageOf(LockDriver lock, LockDriver ahead) {
        return ahead.compute(state -> Optional.ofNullable(state.outage()))
                .or(() -> hasRival(lock)
                        ? Optional.empty()
                        : Optional.of(
                                new Outage("the lock store has not yet answered this client's earlier readers", null)));
    }

    /** See {@link LockState#refresh}. */
    void refresh(Waiter waiter) {
        LockDriver lock = waiter.driver();
        LockDriver ahead = ahead(lock);
        (ahead == null ? lock : ahead).update(LockState::refresh);
    }

    /** See {@link LockState#timeOut(Waiter)}. */
    void timeOut(Waiter waiter) {
        LockDriver lock = waiter.driver();
        LockDriver ahead = ahead(lock);
        if (ahead == null) {
            if (isKnownBusy(lock, waiter)) {
                lock.update(LockState::storeAnswers);
            }
            LockDriver.update(waiter, state -> state.timeOut(waiter));
        } else {
            Outage outage = outageOf(lock, ahead).orElse(null);
            LockDriver.update(waiter, state -> state.timeOut(waiter, outage));
        }
    }

    /** See {@link LockState#timeOutAfterAnswer}. */
    void timeOutAfterAnswer(Waiter waiter) {
        LockDriver lock = waiter.driver();
        LockDriver ahead;
        synchronized (this) {
            ahead = admission.ahead(lock);
            if (ahead != null) {
                impatient.put(lock, waiter); // first, because the store may answer at any moment
            }
        }
        Outage outage = ahead == null ? null : outageOf(lock, ahead).orElse(null);
        if (ahead != null && (outage == null || outage.cause() != null)) {
            LockDriver.update(waiter, state -> state.timeOut(waiter, outage));
        } else {
            LockDriver.update(waiter, state -> state.timeOutAfterAnswer(waiter));
        }
    }

    /** Tells the impatient waiters that the lock is busy, because the store has just answered one of their rivals. */
    private void refuseImpatient() {
        Map<LockDriver, Waiter> refused;
        synchronized (this) {
            if (impatient.isEmpty()) {
                return;
            }
            refused = new HashMap<>(impatient);
            refused.keySet().removeIf(lock -> !admission.hasRival(lock));
            impatient.keySet().removeAll(refused.keySet());
        }
        refused.values().forEach(waiter -> LockDriver.update(waiter, state -> state.timeOut(waiter, null)));
    }
}
