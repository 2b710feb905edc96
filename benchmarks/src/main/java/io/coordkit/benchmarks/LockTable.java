package io.coordkit.benchmarks;

import static io.coordkit.benchmarks.Pair.WAIT;

import io.coordkit.benchmarks.PeerTable.Row;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Permit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;

/**
 * The further kinds of lock on Redis, beside Redisson's. Each side has one client with default settings. Both wait for
 * their releases, except for Coordkit's permits, which cannot.
 */
final class LockTable {
    private static final int PERMITS = 12;
    private static final Duration LEASE = Duration.ofSeconds(30);

    static final List<Row> ROWS = List.of(
            row("Tries", "8 threads try one busy lock", 8, LockTable::tries),
            row("Lease", "8 threads with their own locks, and a lease of 30 s", 8, LockTable::leases),
            row("Semaphore", "16 threads share 12 permits, and keep each for 2 ms", 16, LockTable::permits),
            row("ReadWrite", "8 threads share a read-write lock, with nine reads to one write", 8, LockTable::reads),
            row("Multi", "8 threads with their own multi-locks of 3", 8, LockTable::multiLocks));

    private LockTable() {}

    private record Sides(Workers coordkit, Workers redisson) {}

    private interface Kind {
        Sides on(RedisPeers peers) throws InterruptedException;
    }

    private static Row row(String name, String work, int threads, Kind kind) {
        PeerTable.Measurement measurement = (network, warmUp) -> {
            try (RedisPeers peers = new RedisPeers(network)) {
                Sides sides = kind.on(peers);
                Comparison.warmUp(threads, sides.coordkit(), sides.redisson(), warmUp);
                return Comparison.ofRounds(threads, sides.coordkit(), sides.redisson(), Rounds.USUAL_ROUND);
            }
        };
        return new Row(name, work, "Redisson", PeerTable.twice(measurement, 8));
    }

    private static Sides tries(RedisPeers peers) throws InterruptedException {
        var _ = peers.locksWithDefaults().mutex("busy").acquire(WAIT); // until its client closes
        peers.redisson().getLock("busy").lock();
        LockClient ours = peers.locksWithDefaults();
        RedissonClient redisson = peers.redisson();
        return new Sides(
                thread -> () -> requireRefusal(ours.mutex("busy").tryAcquire().isPresent()),
                thread -> () -> requireRefusal(redisson.getLock("busy").tryLock()));
    }

    private static void requireRefusal(boolean isAcquired) {
        if (isAcquired) {
            throw new IllegalStateException("The lock has two holders. The measurement is not valid");
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // nothing happens in between that could fail
    private static Sides leases(RedisPeers peers) {
        LockClient ours = peers.locksWithDefaults();
        RedissonClient redisson = peers.redisson();
        return new Sides(
                thread -> () -> ours.mutex("own:" + thread)
                        .withLease(LEASE)
                        .acquire(WAIT)
                        .closeAndWait(WAIT),
                thread -> () -> {
                    RLock lock = redisson.getLock("own:" + thread);
                    lock.lock(LEASE.toSeconds(), TimeUnit.SECONDS);
                    lock.unlock();
                });
    }

    private static Sides permits(RedisPeers peers) {
        LockClient ours = peers.locksWithDefaults();
        RPermitExpirableSemaphore redisson = peers.redisson().getPermitExpirableSemaphore("permits");
        redisson.trySetPermits(PERMITS);
        return new Sides(
                thread -> () -> {
                    try (Permit _ = ours.semaphore("permits", PERMITS).acquire(WAIT)) {
                        BusyLock.work(BusyLock.INSIDE);
                    }
                },
                thread -> () -> {
                    String permit = redisson.acquire(LEASE.toSeconds(), TimeUnit.SECONDS);
                    BusyLock.work(BusyLock.INSIDE);
                    redisson.release(permit);
                });
    }

    private static Sides reads(RedisPeers peers) {
        LockClient ours = peers.locksWithDefaults();
        RedissonClient redisson = peers.redisson();
        return new Sides(
                thread -> () -> readOrWrite(ours.readWrite("shared").asReadWriteLock()),
                thread -> () -> readOrWrite(redisson.getReadWriteLock("shared")));
    }

    private static void readOrWrite(ReadWriteLock lock) {
        lockAndUnlock(ThreadLocalRandom.current().nextInt(10) == 0 ? lock.writeLock() : lock.readLock());
    }

    private static Sides multiLocks(RedisPeers peers) {
        LockClient ours = peers.locksWithDefaults();
        RedissonClient redisson = peers.redisson();
        return new Sides(
                thread -> () -> lockAndUnlock(ours.multiLock(names(thread)).asReentrantMultiLock()),
                thread -> () -> lockAndUnlock(redisson.getMultiLock(
                        names(thread).stream().map(redisson::getLock).toArray(RLock[]::new))));
    }

    private static List<String> names(int thread) {
        return List.of("a:" + thread, "b:" + thread, "c:" + thread);
    }

    private static void lockAndUnlock(Lock lock) {
        Pair.lockAndUnlock(lock, () -> {});
    }
}
