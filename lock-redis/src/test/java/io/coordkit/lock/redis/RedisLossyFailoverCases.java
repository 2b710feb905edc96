package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.Locks;
import io.coordkit.lock.redis.RedisFailoverCases.Application;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisEndpoint;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Failovers to a replica that lacks the locks. Each test has a lock client that was opened by URI, and one that uses a
 * client of the application.
 */
@Execution(ExecutionMode.CONCURRENT)
abstract class RedisLossyFailoverCases {
    /** Five times the grace period, and shorter than the time after which a client library gives up a connection. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(25);

    /** So long that no ordinary renewal takes part. */
    private static final LockOptions OPTIONS = LockOptions.DEFAULTS.withTtl(Duration.ofMinutes(10));

    private static final RedisKeys KEYS = RedisKeys.of("a");

    abstract Application application(RedisAddress address);

    @Test
    void primaryThatGoesSilent_isLeft() throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.start()) {
            locksAreReclaimed(redis.uri(), redis.primary(), () -> {
                redis.promoteReplica();
                redis.leadToReplica().pause();
                return redis.primary();
            });
        }
    }

    @Test
    void sentinelFailover() throws Exception {
        try (RedisSentinels redis = RedisSentinels.start()) {
            locksAreReclaimed(redis.uri(), redis.primary(), redis::failOver);
        }
    }

    @Test
    void clusterFailover() throws Exception {
        try (RedisCluster redis = RedisCluster.start()) {
            RedisServer primary = redis.masterOf(KEYS.lock());
            locksAreReclaimed(redis.uri(), primary, () -> redis.failOver(primary));
        }
    }

    @Test
    void primaryOfAClusterThatGoesSilent_isLeft() throws Exception {
        try (RedisCluster redis = RedisCluster.start()) {
            RedisServer primary = redis.masterOf(KEYS.lock());
            RedisServer replica = redis.servers()
                    .get(redis.servers().indexOf(primary) + redis.masters().size());
            Patiently.await(
                    "the replica follows",
                    () -> replica.info("master_link_status").equals("up"));
            locksAreReclaimed(redis.uri(), primary, () -> {
                Patiently.await(
                        "the replica lacks the locks",
                        () -> replica.info("master_repl_offset").equals(primary.info("master_repl_offset")));
                primary.pause();
                replica.command("CLUSTER", "FAILOVER", "TAKEOVER");
                return replica;
            });
        }
    }

    private void locksAreReclaimed(String uri, RedisServer old, Supplier<RedisServer> failOver) throws Exception {
        try (Application application = application(RedisAddress.parse(uri));
                LockClient byUri = Patiently.open(() -> RedisLocks.connect(uri, OPTIONS, CoordObserver.NONE));
                LockClient shared = Patiently.open(() ->
                        RedisLocks.on(application.redis(), new RedisLockOptions(OPTIONS, false), CoordObserver.NONE));
                Hold mutex = byUri.mutex("a").acquire(MAX_WAIT);
                Hold writer = shared.readWrite("a").write().acquire(MAX_WAIT)) {
            RedisLockContractTest.lose(old, "a");

            RedisServer next = failOver.get();

            Patiently.await(
                    "both reclaims",
                    MAX_WAIT,
                    () -> next.command("EXISTS", KEYS.lock(), KEYS.shared().get(0))
                            .equals("2"));
            assertThat(List.of(mutex, writer)).allMatch(Hold::isHeld);
        }
    }

    @Test
    void promotedReplicaThatHadToAcknowledge_hasNoGracePeriod() throws Exception {
        Settings settings = new Settings("", Map.of("replica-acks", "1", "grace-period", "1m"));
        try (RedisEndpoint redis = RedisEndpoint.start();
                LockClient client = Patiently.open(() -> Locks.open(redis.uri(), settings, CoordObserver.NONE))) {
            client.mutex("a").acquire(MAX_WAIT).closeAndWait(MAX_WAIT);

            redis.failOver();

            client.mutex("a").acquire(MAX_WAIT.multipliedBy(2)).close();
        }
    }
}
