package io.coordkit.lock.redis;

import static io.coordkit.testkit.Patiently.await;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A primary is killed by kill -9, and the sentinels promote a replica. */
class RedisSentinelTest {
    private static final Duration LONG_TTL = ofSeconds(59); // longer than any failover
    private static final Duration RENEWED = LONG_TTL.minusSeconds(8); // a renewal comes every third of it
    private static final Duration SHORT_TTL = ofSeconds(2); // shorter
    private static final Duration MAX_WAIT = ofMinutes(2);

    @Test
    void failover_keepsHoldsOrReportsThemLost_andServesWaiters() throws Exception {
        try (Servers own = Servers.own();
                LockClient withLongTtl = connect(own, LONG_TTL);
                LockClient hasty = connect(own, SHORT_TTL);
                LockClient others = connect(own, SHORT_TTL)) {
            RedisSentinels redis = own.redisSentinels();
            RedisServer first = redis.primary();
            List<RedisServer> replicas = redis.replicas();

            Hold kept = withLongTtl.mutex("kept").acquire(MAX_WAIT);
            Hold expiring = hasty.mutex("expiring").acquire(MAX_WAIT);
            CountDownLatch expired = new CountDownLatch(1);
            expiring.onLost(expired::countDown);
            CompletableFuture<Hold> waiting = others.mutex("expiring").acquireAsync(MAX_WAIT);
            assertThat(Patiently.tryAcquire(others.mutex("expiring"), ofMillis(500)))
                    .isEmpty();
            await("the replicas have it", MAX_WAIT, () -> replicas.stream().allMatch(replica -> has(replica, "kept")));

            replicas.forEach(RedisServer::pause);
            first.command("CLIENT", "KILL", "TYPE", "replica"); // otherwise the writes wait in the replicas' sockets
            Hold vanishing = withLongTtl.mutex("vanishing").acquire(MAX_WAIT);
            long killedAt = System.nanoTime();
            first.kill9();
            replicas.forEach(RedisServer::resume);

            assertThat(expired.await(MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .as("the holder whose TTL was shorter than the failover is notified")
                    .isTrue();
            try (Hold next = waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)) {
                System.out.println("Sentinel failover: the waiter was in " + (System.nanoTime() - killedAt) / 1_000_000
                        + " ms after kill -9");
                assertThat(next.token()).isGreaterThan(expiring.token());
            }
            assertThat(redis.primary()).isNotSameAs(first);
            await("the lock that was on no replica is reclaimed", MAX_WAIT, () -> has(redis.primary(), "vanishing"));
            vanishing.check();
            await(
                    "the lock that was on the replica needs a renewal",
                    MAX_WAIT,
                    () -> kept.remaining().compareTo(RENEWED) < 0);
            await(
                    "the lock that was on the replica is renewed there",
                    MAX_WAIT,
                    () -> kept.remaining().compareTo(RENEWED) > 0);
            kept.check();
            assertThat(others.mutex("kept").tryAcquire()).isEmpty();
        }
    }

    private static boolean has(RedisServer server, String name) {
        return server.command("EXISTS", RedisKeys.of(name).lock()).equals("1");
    }

    private static LockClient connect(Servers servers, Duration ttl) {
        return RedisLocks.connect(
                servers.redisSentinels().uri(), LockOptions.DEFAULTS.withTtl(ttl), CoordObserver.NONE);
    }
}
