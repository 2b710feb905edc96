package io.coordkit.lock.internal.engine;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The drivers of one lock in one client, if each holder needs a request of its own in the store.
 *
 * <p>A waiter for a fair lock or a read-write lock also has its own position in the store's queue. On etcd and
 * ZooKeeper, each call reads that whole queue, so thousands of waiters would keep the store from renewing any lock.
 * Therefore at most {@link #MOST_WAITING} of them are admitted to the store. The others are held back, and follow in
 * the order of their calls. Calls that time out are repeated, which would keep the store overloaded. So a waiter that
 * needs the lock alone is also held back while {@link #MOST_UNANSWERED} requests have no answer. Thread-safe.
 */
final class SeparateRequests {
    /** More than the 200 threads of a usual web server, so that only a burst changes the order between clients. */
    private static final int MOST_WAITING = 256;

    /** Costs no throughput, because these waiters get the lock one after the other. Readers do not. */
    private static final int MOST_UNANSWERED = 16;

    private final Set<LockDriver> drivers = ConcurrentHashMap.newKeySet();

    // All guarded by this. No driver is called under the monitor.
    private final Set<LockDriver> admitted = new LinkedHashSet<>();
    private final Set<LockDriver> unanswered = new HashSet<>();
    private final Map<LockDriver, CompletableFuture<Void>> heldBack = new LinkedHashMap<>();
    private boolean admitting;

    /** Returns all drivers that are not retired. The set may be changed. */
    Set<LockDriver> drivers() {
        return drivers;
    }

    /** Returns a future that completes when the driver may send its request, or when its only waiter has left. */
    CompletableFuture<Void> admit(LockDriver lock, Waiter waiter) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        synchronized (this) {
            if (heldBack.isEmpty() && tryToAdmit(lock)) {
                turn.complete(null);
            } else {
                heldBack.put(lock, turn);
            }
        }
        var unusedAnswer = waiter.result().whenComplete((hold, failure) -> {
            if (failure == null && hold.isPresent()) {
                leave(lock);
            } else if (endHoldingBack(lock)) {
                turn.complete(null);
                admitOthers(false);
            }
        });
        var unusedEnd = lock.ended().thenRun(() -> leave(lock));
        return turn;
    }

    private synchronized boolean tryToAdmit(LockDriver lock) {
        boolean hasRoom = admitted.size() < MOST_WAITING
                && (lock.id().kind() == LockId.Kind.READ || unanswered.size() < MOST_UNANSWERED);
        if (hasRoom) {
            admitted.add(lock);
            unanswered.add(lock);
        }
        return hasRoom;
    }

    /** Notes that the store has put the driver's request into its queue. */
    void queued(LockDriver lock) {
        synchronized (this) {
            unanswered.remove(lock);
        }
        admitOthers(true);
    }

    private synchronized boolean endHoldingBack(LockDriver lock) {
        return heldBack.remove(lock) != null;
    }

    /** Returns the oldest admitted driver if the given one is held back. It knows whether the store answers. */
    synchronized @Nullable LockDriver ahead(LockDriver lock) {
        return heldBack.containsKey(lock) && !admitted.isEmpty()
                ? admitted.iterator().next()
                : null;
    }

    private void leave(LockDriver lock) {
        synchronized (this) {
            admitted.remove(lock);
            unanswered.remove(lock);
        }
        admitOthers(!lock.hasGivenUpRelease());
    }

    /** One thread admits in a loop. With a store that answers at once, each answer would otherwise nest a call. */
    private void admitOthers(boolean storeAnswers) {
        synchronized (this) {
            if (admitting || heldBack.isEmpty()) {
                return;
            }
            admitting = true;
        }
        for (Map.Entry<LockDriver, CompletableFuture<Void>> next = admitNext(); next != null; next = admitNext()) {
            if (storeAnswers) {
                next.getKey().update(LockState::storeAnswers);
            }
            next.getValue().complete(null);
        }
    }

    private synchronized Map.@Nullable Entry<LockDriver, CompletableFuture<Void>> admitNext() {
        LockDriver first =
                heldBack.isEmpty() ? null : heldBack.keySet().iterator().next();
        if (first == null || !tryToAdmit(first)) {
            admitting = false;
            return null;
        }
        return Map.entry(first, Objects.requireNonNull(heldBack.remove(first)));
    }
}
