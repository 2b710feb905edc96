package io.coordkit.testkit.lock;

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

    Lock lock(String name) {
        return locks.computeIfAbsent(name, key -> new Lock());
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
        long reservedUntil = System.nanoTime();
        int requests;
        boolean asleep; // wake-ups are dropped
    }
}
