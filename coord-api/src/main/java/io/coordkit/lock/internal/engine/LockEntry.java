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
 * All {@link LockDriver}s of one lock name in one client. If the client is fair, or the lock is a read-write lock, each
 * caller has its own driver, and so its own position in the store's queue; {@link Admission} limits these. Otherwise the
 * callers that wait for a mutex with the same lease share one driver, beside that of the callers without a lease.
 *
 * <p>A waiter that is held back has no request that could show whether the store answers. So this class asks the oldest
 * admitted driver on its behalf. Thread-safe. No driver is called under the monitor.
 */
final class LockEntry {
    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    private final LockEngine client;
    private final LockId.Lock key;

    // All guarded by this.
    private final Admission admission = new Admission();
    /** The drivers that are neither held back nor retired. */
    private final Set<LockDriver> active = new HashSet<>();

    private final Map<LockId, LockDriver> shared = new HashMap<>();
    private boolean admitting;
    private boolean retired;

    LockEntry(LockEngine client, LockId.Lock key) {
        this.client = client;
        this.key = key;
    }

    /** Adds a waiter, and returns its driver. Returns null if the caller must try again with the current entry. */
    @Nullable
    LockDriver enqueue(LockId id, Waiter waiter) {
        boolean shares = !client.options.fair() && !id.isReadWrite() && (id.lease() == null || waiter.waits());
        LockDriver lock;
        Turn turn;
        List<LockDriver> others;
        synchronized (this) {
            if (retired) {
                return null;
            }
            lock = shares ? shared.computeIfAbsent(id, this::newDriver) : newDriver(id);
            turn = shares || !waiter.waits() ? null : admission.admit(lock);
            others = waiter.mayTakeFirstAnswer() ? activeExcept(id.isSeparate() ? null : lock) : List.of();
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
            shared.remove(id, lock);
        }
        return null;
    }

    private LockDriver newDriver(LockId id) {
        return new LockDriver(id, client, this);
    }

    private List<LockDriver> activeExcept(@Nullable LockDriver own) {
        List<LockDriver> others = new ArrayList<>(active);
        others.remove(own);
        return others;
    }

    private static CompletableFuture<?> releasesOf(List<LockDriver> locks) {
        return LockDriver.releasesOf(locks.stream(), LockRequest::releaseAnswered);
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
        }
        admitOthers(true);
    }

    /** Notes that the store has granted the lock to this driver. */
    void granted(LockDriver lock) {
        synchronized (this) {
            admission.leave(lock);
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
            shared.remove(lock.id(), lock);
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
            if (storeAnswers) {
                next.lock().update(LockState::storeAnswers);
            }
            next.begins().complete(null);
        }
    }

    private synchronized @Nullable Turn admitNext() {
        Turn next = admission.admitNext();
        if (next == null) {
            admitting = false;
        } else {
            active.add(next.lock());
        }
        return next;
    }

    // ---- the end of a wait ------------------------------------------------------------------------------------------

    private synchronized @Nullable LockDriver ahead(LockDriver lock) {
        return admission.ahead(lock);
    }

    private static Optional<Outage> outageOf(LockDriver lock) {
        return lock.compute(state -> Optional.ofNullable(state.outage()));
    }

    /** See {@link LockState#refresh}. */
    void refresh(LockDriver lock) {
        LockDriver ahead = ahead(lock);
        (ahead == null ? lock : ahead).update(LockState::refresh);
    }

    /** See {@link LockState#timeOut(Waiter)}. */
    void timeOut(LockDriver lock, Waiter waiter) {
        LockDriver ahead = ahead(lock);
        if (ahead == null) {
            lock.update(state -> state.timeOut(waiter));
        } else {
            Outage outage = outageOf(ahead).orElse(null);
            lock.update(state -> state.timeOut(waiter, outage));
        }
    }

    /** See {@link LockState#timeOutAfterAnswer}. */
    void timeOutAfterAnswer(LockDriver lock, Waiter waiter) {
        LockDriver ahead = ahead(lock);
        if (ahead != null && outageOf(ahead).isEmpty()) {
            lock.update(state -> state.timeOut(waiter, null));
        } else {
            lock.update(state -> state.timeOutAfterAnswer(waiter));
        }
    }
}
