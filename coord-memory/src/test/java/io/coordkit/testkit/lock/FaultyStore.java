package io.coordkit.testkit.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The state that the faulty backends of one test share. */
final class FaultyStore {
    private final Map<String, Lock> locks = new ConcurrentHashMap<>();

    /** For how long a name is busy after its first use. */
    volatile Duration reservation = Duration.ZERO;

    Lock lock(String name) {
        return locks.computeIfAbsent(name, key -> new Lock(reservation));
    }

    Set<String> names() {
        return locks.keySet();
    }

    /** One lock. Guarded by itself. The lock client holds no guard while it calls a backend or is woken. */
    static final class Lock {
        /** The requests that wait, in the order in which they began to. */
        final List<FaultyCandidacy> waiting = new ArrayList<>();

        /** The requests of writers that wait. */
        final Set<FaultySharing.Request> waitingWriters = new LinkedHashSet<>();

        @Nullable
        FaultyCandidacy holder;

        long highest;
        long freeAt;
        long reservedUntil;
        int requests;
        boolean asleep; // wake-ups are dropped

        Lock(Duration reservation) {
            reservedUntil = System.nanoTime() + reservation.toNanos();
        }
    }
}
