package io.coordkit.lock.redis;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.SingleServerConfig;

/** Wake-ups through Redisson clients of the caller. Polling would take 200 s. */
class RedissonWakeupsTest {
    private static final Duration LONG_TTL = ofMinutes(10);
    private static final Duration MAX_WAIT = ofSeconds(20);
    private static final Duration FAR_BELOW_ANY_POLLING = ofSeconds(60);
    private static RedisServer server;

    @BeforeAll
    static void start() {
        server = RedisServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void waitersOfDeadProcesses_doNotUseUpWakeUp() throws Exception {
        try (LockClient mine = connect(LONG_TTL);
                LockClient other = connect(LONG_TTL)) {
            Hold held = mine.mutex("dead").acquire(MAX_WAIT);
            RedissonClient redisson = redisson(server, "");
            for (int i = 0; i < 20; i++) {
                RedisLockBackend crashed =
                        RedisLockBackend.over(RedissonConnection.using(redisson), () -> {}, RedisPolicy.DEFAULTS);
                crashed.stand("dead", LONG_TTL, () -> {})
                        .request()
                        .toCompletableFuture()
                        .get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            }
            redisson.shutdown();
            CompletableFuture<Hold> waiting = waiter(other, "dead");
            held.close();
            waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
        }
    }

    @Test
    void callersNameMapper_appliesToWakeUps() throws Exception {
        RedissonClient redisson = redisson(server, "app1:");
        try (LockClient mine = using(redisson);
                LockClient other = using(redisson)) {
            Hold held = mine.mutex("mapped").acquire(MAX_WAIT);
            assertThat(server.command("KEYS", "*:l:mapped"))
                    .isEqualTo("app1:" + RedisKeys.of("mapped").lock());
            CompletableFuture<Hold> waiting = waiter(other, "mapped");
            held.close();
            waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
        } finally {
            redisson.shutdown();
        }
    }

    @Test
    void sentinels_primaryIsFound() throws Exception {
        Config config = new Config();
        config.useSentinelServers()
                .setMasterName(RedisSentinels.MASTER_NAME)
                .setSentinelAddresses(Servers.shared().redisSentinels().sentinels().stream()
                        .map(RedisServer::uri)
                        .toList());
        RedissonClient redisson = Redisson.create(config);
        try (LockClient mine = using(redisson);
                LockClient other = using(redisson)) {
            Hold held = mine.mutex("using").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = waiter(other, "using");
            held.close();
            waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
        } finally {
            redisson.shutdown();
        }
    }

    @Test
    void cluster_waitersOnEveryShardAreWoken() throws Exception {
        Config config = new Config();
        config.useClusterServers()
                .addNodeAddress(Servers.shared().redisCluster().masters().get(2).uri());
        RedissonClient redisson = Redisson.create(config);
        try (LockClient mine = using(redisson);
                LockClient other = using(redisson)) {
            for (int i = 0; i < 6; i++) {
                String name = "using:" + i;
                Hold held = mine.mutex(name).acquire(MAX_WAIT);
                CompletableFuture<Hold> waiting = waiter(other, name);
                held.close();
                waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS)
                        .close();
            }
        } finally {
            redisson.shutdown();
        }
    }

    /** Sets the NameMapper by reflection, because Redisson 3 has another type for it, and another place. */
    static RedissonClient redisson(RedisServer server, String prefix) throws ReflectiveOperationException {
        Config config = new Config();
        SingleServerConfig single = config.useSingleServer().setAddress(server.uri());
        Class<?> type = SingleServerConfig.class.getMethod("getNameMapper").getReturnType();
        Object mapper = Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, names) -> method.getName().equals("map")
                        ? prefix + names[0]
                        : names[0].toString().substring(prefix.length()));
        Object place = type.getPackageName().equals("org.redisson.api") ? single : config;
        place.getClass().getMethod("setNameMapper", type).invoke(place, mapper);
        return Redisson.create(config);
    }

    private static LockClient using(RedissonClient redisson) {
        return RedisLocks.using(redisson, LockOptions.DEFAULTS.withTtl(LONG_TTL), CoordObserver.NONE);
    }

    private static LockClient connect(Duration ttl) {
        return RedisLocks.connect(server.uri(), LockOptions.DEFAULTS.withTtl(ttl), CoordObserver.NONE);
    }

    /** A waiter whose request has reached Redis: a later request of the same client has been answered. */
    private static CompletableFuture<Hold> waiter(LockClient client, String name) throws InterruptedException {
        CompletableFuture<Hold> waiting = client.mutex(name).acquireAsync(LONG_TTL);
        assertThat(Patiently.tryAcquire(client.mutex(name), ofMillis(500))).isEmpty();
        return waiting;
    }
}
