package io.coordkit.lock.internal.backend;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The waiting requests of one client, by lock name and arrival. A store without a queue gives a free lock to whoever asks
 * first, which is mostly the thread that has just released it. So its backend lets a new request yield to these.
 * Thread-safe.
 *
 * @param <R> the backend's type of request
 */
public final class OwnWaiters<R> {
    private final Map<String, Set<R>> byName = new HashMap<>();

    /** Adds a request. Returns true if it is new, and an earlier one waits for the same lock. */
    public synchronized boolean add(String name, R request) {
        Set<R> waiters = byName.computeIfAbsent(name, any -> new LinkedHashSet<>());
        return waiters.add(request) && waiters.size() > 1;
    }

    public synchronized void remove(String name, R request) {
        Set<R> waiters = byName.get(name);
        if (waiters != null && waiters.remove(request) && waiters.isEmpty()) {
            byName.remove(name);
        }
    }

    public synchronized Optional<R> first(String name) {
        Set<R> waiters = byName.get(name);
        return waiters == null
                ? Optional.empty()
                : Optional.of(waiters.iterator().next());
    }
}
