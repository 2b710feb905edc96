package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The replicas lag, a client requests a lock, and the primary dies. After the failover, a second client requests the
 * same lock. Each test counts the holders by default and with {@code replica-acks=1}, for {@code scripts/fault-table}.
 */
@Tag("faults")
@Tag("topology")
class RedisLaggingReplicaFaultTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    /** So long that no renewal tells the first holder of its loss during the test. */
    private static final RedisLockOptions OPTIONS =
            new RedisLockOptions(LockOptions.DEFAULTS.withTtl(Duration.ofMinutes(30)), false);

    /** Names in one bucket, which have the same primary in a cluster. */
    private static final List<String> NAMES = IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "lock:" + i)
            .filter(name -> RedisKeys.of(name).bucket().equals(RedisKeys.of("").bucket()))
            .limit(4)
            .toList();

    String library() {
        return "Redisson";
    }

    @Test
    void sentinelFailover_givesNoLockTwoHolders() throws Exception {
        try (RedisSentinels redis = RedisSentinels.start()) {
            countHolders("sentinels", redis.uri(), redis.primary(), redis.replicas(), () -> {});
        }
    }

    @Test
    void clusterFailover_givesNoLockTwoHolders() throws Exception {
        try (RedisCluster redis = RedisCluster.start("--cluster-node-timeout", "5000")) {
            RedisServer primary = redis.masterOf(RedisKeys.of(NAMES.get(0)).lock());
            RedisServer replica = redis.servers().get(redis.servers().indexOf(primary) + 3);
            countHolders("cluster", redis.uri(), primary, List.of(replica), () -> {
                Patiently.await(
                        "the replica takes over",
                        MAX_WAIT,
                        () -> replica.info("role").equals("master"));
                primary.restart(); // the new primary needs a replica
            });
        }
    }

    private void countHolders(
            String topology, String uri, RedisServer primary, List<RedisServer> replicas, Runnable recovery)
            throws Exception {
        try (LockClient firstByDefault = connect(uri, 0);
                LockClient secondByDefault = connect(uri, 0);
                LockClient first = connect(uri, 1);
                LockClient second = connect(uri, 1)) {
            Hold acknowledged = first.mutex(NAMES.get(0)).acquire(MAX_WAIT);

            replicas.forEach(RedisServer::pause);
            primary.command("CLIENT", "KILL", "TYPE", "replica"); // otherwise the writes wait in the replicas' sockets
            Optional<Hold> earlyByDefault = tryLock(firstByDefault, NAMES.get(1));
            Optional<Hold> early = tryLock(first, NAMES.get(2));
            primary.kill9();
            replicas.forEach(RedisServer::resume);
            recovery.run();

            secondByDefault.mutex(NAMES.get(3)).acquire(MAX_WAIT).close(); // the grace period is over
            long byDefault = holders(
                    earlyByDefault, Patiently.tryAcquire(secondByDefault.mutex(NAMES.get(1)), Duration.ofSeconds(1)));
            long withAcks =
                    holders(early, Optional.of(second.mutex(NAMES.get(2)).acquire(MAX_WAIT)));
            String row = "| %s | %s | %d | %d |%n".formatted(topology, library(), byDefault, withAcks);
            System.out.print("FAULT " + row);
            Files.writeString(Path.of("target", "replica-faults-" + topology + ".md"), row);

            assertThat(byDefault).as("holders by default").isEqualTo(1);
            assertThat(withAcks).as("holders with replica-acks").isEqualTo(1);
            assertThat(Patiently.tryAcquire(second.mutex(acknowledged.name()), Duration.ofSeconds(1)))
                    .as("an acknowledged lock survives the failover")
                    .isEmpty();
        }
    }

    private static LockClient connect(String uri, int replicaAcks) {
        return Patiently.open(() -> RedisLocks.connect(uri, OPTIONS, replicaAcks, CoordObserver.NONE));
    }

    private static Optional<Hold> tryLock(LockClient locks, String name) throws InterruptedException {
        try {
            return locks.mutex(name).tryAcquire();
        } catch (LockUnreachableException e) {
            return Optional.empty();
        }
    }

    private static long holders(Optional<Hold> early, Optional<Hold> late) {
        return Stream.concat(early.stream(), late.stream()).filter(Hold::isHeld).count();
    }
}
