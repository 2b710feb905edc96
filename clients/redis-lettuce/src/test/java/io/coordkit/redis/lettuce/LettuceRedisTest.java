package io.coordkit.redis.lettuce;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.Locks;
import io.coordkit.lock.redis.RedisFence;
import io.coordkit.lock.redis.RedisLockOptions;
import io.coordkit.lock.redis.RedisLocks;
import io.coordkit.lock.redlock.RedlockLocks;
import io.coordkit.lock.redlock.RedlockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.RedisAccess;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lettuce clients of the caller, without Redisson on the class path. */
@Tag("platform")
class LettuceRedisTest {
    private static final Duration LONG_TTL = Duration.ofMinutes(10);
    private static final Duration MAX_WAIT = ofSeconds(20);
    private static final Duration FAR_BELOW_ANY_POLLING = ofSeconds(60);

    private static LockClient locks(RedisAccess redis) {
        return RedisLocks.on(
                redis, new RedisLockOptions(LockOptions.DEFAULTS.withTtl(LONG_TTL), false), CoordObserver.NONE);
    }

    @Test
    void redisson_isNotOnTheClassPath() {
        assertThatExceptionOfType(ClassNotFoundException.class)
                .isThrownBy(() -> Class.forName("org.redisson.api.RedissonClient"));
        assertThatExceptionOfType(ClassNotFoundException.class)
                .isThrownBy(() -> Class.forName("io.coordkit.redis.redisson.internal.RedissonProvider"));
    }

    @Test
    void callersClient_isUsedAndLeftOpen() throws Exception {
        RedisServer server = Servers.shared().redis();
        RedisClient client = RedisClient.create(server.uri());
        assertWakesWaiters(client, "callers-lettuce");
        assertThat(client.connect().sync().ping()).isEqualTo("PONG");
        client.shutdown();
    }

    /** The client's refresh of the topology is off, as it is by default. */
    @Test
    void callersClusterClient_wakesWaitersOnEveryShard() throws Exception {
        RedisCluster cluster = Servers.shared().redisCluster();
        RedisClusterClient client =
                RedisClusterClient.create(cluster.masters().get(1).uri());
        for (int i = 0; i < 6; i++) {
            assertWakesWaiters(client, "callers-lettuce:" + i);
        }
        assertThat(client.connect().sync().ping()).isEqualTo("PONG");
        client.shutdown();
    }

