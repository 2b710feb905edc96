package io.coordkit.lock.redis;

import static java.time.Duration.ofSeconds;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.lettuce.LettuceRedis;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisServer;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The subscriptions of waiters follow their slot to another primary. The client belongs to the caller and does not
 * refresh its view of the cluster by itself, as is the default of Lettuce.
 */
@Tag("platform")
class LettuceClusterChangesTest {
    private static final Duration MAX_WAIT = ofSeconds(60);

    @Test
    void waiters_areWokenAtTheNewPrimary_afterAMoveAndAfterAFailover() throws Exception {
        try (RedisCluster cluster = RedisCluster.start("--cluster-node-timeout", "600000")) {
            RedisClusterClient lettuce =
                    RedisClusterClient.create(cluster.masters().get(0).uri());
            try (RedisAccess one = LettuceRedis.of(lettuce);
                    RedisAccess two = LettuceRedis.of(lettuce);
                    LockClient mine = connect(one);
                    LockClient other = connect(two)) {
                RedisServer from = cluster.masterOf(RedisKeys.of("a").lock());
                RedisServer to = cluster.masters().stream()
                        .filter(master -> master != from)
                        .findFirst()
                        .orElseThrow();
                Hold held = mine.mutex("a").acquire(MAX_WAIT);
                CompletableFuture<Hold> waiting = other.mutex("a").acquireAsync(MAX_WAIT);
                awaitListener(from);
                move(RedisKeys.of("a"), from, to);
                awaitListener(to);
                held.close();
                Hold next = waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);

                waiting = mine.mutex("a").acquireAsync(MAX_WAIT);
                awaitListener(to);
                RedisServer replica = cluster.servers().get(cluster.servers().indexOf(to) + 3);
                // Only from here on, a server that does not answer for a moment counts as dead.
                cluster.servers().forEach(node -> node.command("CONFIG", "SET", "cluster-node-timeout", "2000"));
                to.kill9();
                awaitListener(replica);
                next.close();
                waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).close();
            } finally {
                lettuce.shutdown();
            }
        }
    }

    private static LockClient connect(RedisAccess redis) {
        return RedisLocks.on(
                redis, new RedisLockOptions(LockOptions.DEFAULTS.withTtl(ofSeconds(30)), false), CoordObserver.NONE);
    }

    private static void awaitListener(RedisServer server) {
        Patiently.await(
                "a subscription at " + server,
                MAX_WAIT,
                () -> server.command("PUBSUB", "CHANNELS").contains("ck:"));
    }

    /** Moves a slot with all its keys. */
    private static void move(RedisKeys keys, RedisServer from, RedisServer to) {
        String slot = from.command("CLUSTER", "KEYSLOT", keys.lock());
        to.command("CLUSTER", "SETSLOT", slot, "IMPORTING", from.command("CLUSTER", "MYID"));
        from.command("CLUSTER", "SETSLOT", slot, "MIGRATING", to.command("CLUSTER", "MYID"));
        for (String key : List.of(keys.highWater(), keys.lock(), keys.queue())) {
            from.command("MIGRATE", "127.0.0.1", Integer.toString(to.port()), key, "0", "5000");
        }
        for (RedisServer node : List.of(to, from)) {
            node.command("CLUSTER", "SETSLOT", slot, "NODE", to.command("CLUSTER", "MYID"));
        }
    }
}
