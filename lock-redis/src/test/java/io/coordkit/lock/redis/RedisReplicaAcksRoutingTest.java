package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisEndpoint;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The separate connections of {@code replica-acks} follow the key to its primary. */
@Tag("topology")
class RedisReplicaAcksRoutingTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    @Test
    void redirectedRenewal_waitsForTheReplicaOfTheNewPrimary() {
        try (RedisCluster cluster = RedisCluster.start("--cluster-node-timeout", "600000");
                RedisLockBackend backend = Patiently.open(() -> RedisLockOpener.open(
                        RedisAddress.parse(cluster.uri()),
                        Settings.NONE,
                        RedisPolicy.of(RedisLockOptions.DEFAULTS, 1)))) {
            RedisKeys keys = RedisKeys.of("a");
            RedisServer from = cluster.masterOf(keys.lock());
            int target = (cluster.masters().indexOf(from) + 1) % 3;
            RedisServer to = cluster.masters().get(target);
            RedisServer replica = cluster.servers().get(target + 3);
            Candidacy held = backend.stand("a", Duration.ofMinutes(10), () -> {});
            Patiently.await(
                    "the lock is granted",
                    MAX_WAIT,
                    () -> held.request()
                            .handle((answer, failure) -> answer instanceof Answer.Granted)
                            .toCompletableFuture()
                            .join());

            String slot = from.command("CLUSTER", "KEYSLOT", keys.lock());
            to.command("CLUSTER", "SETSLOT", slot, "IMPORTING", from.command("CLUSTER", "MYID"));
            from.command("CLUSTER", "SETSLOT", slot, "MIGRATING", to.command("CLUSTER", "MYID"));
            for (String key : List.of(keys.lock(), keys.highWater(), RedisKeys.marker(keys.bucketNumber()))) {
                from.command("MIGRATE", "127.0.0.1", Integer.toString(to.port()), key, "0", "5000");
            }
            assertRenewalNeeds(replica, backend, held); // after ASK

            for (RedisServer node : List.of(to, from)) {
                node.command("CLUSTER", "SETSLOT", slot, "NODE", to.command("CLUSTER", "MYID"));
            }
            assertRenewalNeeds(replica, backend, held); // after MOVED
        }
    }

    private static void assertRenewalNeeds(RedisServer replica, RedisLockBackend backend, Candidacy held) {
        replica.pause();
        assertThatThrownBy(() -> renew(backend, held)).hasMessageContaining("0 of 1 required replicas");
        replica.resume();
        assertThat(renew(backend, held)).isInstanceOf(Renewal.Extended.class);
    }

    private static Renewal renew(RedisLockBackend backend, Candidacy held) {
        return backend.renew(List.of(held)).get(0).toCompletableFuture().join();
    }

    @Test
    void demotedPrimaryAndForgottenConnections_areLeft() throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.start();
                LockClient locks = Patiently.open(
                        () -> RedisLocks.connect(redis.uri(), RedisLockOptions.DEFAULTS, 1, CoordObserver.NONE))) {
            locks.mutex("a").acquire(MAX_WAIT).closeAndWait(MAX_WAIT);

            RedisServer next = redis.failOver();
            locks.mutex("b").acquire(MAX_WAIT);
            redis.network().forgetConnections();
            locks.mutex("c").acquire(MAX_WAIT);

            assertThat(next.command(
                            "EXISTS",
                            RedisKeys.of("b").lock(),
                            RedisKeys.of("c").lock()))
                    .isEqualTo("2");
        }
    }
}
