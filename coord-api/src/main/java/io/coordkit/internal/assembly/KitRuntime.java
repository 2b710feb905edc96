package io.coordkit.internal.assembly;

import io.coordkit.internal.Stores;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** What the components of one {@link ServiceDescription} learn and share while they open and run. Thread-safe. */
public final class KitRuntime {
    final Stores stores;

    /** The open participants in this process that the service calls itself. */
    final Map<String, AutoCloseable> endpoints = new ConcurrentSkipListMap<>();

    /** The schemas of the first connection of the service's database, by its URL. */
    final Map<String, List<String>> searchPaths = new ConcurrentHashMap<>();

    /** See {@link PartContext#isFirstToReport}. */
    final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** The kinds of ID tables that {@link MovedIds} has not found in the service's database. */
    final Set<String> missingIdTables = ConcurrentHashMap.newKeySet();

    KitRuntime(Stores stores) {
        this.stores = stores;
    }

    /** Adds a participant in this process. The coordinators that open later can call it. */
    public void addEndpoint(String participant, AutoCloseable endpoint) {
        endpoints.put(participant, endpoint);
    }
}
