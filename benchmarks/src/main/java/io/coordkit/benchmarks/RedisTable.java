package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.redlock.RedlockLocks;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;

/**
 * Compares the locks that users can take on Redis, by the number of acquires and releases per second. The column "bare"
 * does only the work that no lock can avoid in that row; see {@link RedisPeers}.
 */
final class RedisTable {
    private static final int CONTENDERS = 8;

    private final Map<String, Map<String, Double>> rows = new LinkedHashMap<>();

    /** Runs all comparisons, which takes about three minutes. */
    static RedisTable measure() throws Exception {
        RedisTable table = new RedisTable();
        try (RedisPeers peers = new RedisPeers(Network.direct())) {
            Map<String, Pair> each = new LinkedHashMap<>();
            each.put("Lettuce", peers.coordkitOverLettuce());
            each.put("Redisson", peers.coordkitOverRedisson());
            each.put("RLock", peers.rLock());
            each.put("Spring", peers.springIntegration());
            each.put("bare", peers.bareScripts());
            Rounds.warmUp(2, workers(each, Pair::ownNames), TimeUnit.SECONDS.toNanos(4));
            for (int threads : new int[] {1, 8, 64}) {
                table.rows.put(
                        "own names, " + threads + " threads", Rounds.compare(threads, workers(each, Pair::ownNames)));
            }
            Map<String, Workers> threads = workers(each, pair -> thread -> () -> pair.of("hot"));
            Pair local = RedisPeers.fairLocalLock();
            threads.put("bare", Pair.handedOver(CONTENDERS, () -> local));
            table.rows.put("one name, 8 threads", Rounds.compare(CONTENDERS, threads));
            Map<String, Workers> clients = new LinkedHashMap<>();
            clients.put("Lettuce", Pair.contended(CONTENDERS, peers::coordkitOverLettuce));
            clients.put("Redisson", Pair.contended(CONTENDERS, peers::coordkitOverRedisson));
            clients.put("RLock", Pair.contended(CONTENDERS, peers::rLock));
            clients.put("Spring", Pair.contended(CONTENDERS, peers::springIntegration));
            clients.put("bare", peers.bareMessages(CONTENDERS));
            // No other row uses the code with which clients wait for each other.
            Rounds.warmUp(CONTENDERS, clients, TimeUnit.SECONDS.toNanos(5));
            table.rows.put("one name, 8 clients", Rounds.compare(CONTENDERS, clients));
            each.put("Lettuce", Pair.reentrant(peers.locksOverLettuce()));
            each.put("Redisson", Pair.reentrant(peers.locksOverRedisson()));
            Rounds.warmUp(2, workers(each, Pair::ownNames), TimeUnit.SECONDS.toNanos(1));
            for (int count : new int[] {1, 8}) {
                table.rows.put(
                        "reentrant, " + count + " threads", Rounds.compare(count, workers(each, Pair::ownNames)));
            }
        }
        return table;
    }

    /** Spring's lock has its default type, which sends no messages. */
    static Comparison besideSpring(Network network, Duration warmUp) throws Exception {
        return beside(peers -> peers.springIntegration(RedisLockType.SPIN_LOCK), network, warmUp);
    }

    static Comparison besideRLock(Network network, Duration warmUp) throws Exception {
        return beside(RedisPeers::rLock, network, warmUp);
    }

    /** Eight clients with reentrant locks, which they release at once. Both sides wait for the release. */
    static Comparison oneNameBesideRLock(Network network, Duration warmUp) throws Exception {
        try (RedisPeers peers = new RedisPeers(network)) {
            Workers coordkit = Pair.contended(CONTENDERS, () -> Pair.reentrant(peers.locksWithDefaults()));
            Workers redisson = Pair.contended(CONTENDERS, peers::rLock);
            Comparison.warmUp(CONTENDERS, coordkit, redisson, warmUp);
            return Comparison.ofRounds(CONTENDERS, coordkit, redisson, Rounds.USUAL_ROUND);
        }
    }

    /** Eight threads with reentrant locks of their own. Both sides wait for the release. */
    private static Comparison beside(Function<RedisPeers, Pair> peer, Network network, Duration warmUp)
            throws Exception {
        try (RedisPeers peers = new RedisPeers(network)) {
            return Comparison.ofOwnLocks(
                    CONTENDERS, Pair.reentrant(peers.locksWithDefaults()), peer.apply(peers), warmUp);
        }
    }

    /**
     * Eight threads with reentrant locks of their own, on three servers. Both sides use Redisson clients with default
     * settings, have a watchdog, and wait for the release.
     */
    @SuppressWarnings("deprecation") // Redisson has no other implementation of Redlock
    static Comparison redlockBesideRedisson(Network network, Duration warmUp) throws Exception {
        try (RedisPeers first = new RedisPeers(network);
                RedisPeers second = new RedisPeers(network);
                RedisPeers third = new RedisPeers(network);
                LockClient locks = RedlockLocks.using(List.of(first.redisson(), second.redisson(), third.redisson()))) {
            List<RedissonClient> nodes = List.of(first.redisson(), second.redisson(), third.redisson());
            Pair redisson = (name, held) -> Pair.lockAndUnlock(
                    new org.redisson.RedissonRedLock(nodes.stream()
                            .map(node -> node.getLock("redisson:" + name))
                            .toArray(RLock[]::new)),
                    held);
            locks.mutex("first").acquire(Duration.ofMinutes(1)).close(); // new servers do not vote for 30 s
            return Comparison.ofOwnLocks(CONTENDERS, Pair.reentrant(locks), redisson, warmUp);
        }
    }

    private static Map<String, Workers> workers(Map<String, Pair> pairs, Function<Pair, Workers> work) {
        Map<String, Workers> all = new LinkedHashMap<>();
        pairs.forEach((name, pair) -> all.put(name, work.apply(pair)));
        return all;
    }

    void print() {
        System.out.printf(
                "%n%-24s %10s %10s %10s %10s %10s %9s %9s%n",
                "Redis, pairs per second", "Lettuce", "Redisson", "RLock", "Spring", "bare", "x RLock", "x bare");
        rows.forEach((row, results) -> {
            StringBuilder line = new StringBuilder(String.format("%-24s", row));
            for (String peer : List.of("Lettuce", "Redisson", "RLock", "Spring", "bare")) {
                line.append(String.format(Locale.ROOT, " %10.0f", results.get(peer)));
            }
            line.append(ratio(results, "RLock")).append(ratio(results, "bare"));
            System.out.println(line);
        });
    }

    private static String ratio(Map<String, Double> results, String peer) {
        return String.format(
                Locale.ROOT, " %9.2f", results.getOrDefault("Lettuce", 0.0) / results.getOrDefault(peer, 0.0));
    }
}
