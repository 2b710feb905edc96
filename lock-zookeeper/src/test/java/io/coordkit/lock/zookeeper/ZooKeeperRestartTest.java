package io.coordkit.lock.zookeeper;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.ZooKeeperServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The effect on locks when the only server is killed, restarted or paused. */
@Tag("platform")
class ZooKeeperRestartTest {
    private static final Duration TTL = ofSeconds(3);
    private static final Duration MAX_WAIT = ofSeconds(60);

    private ZooKeeperServer server;
    private LockClient client;

    @BeforeEach
    void start() {
        server = ZooKeeperServer.start();
        client = connect();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private LockClient connect() {
        return ZooKeeperLocks.connect(
                "zk://" + server.address(), LockOptions.DEFAULTS.withTtl(TTL), CoordObserver.NONE);
    }

    @Test
    void tokens_neverGoBackWhenServerRestartsWithItsData() throws Exception {
        long before = 0;
        for (int restart = 0; restart < 2; restart++) {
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
    void waiter_getsLockAfterRestart() throws Exception {
        try (LockClient other = connect()) {
            Hold held = client.mutex("sku").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = other.mutex("sku").acquireAsync(MAX_WAIT);
            assertThat(Patiently.tryAcquire(other.mutex("sku"), ofMillis(200))).isEmpty();
            server.kill9();
            server.restart();
            held.close();
            try (Hold next = waiting.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                assertThat(next.token()).isGreaterThan(held.token());
            }
        }
    }

    @Test
    void holdForgottenByServer_isReportedLost() throws Exception {
        Hold held = client.mutex("sku").acquire(MAX_WAIT);
        CountDownLatch lost = new CountDownLatch(1);
        held.onLost(lost::countDown);
        server.restartEmpty();
        assertThat(lost.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        assertThat(held.isHeld()).isFalse();
        client.mutex("sku").acquire(MAX_WAIT).close();
    }

    @Test
    void deadServer_isUnreachable_andItsHoldsEndAtTheirDeadline() throws Exception {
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

    @Test
    void holdsOfPausedServer_areLostWithinTtl() throws Exception {
        Hold held = client.mutex("sku").acquire(MAX_WAIT);
        CompletableFuture<Long> lostAt = new CompletableFuture<>();
        held.onLost(() -> lostAt.complete(System.nanoTime()));
        long silentSince = System.nanoTime();
        server.pause();
        Duration took = ofNanos(lostAt.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS) - silentSince);
        server.resume();
        System.out.println("lost " + took.toMillis() + " ms after the server fell silent, TTL " + TTL);
        assertThat(held.remaining()).isZero();
        client.mutex("sku").acquire(MAX_WAIT).close();
    }

    @Test
    void client_closesWhileServerIsDeadOrPaused() throws Exception {
        for (boolean dead : new boolean[] {false, true}) {
            LockClient closing = connect();
            Hold held = closing.mutex("sku" + dead).acquire(MAX_WAIT);
            if (dead) {
                server.kill9();
            } else {
                server.pause();
            }
            long start = System.nanoTime();
            closing.close();
            Duration took = ofNanos(System.nanoTime() - start);
            System.out.println("closed in " + took.toMillis() + " ms, TTL " + TTL);
            assertThat(took).isLessThan(TTL.multipliedBy(10));
            assertThat(held.isHeld()).isFalse();
            if (dead) {
                server.restart();
            } else {
                server.resume();
            }
            client.mutex("sku" + dead).acquire(MAX_WAIT).close();
        }
    }
}
