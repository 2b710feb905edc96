package io.coordkit.txn.twophase.internal.database;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Creates sets that keep only the latest elements, so that their memory is bounded. */
public final class LatestSet {
    private LatestSet() {}

    /** Returns an empty, thread-safe set. If it has more elements than the given number, it loses the oldest one. */
    public static <T> Set<T> of(int maxSize) {
        return Collections.synchronizedSet(Collections.newSetFromMap(new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<T, Boolean> eldest) {
                return size() > maxSize;
            }
        }));
    }
}
