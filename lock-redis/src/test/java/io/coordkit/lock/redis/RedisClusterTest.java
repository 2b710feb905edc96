package io.coordkit.lock.redis;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Effects on locks that only a cluster has: silent shards and moving slots. */
@Tag("extended")
class RedisClusterTest {
    /** Longer than a busy machine may delay a renewal. */
    private static final Duration TTL = ofSeconds(18);

    private static final Duration MAX_WAIT = ofSeconds(60);
    private static final int LOCKS = 60;

    @Test
    void silentShard_losesOnlyItsOwnLocks() throws Exception {
        try (RedisCluster cluster = RedisCluster.start(
                        "--cluster-node-timeout", "600000", "--cluster-require-full-coverage", "no");
                LockClient client = connect(cluster.uri());
                LockClient others = connect(cluster.uri())) {
            RedisServer silent = cluster.masters().get(1);
            List<Hold> doomed = new ArrayList<>();
            List<Hold> safe = new ArrayList<>();
            for (int i = 0; i < LOCKS; i++) {
                Hold hold = client.mutex("shard:" + i).acquire(MAX_WAIT);
                boolean there = cluster.masterOf(RedisKeys.of(hold.name()).lock()) == silent;
                (there ? doomed : safe).add(hold);
            }
            assertThat(doomed).isNotEmpty();
            CountDownLatch told = new CountDownLatch(doomed.size());
            doomed.forEach(hold -> hold.onLost(told::countDown));
            silent.pause();
            try {
                assertThat(told.await(TTL.toSeconds() * 5, TimeUnit.SECONDS)).isTrue();
                Patiently.awaitRenewal(safe.get(0));
                assertThat(others.mutex(safe.get(0).name()).tryAcquire()).isEmpty();
                safe.forEach(Hold::check); // all were renewed since the pause, because it is longer than the TTL
                safe.get(1).close();
                others.mutex(safe.get(1).name()).acquire(MAX_WAIT).close();
            } finally {
                silent.resume();
            }
            for (Hold lost : doomed) {
                try (Hold next = others.mutex(lost.name()).acquire(MAX_WAIT)) {
                    assertThat(next.token()).isGreaterThan(lost.token());
                }
            }
        }
    }

    /** While a slot moves, the keys of one lock are on two nodes, and both answer TRYAGAIN. */
    @Test
    void movingSlot_delaysItsLocks_andLostShardStopsOthersOnlyWithFullCoverage() throws Exception {
        try (RedisCluster cluster = RedisCluster.start("--cluster-node-timeout", "600000");
                LockClient client = connect(cluster.uri())) {
            String name = nameOn(cluster, 0);
            client.mutex(name).acquire(MAX_WAIT).close(); // leaves the bucket's high-water mark
            String highWater = RedisKeys.of(name).highWater();
            RedisServer from = cluster.masters().get(0);
            RedisServer to = cluster.masters().get(2);
            String slot = from.command("CLUSTER", "KEYSLOT", highWater);
            to.command("CLUSTER", "SETSLOT", slot, "IMPORTING", from.command("CLUSTER", "MYID"));
            from.command("CLUSTER", "SETSLOT", slot, "MIGRATING", to.command("CLUSTER", "MYID"));
            assertThatThrownBy(() -> client.mutex(name).tryAcquire())
                    .isInstanceOf(LockUnreachableException.class)
                    .hasMessageContaining("TRYAGAIN");
            CompletableFuture<Hold> waiting = client.mutex(name).acquireAsync(MAX_WAIT);
            from.command("MIGRATE", "127.0.0.1", Integer.toString(to.port()), highWater, "0", "5000");
            for (RedisServer node : List.of(to, from)) {
                node.command("CLUSTER", "SETSLOT", slot, "NODE", to.command("CLUSTER", "MYID"));
            }
            waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).close();

            // Only from here on, a server that does not answer for a moment counts as dead.
            cluster.servers().forEach(node -> node.command("CONFIG", "SET", "cluster-node-timeout", "2000"));
            cluster.servers().get(4).kill9(); // the replica, then its master
            cluster.masters().get(1).kill9();
            String other = nameOn(cluster, 2);
            Patiently.await(
                    "the cluster to fail",
                    MAX_WAIT,
                    () -> to.command("CLUSTER", "INFO").contains("cluster_state:fail"));
            assertThatThrownBy(() -> client.mutex(other).tryAcquire())
                    .isInstanceOf(LockUnreachableException.class)
                    .hasMessageContaining("CLUSTERDOWN");
            for (int node : new int[] {0, 2, 3, 5}) {
                cluster.servers().get(node).command("CONFIG", "SET", "cluster-require-full-coverage", "no");
            }
            client.mutex(other).acquire(MAX_WAIT).close();
        }
    }

    private static String nameOn(RedisCluster cluster, int master) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "moved:" + i)
                .filter(name -> cluster.masterOf(RedisKeys.of(name).lock())
                        == cluster.masters().get(master))
                .findFirst()
                .orElseThrow();
    }

    private static LockClient connect(String uri) {
        return RedisLocks.connect(uri, LockOptions.DEFAULTS.withTtl(TTL), CoordObserver.NONE);
    }
}
