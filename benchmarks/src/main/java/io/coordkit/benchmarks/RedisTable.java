package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.redlock.RedlockLocks;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;

/** Compares reentrant locks on Redis and Redlock with their peers, by the number of acquires and releases per second. */
final class RedisTable {
    private static final int CONTENDERS = 8;

    private RedisTable() {}

    /** Spring's lock has its default type, which sends no messages. */
    static Comparison besideSpring(Network network, Duration warmUp) throws Exception {
        return beside(RedisPeers::springIntegration, network, warmUp);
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
}
