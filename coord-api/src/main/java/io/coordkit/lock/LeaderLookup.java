package io.coordkit.lock;

import io.coordkit.lock.internal.engine.LeaderMarker;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Finds leaders for one lock client. Listing the {@link LeaderMarker}s can scan the whole store, so an address is
 * remembered for as long as the election's lock has the same grant, and concurrent callers share one listing.
 * Thread-safe.
 */
final class LeaderLookup {
    private static final int MAX_ELECTIONS = 10_000;

    /** By the election's name; only leaders whose address is known. */
    private final Map<String, LeaderStatus> known = Collections.synchronizedMap(new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, LeaderStatus> eldest) {
            return size() > MAX_ELECTIONS;
        }
    });

    private final Map<Term, FutureTask<Optional<String>>> listings = new ConcurrentHashMap<>();

    private record Term(String election, long grant) {}

    Optional<LeaderStatus> find(LockAdmin admin, String name) throws InterruptedException {
        LockStatus lock = admin.inspect(name).orElse(null);
        if (lock == null) {
            return Optional.empty();
        }
        LeaderStatus last = known.get(name);
        Optional<String> address = last != null && isSameGrant(last.lock(), lock)
                ? last.address()
                : listed(admin, new Term(name, lock.grant()));
        LeaderStatus leader = new LeaderStatus(lock, address.orElse(null));
        if (address.isPresent()) {
            known.put(name, leader);
        }
        return Optional.of(leader);
    }

    private Optional<String> listed(LockAdmin admin, Term term) throws InterruptedException {
        FutureTask<Optional<String>> own =
                new FutureTask<>(() -> LeaderMarker.addressOf(admin, term.election(), term.grant()));
        FutureTask<Optional<String>> running = listings.putIfAbsent(term, own);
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
