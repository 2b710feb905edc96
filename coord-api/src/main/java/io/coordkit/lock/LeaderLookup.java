package io.coordkit.lock;

import io.coordkit.lock.internal.engine.LeaderMarker;
import io.coordkit.lock.internal.engine.LeaderMarker.Published;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Finds leaders for one lock client. Listing the {@link LeaderMarker}s can scan the whole store, so concurrent
 * callers share one listing, and its result is remembered for as long as the election's lock has the same grant. Later
 * calls only inspect that marker, which a leader removes when its term begins to end. Thread-safe.
 */
final class LeaderLookup {
    private static final int MAX_ELECTIONS = 10_000;

    /** By the election's name; only leaders whose address is known. */
    private final Map<String, Known> known = Collections.synchronizedMap(new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Known> eldest) {
            return size() > MAX_ELECTIONS;
        }
    });

    private final Map<Term, FutureTask<Optional<Published>>> listings = new ConcurrentHashMap<>();

    private record Term(String election, long grant) {}

    private record Known(LockStatus lock, Published marker) {}

    Optional<LeaderStatus> find(LockAdmin admin, String name) throws InterruptedException {
        LockStatus lock = admin.inspect(name).orElse(null);
        if (lock == null) {
            return Optional.empty();
        }
        Known last = known.get(name);
        Optional<Published> marker;
        if (last != null && isSameGrant(last.lock(), lock)) {
            marker = admin.inspect(last.marker().name()).map(held -> last.marker());
        } else {
            marker = listed(admin, new Term(name, lock.grant()));
            marker.ifPresent(found -> known.put(name, new Known(lock, found)));
        }
        return Optional.of(new LeaderStatus(lock, marker.map(Published::address).orElse(null)));
    }

    private Optional<Published> listed(LockAdmin admin, Term term) throws InterruptedException {
        FutureTask<Optional<Published>> own =
                new FutureTask<>(() -> LeaderMarker.find(admin, term.election(), term.grant()));
        FutureTask<Optional<Published>> running = listings.putIfAbsent(term, own);
        if (running == null) {
            own.run();
            listings.remove(term);
        }
        try {
            return (running == null ? own : running).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InterruptedException interrupt) {
                if (running == null) {
                    throw interrupt;
                }
                return listed(admin, term); // it was another caller's interrupt
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        }
    }

    /** The number alone can repeat in a store that has lost its data. */
    private static boolean isSameGrant(LockStatus one, LockStatus other) {
        return one.grant() == other.grant() && one.holder().equals(other.holder());
    }
}
