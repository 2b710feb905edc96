package io.coordkit.lock.redis;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The effect of kill -9 on locks if Redis has no persistence. */
class RedisRestartTest {
    private static final Duration TTL = ofSeconds(2);
    private static final Duration MAX_WAIT = ofSeconds(60);

    private RedisServer server;
    private LockClient client;

    @BeforeEach
    void start() {
        server = RedisServer.start();
        client = RedisLocks.connect(server.uri(), LockOptions.DEFAULTS.withTtl(TTL), CoordObserver.NONE);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void tokens_neverGoBackWhenRedisRestartsEmpty() throws Exception {
        long before = 0;
        for (int restart = 0; restart < 3; restart++) {
            for (int i = 0; i < 50; i++) {
                try (Hold hold = client.mutex("sku").acquire(MAX_WAIT)) {
                    assertThat(hold.token()).isGreaterThan(before);
                    before = hold.token();
                }
            }
            server.kill9();
            server.restart();
        }
        try (Hold hold = client.mutex("sku").acquire(MAX_WAIT)) {
            assertThat(hold.token()).isGreaterThan(before);
        }
    }

    @Test
    void holdForgottenByRedis_isReportedLost() throws Exception {
        Hold held = client.mutex("sku").acquire(MAX_WAIT);
        CountDownLatch lost = new CountDownLatch(1);
        held.onLost(lost::countDown);
        server.kill9();
        server.restart();
        assertThat(lost.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        assertThat(held.isHeld()).isFalse();
        try (Hold next = client.mutex("sku").acquire(MAX_WAIT)) {
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    void waiter_getsLockAfterRestart() throws Exception {
        try (LockClient other =
                RedisLocks.connect(server.uri(), LockOptions.DEFAULTS.withTtl(TTL), CoordObserver.NONE)) {
            Hold held = client.mutex("sku").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = other.mutex("sku").acquireAsync(MAX_WAIT);
            assertThat(Patiently.tryAcquire(other.mutex("sku"), ofMillis(200))).isEmpty();
            server.kill9();
            server.restart();
            try (Hold next = waiting.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                assertThat(next.token()).isGreaterThan(held.token());
            }
        }
    }

    @Test
    void deadRedis_isUnreachable_andItsHoldsEndAtTheirDeadline() throws Exception {
        Hold held = client.mutex("sku").acquire(MAX_WAIT);
        CompletableFuture<Long> lostAt = new CompletableFuture<>();
        long deadline = System.nanoTime() + held.remaining().toNanos();
        held.onLost(() -> lostAt.complete(System.nanoTime()));
        server.kill9();
        assertThatThrownBy(() -> client.mutex("other").tryAcquire())
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining("other");
        Duration early = Duration.ofNanos(deadline - lostAt.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS));
        assertThat(early).as("how long before its deadline it was lost").isLessThan(Duration.ofMillis(1));
        server.restart();
        client.mutex("other").acquire(MAX_WAIT).close();
    }
}
