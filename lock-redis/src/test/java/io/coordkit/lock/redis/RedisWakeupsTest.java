package io.coordkit.lock.redis;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisAddress.Topology;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A release reaches a waiter by notification in all these situations; polling would take 200 s. */
class RedisWakeupsTest {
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

    /** Each waiter is in a client of its own. In a cluster, each client listens on the shard of the lock's bucket. */
    @ParameterizedTest
    @EnumSource
    void release_wakesOneOfManyClients(Topology topology) throws Exception {
        String uri = switch (topology) {
            case STANDALONE -> Servers.shared().redis().uri();
            case SENTINEL -> Servers.shared().redisSentinels().uri();
            case CLUSTER -> Servers.shared().redisCluster().uri();
        };
        String name = "one of many " + topology;
        RedisKeys keys = RedisKeys.of(name);
        List<RedisLockBackend> backends = new ArrayList<>();
        try {
            for (int i = 0; i < 6; i++) {
                backends.add(RedisLockOpener.open(RedisAddress.parse(uri), Settings.NONE));
            }
            Candidacy holder = backends.get(0).stand(name, LONG_TTL, () -> {});
            assertThat(get(holder.request())).isInstanceOf(Answer.Granted.class);
            List<RedisMutexRequest> waiting = new ArrayList<>();
            List<CountDownLatch> woken = new ArrayList<>();
            for (RedisLockBackend backend : backends.subList(1, backends.size())) {
                List<CountDownLatch> wake = new CopyOnWriteArrayList<>(List.of(new CountDownLatch(1)));
                Candidacy candidacy =
                        backend.stand(name, LONG_TTL, () -> wake.get(0).countDown());
                assertThat(get(candidacy.request())).isInstanceOf(Answer.Pending.class);
                assertThat(wake.get(0).await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                        .as("woken when its channel is subscribed; from then on no wake-up is lost")
                        .isTrue();
                CountDownLatch next = new CountDownLatch(1);
                wake.set(0, next);
                woken.add(next);
                waiting.add((RedisMutexRequest) candidacy);
            }
            get(holder.abandon());
            List<String> left = server(topology, keys.queue())
                    .command("ZRANGE", keys.queue(), "0", "-1")
                    .lines()
                    .toList();
            assertThat(left).as("not woken").hasSize(waiting.size() - 1);
            for (int i = 0; i < waiting.size(); i++) {
                if (!left.contains(waiting.get(i).id())) {
                    assertThat(woken.get(i).await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                            .as("the request that was removed from the queue is woken")
                            .isTrue();
                    assertThat(get(waiting.get(i).request())).isInstanceOf(Answer.Granted.class);
                }
            }
        } finally {
            backends.forEach(RedisLockBackend::close);
            server(topology, keys.queue()).command("DEL", keys.lock(), keys.queue());
        }
    }

    private static RedisServer server(Topology topology, String key) {
        return switch (topology) {
            case STANDALONE -> Servers.shared().redis();
            case SENTINEL -> Servers.shared().redisSentinels().primary();
            case CLUSTER -> Servers.shared().redisCluster().masterOf(key);
        };
    }

    private static <T> T get(CompletionStage<T> answer) throws Exception {
        return answer.toCompletableFuture().get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** A thread that only tries is not queued in Redis, but its request is shared with the client's waiters. */
    @Test
    void waiterThatJoinsDuringTry_isWoken() throws Exception {
        try (LockClient mine = connect(LONG_TTL);
                LockClient other = connect(LONG_TTL)) {
            for (int i = 0; i < 10; i++) {
                Hold held = mine.mutex("tries").acquire(MAX_WAIT);
                AtomicBoolean done = new AtomicBoolean();
                FutureTask<Boolean> trying = new FutureTask<>(() -> {
                    while (!done.get()) {
                        other.mutex("tries").tryAcquire().ifPresent(Hold::close);
                    }
                    return true;
                });
                new Thread(trying).start();
                TimeUnit.MILLISECONDS.sleep(20);
                CompletableFuture<Hold> waiting = other.mutex("tries").acquireAsync(LONG_TTL);
                TimeUnit.MILLISECONDS.sleep(20);
                held.close();
                waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS)
                        .close();
                done.set(true);
                trying.get();
            }
        }
    }

    @Test
    void brokenSubscription_isRenewed_andWakesWaiters() throws Exception {
        try (LockClient mine = connect(LONG_TTL);
                LockClient other = connect(LONG_TTL)) {
            Hold held = mine.mutex("broken").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = waiter(other, "broken");
            server.command("CLIENT", "KILL", "TYPE", "PUBSUB");
            held.close();
            waiting.get(FAR_BELOW_ANY_POLLING.toMillis(), TimeUnit.MILLISECONDS).close();
        }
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