    private static void assertWakesWaiters(AbstractRedisClient client, String name) throws Exception {
        try (RedisAccess one = LettuceRedis.of(client);
                RedisAccess two = LettuceRedis.of(client);
                LockClient mine = locks(one);
                LockClient other = locks(two)) {
            Hold held = mine.mutex(name).acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = other.mutex(name).acquireAsync(LONG_TTL);
            assertThat(Patiently.tryAcquire(other.mutex(name), Duration.ofMillis(500)))
                    .isEmpty();
            held.close();
            try (Hold next = waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS)) {
                assertThat(next.token()).isGreaterThan(held.token());
            }
        }
    }

    @Test
    void otherClients_areRefused() {
        assertThatThrownBy(() -> RedisLocks.on(() -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must come from Coordkit");
    }

    @Test
    void fence_refusesOlderHolders_andThrowsExceptionsOfLettuce() throws Exception {
        RedisServer server = RedisServer.start();
        RedisClient client = RedisClient.create(server.uri());
        try (RedisAccess redis = LettuceRedis.of(client);
                LockClient locks = locks(redis)) {
            Hold older = locks.mutex("stock").acquire(MAX_WAIT);
            older.close();
            Hold newer = locks.mutex("stock").acquire(MAX_WAIT);
            newer.close();
            RedisFence fence = RedisFence.on(redis, 0);
            assertThat(fence.set("stock", "1", newer)).isTrue();
            assertThat(fence.set("stock", "2", older)).isFalse();
            assertThat(server.command("GET", "stock")).isEqualTo("1");
            server.kill9();
            assertThatThrownBy(() -> fence.enter("stock", newer)).isInstanceOf(RedisException.class);
        } finally {
            client.shutdown();
            server.close();
        }
    }

    @Test
    void fence_throwsAnExceptionOfLettuce_ifItsConnectionIsClosedDuringTheCall() throws Exception {
        try (RedisServer server = RedisServer.start();
                RedisClient client = RedisClient.create(server.uri())) {
            FutureTask<Boolean> call;
            try (RedisAccess redis = LettuceRedis.of(client);
                    LockClient locks = locks(redis)) {
                Hold hold = locks.mutex("stock").acquire(MAX_WAIT);
                hold.closeAndWait(MAX_WAIT);
                RedisFence fence = RedisFence.on(redis, 0);
                server.kill9(); // so Lettuce keeps the call in its buffer
                call = new FutureTask<>(() -> fence.enter("stock", hold));
                Thread caller = new Thread(call);
                caller.start();
                Patiently.await(
                        "the call waits", MAX_WAIT, () -> call.isDone() || caller.getState() == Thread.State.WAITING);
            }

            assertThatThrownBy(() -> call.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .cause()
                    .isInstanceOf(RedisException.class);
        }
    }

    @Test
    void redisThatWasDown_isConnectedLater() throws Exception {
        RedisServer server = RedisServer.start();
        RedisClient client = RedisClient.create(RedisURI.create(server.uri()));
        server.kill9();
        try (RedisAccess redis = LettuceRedis.of(client)) {
            assertThatThrownBy(() -> locks(redis)).isInstanceOf(BackendUnreachableException.class);
            server.restart();
            try (LockClient locks = locks(redis)) {
                locks.mutex("late").acquire(MAX_WAIT).close();
            }
        } finally {
            client.shutdown();
            server.close();
        }
    }

    @Test
    void missingClientLibrary_isNamed() {
        String uri = Servers.shared().redis().uri();
        assertThatThrownBy(() -> open(uri, "redisson"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("[lettuce]", "redisson");
        open(uri, "Lettuce").close();
    }

    private static LockClient open(String uri, String client) {
        return Locks.open(uri, new Settings("", Map.of("client", client)), CoordObserver.NONE);
    }

    @Test
    void redlock_usesCallersClients() throws Exception {
        List<RedisServer> servers = RedisServer.startSeveral(3);
        List<RedisClient> clients =
                servers.stream().map(server -> RedisClient.create(server.uri())).toList();
        assertThatThrownBy(() -> RedlockLocks.on(
                        clients.subList(0, 2).stream().map(LettuceRedis::of).toList()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("was given 2");
        List<RedisAccess> nodes = clients.stream().map(LettuceRedis::of).toList();
        try (LockClient locks = RedlockLocks.on(
                nodes,
                new RedlockOptions(ofSeconds(1), Duration.ofMillis(250)),
                LockOptions.DEFAULTS.withTtl(ofSeconds(1)),
                CoordObserver.NONE)) {
            locks.mutex("a").acquire(MAX_WAIT).close();
        }
        nodes.forEach(RedisAccess::close);
        clients.forEach(RedisClient::shutdown);
        servers.forEach(RedisServer::close);
    }

    /** A Lettuce client does not tell whether it uses sentinels, but their primary has replicas. */
    @Test
    void redlock_reportsNodeWithReplicas() {
        RedisServer primary = Servers.shared().redisSentinels().primary();
        List<RedisServer> others = RedisServer.startSeveral(2);
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            RedlockLocks.connect(
                            primary.uri(), others.get(0).uri(), others.get(1).uri())
                    .close();
        } finally {
            System.setErr(before);
            primary.command("DEL", "ckr:node");
            others.forEach(RedisServer::close);
        }
        assertThat(log.toString(StandardCharsets.UTF_8))
                .contains("Redlock node " + primary.uri() + " has replicas")
                .containsOnlyOnce("has replicas");
    }
}
