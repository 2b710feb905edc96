package io.coordkit.lock.internal.engine;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the waiters of one lock in one client may send their own requests to the store.
 *
 * <p>On etcd and ZooKeeper, each call reads the lock's whole queue, so thousands of waiters would keep the store from
 * renewing any lock. Therefore at most {@link #MAX_WAITING} of them are admitted to the store. The others are held back,
 * and follow in the order of their calls. Calls that time out are repeated, which would keep the store overloaded. So a
 * waiter that needs the lock alone is also held back while {@link #MAX_UNANSWERED} requests have no answer.
 *
 * <p>The {@link LockEntry} synchronizes all access.
 */
final class Admission {
    /** More than the 200 threads of a usual web server, so that only a burst changes the order between clients. */
    private static final int MAX_WAITING = 256;

    /** Costs no throughput, because these waiters get the lock one after the other. Readers do not. */
    private static final int MAX_UNANSWERED = 16;

    private final Set<LockDriver> admitted = new LinkedHashSet<>();
    private final Set<LockDriver> unanswered = new HashSet<>();
    private final Map<LockDriver, Turn> heldBack = new LinkedHashMap<>();

    /** @param begins must be completed when the driver is admitted, so that it sends its request */
    record Turn(LockDriver lock, CompletableFuture<Void> begins) {}

    /** Admits the driver and returns null, or holds it back and returns its turn. */
    @Nullable
    Turn admit(LockDriver lock) {
        if (heldBack.isEmpty() && tryToAdmit(lock)) {
            return null;
        }
        Turn turn = new Turn(lock, new CompletableFuture<>());
        heldBack.put(lock, turn);
        return turn;
    }

    /** Admits the driver that was held back first. Returns null if there is none, or if there is no room for it. */
    @Nullable
    Turn admitNext() {
        LockDriver first =
                heldBack.isEmpty() ? null : heldBack.keySet().iterator().next();
        return first == null || !tryToAdmit(first) ? null : Objects.requireNonNull(heldBack.remove(first));
    }

    private boolean tryToAdmit(LockDriver lock) {
        boolean hasRoom = admitted.size() < MAX_WAITING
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
