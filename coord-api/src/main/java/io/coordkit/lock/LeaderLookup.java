package io.coordkit.lock;

import io.coordkit.lock.internal.engine.LeaderMarker;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds leaders for one lock client. Listing the {@link LeaderMarker}s can scan the whole store, so an address is
 * remembered for as long as the election's lock has the same grant. Thread-safe.
 */
final class LeaderLookup {
    private static final int MOST_ELECTIONS = 10_000;

    /** By the election's name; only leaders whose address is known. */
    private final Map<String, LeaderStatus> known = Collections.synchronizedMap(new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, LeaderStatus> eldest) {
            return size() > MOST_ELECTIONS;
        }
    });

    Optional<LeaderStatus> find(LockAdmin admin, String name) throws InterruptedException {
        LockStatus lock = admin.inspect(name).orElse(null);
        if (lock == null) {
            return Optional.empty();
        }
        LeaderStatus last = known.get(name);
        Optional<String> address = last != null && isSameGrant(last.lock(), lock)
                ? last.address()
                : LeaderMarker.addressOf(admin, name, lock.grant());
        LeaderStatus leader = new LeaderStatus(lock, address.orElse(null));
        if (address.isPresent()) {
            known.put(name, leader);
        }
        return Optional.of(leader);
    }

    /** The number alone can repeat in a store that has lost its data. */
    private static boolean isSameGrant(LockStatus one, LockStatus other) {
        return one.grant() == other.grant() && one.holder().equals(other.holder());
    }
}
