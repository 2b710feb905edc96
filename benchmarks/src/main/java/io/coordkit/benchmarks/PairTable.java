package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Compares Coordkit's locks on one store with the lock of the store's client library, by the number of acquires and
 * releases per second.
 *
 * @param store the name of the store
 * @param coordkit creates a client of Coordkit
 * @param peer the name of the other lock
 * @param ofPeer creates a client of the other lock
 * @param writes makes two writes to the store, one after the other
 */
record PairTable(String store, Supplier<Pair> coordkit, String peer, Supplier<Pair> ofPeer, Pair writes) {
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** Measures up to 64 threads with locks of their own, and 8 clients that compete for one lock. */
    RateTable measure() throws Exception {
        return measure(8, 64, 8, 1);
    }

    /** Measures ten times as many threads and clients. */
    RateTable measureGrowth() throws Exception {
        return measure(80, 640);
    }

    private RateTable measure(int clients, int... threadCounts) throws Exception {
        RateTable table = new RateTable(store + ", pairs per second");
        Map<String, Workers> own = RateTable.programs(Pair.ownNames(coordkit.get()), peer, Pair.ownNames(ofPeer.get()));
        Rounds.warmUp(2, own, WARM_UP_NANOS);
        own.put("2 writes", Pair.ownNames(writes));
        for (int threads : threadCounts) {
            table.measure("own names, threads: " + threads, threads, own);
        }
        Map<String, Workers> one =
                RateTable.programs(Pair.contended(clients, coordkit), peer, Pair.contended(clients, ofPeer));
        Rounds.warmUp(clients, one, WARM_UP_NANOS);
        table.measure("one name, clients: " + clients, clients, one);
        return table;
    }
}
