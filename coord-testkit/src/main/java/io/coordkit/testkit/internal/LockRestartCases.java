package io.coordkit.testkit.internal;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.TestServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The effect on locks when their only server is killed or paused. Each test has a server of its own. */
public abstract class LockRestartCases {
    protected static final Duration TTL = ofSeconds(3);
    protected static final Duration MAX_WAIT = ofSeconds(60);

    protected TestServer server;
    protected LockClient client;

    protected LockRestartCases() {}

    protected abstract TestServer startServer();

    /** Opens a client of {@link #server}. */
    protected abstract LockClient connect(LockOptions options);

    protected final LockClient connect(Duration ttl) {
        return connect(LockOptions.DEFAULTS.withTtl(ttl));
    }

    /** Makes the server lose all its data. */
    protected void forgetLocks() {
        server.kill9();
        server.restartEmpty();
    }

    @BeforeEach
    protected final void start() {
        server = startServer();
        client = connect(TTL);
    }

    @AfterEach
    protected final void stop() {
        client.close();
        server.close();
    }

    @Test
    protected void tokens_neverGoBackWhenTheServerRestarts() throws Exception {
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
        assertThat(nextToken()).isGreaterThan(before);
    }

    @Test
    protected void waiter_getsLockAfterRestart() throws Exception {
        try (LockClient other = connect(TTL)) {
            Hold held = client.mutex("sku").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = waitingIn(other);
            server.kill9();
            server.restart();
            held.close();
            try (Hold next = get(waiting)) {
                assertThat(next.token()).isGreaterThan(held.token());
            }
        }
    }

    @Test
    protected void holdForgottenByTheServer_isReportedLost_andWaiterGetsLock() throws Exception {
        try (LockClient other = connect(TTL)) {
            Hold held = client.mutex("sku").acquire(MAX_WAIT);
            Future<Long> lostAt = lostAt(held);
            CompletableFuture<Hold> waiting = waitingIn(other);
            forgetLocks();
            get(lostAt);
            assertThat(held.isHeld()).isFalse();
            get(waiting).close();
            client.mutex("sku").acquire(MAX_WAIT).close();
        }
    }

    @Test
    protected void deadServer_isUnreachable_andItsHoldsEndAtTheirDeadline() throws Exception {
        Hold held = client.mutex("sku").acquire(MAX_WAIT);
        long deadline = System.nanoTime() + held.remaining().toNanos();
        Future<Long> lostAt = lostAt(held);
        server.kill9();
        assertUnreachable();
        Duration early = Duration.ofNanos(deadline - get(lostAt));
        assertThat(early).as("how long before its deadline it was lost").isLessThan(ofMillis(1));
        server.restart();
        client.mutex("other").acquire(MAX_WAIT).close();
    }

    @Test
    protected void pausedServer_isUnreachable_andItsHoldsEnd() throws Exception {
        Hold held = client.mutex("sku").acquire(MAX_WAIT);
        Future<Long> lostAt = lostAt(held);
        server.pause();
        assertUnreachable();
        get(lostAt);
        server.resume();
        assertThat(held.remaining()).isZero();
        assertThat(nextToken()).isGreaterThan(held.token());
    }

    /** Lets another client wait for the lock {@code sku}, which must be taken. */
    protected static CompletableFuture<Hold> waitingIn(LockClient other) throws InterruptedException {
        CompletableFuture<Hold> waiting = other.mutex("sku").acquireAsync(MAX_WAIT);
        assertThat(Patiently.tryAcquire(other.mutex("sku"), ofSeconds(1))).isEmpty();
        return waiting;
    }

    protected static <T> T get(Future<T> result) throws Exception {
        return result.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    protected final long nextToken() throws InterruptedException {
        try (Hold hold = client.mutex("sku").acquire(MAX_WAIT)) {
            return hold.token();
        }
    }

    private void assertUnreachable() {
        assertThatThrownBy(() -> client.mutex("other").tryAcquire())
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining("other");
    }

    private static Future<Long> lostAt(Hold hold) {
        CompletableFuture<Long> lostAt = new CompletableFuture<>();
        hold.onLost(() -> lostAt.complete(System.nanoTime()));
        return lostAt;
    }
}
