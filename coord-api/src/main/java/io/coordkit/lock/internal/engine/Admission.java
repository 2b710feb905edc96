package io.coordkit.lock.internal.engine;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the waiters of one lock in one client may send their own requests to the store.
 *
 * <p>Only a limited number of them are admitted to the store. The others are held back, and follow in the order of their
 * calls. The limit has two reasons. Each request in the store's queue delays the callers of other clients. And on etcd and
 * ZooKeeper, each call reads the whole queue, so thousands of waiters would keep the store from renewing any lock.
 *
 * <p>Calls that time out are retried, which would keep the store overloaded. So a waiter that needs the lock alone is
 * also held back while {@link #MAX_UNANSWERED} requests have no answer.
 *
 * <p>The {@link LockEntry} synchronizes all access.
 */
final class Admission {
    /** More than the 200 threads of a usual web server, so that only a burst changes the order between clients. */
    private static final int MAX_IN_ORDER = 256;

    /** Costs no throughput, because these waiters get the lock one after the other. Readers do not. */
    private static final int MAX_UNANSWERED = 16;

    private final int places;
    private final boolean isInOrder;
    private final Set<LockDriver> admitted = new LinkedHashSet<>();
    private final Set<LockDriver> unanswered = new HashSet<>();
    private final Map<LockDriver, Turn> heldBack = new LinkedHashMap<>();

    /** @param begins must be completed when the driver is admitted, so that it sends its request */
    record Turn(LockDriver lock, CompletableFuture<Void> begins) {}

    private Admission(int places, boolean isInOrder) {
        this.places = places;
        this.isInOrder = isInOrder;
    }

    /** For a fair lock or a read-write lock, whose waiters are promised their order. */
    static Admission inOrder() {
        return new Admission(MAX_IN_ORDER, true);
    }

    /**
     * For the waiters with a lease of a mutex that is not fair. While their own client holds the mutex, one request is
     * enough to get it next. The others enter at the release, behind the clients that have come during the hold.
     */
    static Admission ofLeases(int places) {
        return new Admission(places, false);
    }

    /**
     * Admits the driver and returns null, or holds it back and returns its turn.
     *
     * @param isHeld whether this client holds the mutex
     */
    @Nullable
    Turn admit(LockDriver lock, boolean isHeld) {
        if (heldBack.isEmpty() && tryToAdmit(lock, isHeld)) {
            return null;
        }
        Turn turn = new Turn(lock, new CompletableFuture<>());
        heldBack.put(lock, turn);
        return turn;
    }

    /** Admits the driver that was held back first. Returns null if there is none, or if there is no room for it. */
    @Nullable
    Turn admitNext(boolean isHeld) {
        LockDriver first =
                heldBack.isEmpty() ? null : heldBack.keySet().iterator().next();
        return first == null || !tryToAdmit(first, isHeld) ? null : Objects.requireNonNull(heldBack.remove(first));
    }

    private boolean tryToAdmit(LockDriver lock, boolean isHeld) {
        boolean hasRoom = admitted.size() < (isHeld && !isInOrder ? 1 : places)
                && (lock.id().kind() == LockId.Kind.READ || unanswered.size() < MAX_UNANSWERED);
        if (hasRoom) {
            admitted.add(lock);
            unanswered.add(lock);
        }
        return hasRoom;
    }

    /** Notes that the store has put the driver's request into its queue. */
    void queued(LockDriver lock) {
        unanswered.remove(lock);
    }

    /** Forgets a driver that has got the lock, or has ended without it. */
    void leave(LockDriver lock) {
        admitted.remove(lock);
        unanswered.remove(lock);
        heldBack.remove(lock);
    }

    /**
     * Returns whether this waiter has a rival. A reader may only be behind readers that the store has not answered yet,
     * and then nothing says that the lock is busy.
     */
    boolean hasRival(LockDriver lock) {
        return lock.id().kind() != LockId.Kind.READ || isAnyQueued();
    }

    boolean isAnyQueued() {
        return admitted.size() > unanswered.size();
    }

    /**
     * Returns the drivers whose waiters may take over the request of the given one: the first that are held back, if they
     * want the same lease. There are several, because some waiters may just be leaving. Empty if the order is promised.
     */
    List<LockDriver> successorsOf(LockDriver lock) {
        return isInOrder || !admitted.contains(lock)
                ? List.of()
                : heldBack.keySet().stream()
                        .takeWhile(later -> later.id().equals(lock.id()))
                        .limit(2L * places)
                        .toList();
    }

    Collection<LockDriver> heldBack() {
        return heldBack.keySet();
    }

    /** Returns the oldest admitted driver if the given one is held back. */
    @Nullable
    LockDriver ahead(LockDriver lock) {
        return heldBack.containsKey(lock) && !admitted.isEmpty()
                ? admitted.iterator().next()
                : null;
    }
}
