package io.coordkit.lock.redis;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A release hands the lock over to the first waiting request, which need not ask for it. */
class RedisHandOverTest {
    /** Nothing renews the requests of these tests, so their TTL is longer than any test. */
    private static final Duration TTL = ofMinutes(5);

    private static final Duration MAX_WAIT = ofSeconds(60);

    private final RedisServer server = Servers.shared().redis();
    private final String name = "hand-over:" + UUID.randomUUID();
    private final String key = RedisKeys.of(name).lock();
    private final Semaphore wakeUps = new Semaphore(0);
    private RedisLockBackend backend;
    private Candidacy holder;
    private RedisMutexRequest waiting;

    /** One request holds the lock, and another waits with a subscribed channel. */
    @BeforeEach
    void open() throws Exception {
        backend = RedisLockOpener.open(RedisAddress.parse(server.uri()), Settings.NONE);
        holder = backend.stand(name, TTL, () -> {});
        assertThat(get(holder.request())).isInstanceOf(Answer.Granted.class);
        waiting = (RedisMutexRequest) backend.stand(name, TTL, wakeUps::release);
        assertThat(get(waiting.request())).isInstanceOf(Answer.Pending.class);
        awaitWakeUp();
        assertThat(get(waiting.request())).isInstanceOf(Answer.Pending.class);
    }

    @AfterEach
    void close() {
        backend.close();
        server.command(
                "DEL", key, RedisKeys.of(name).queue(), RedisKeys.of(name).arrivals());
    }

    private void awaitWakeUp() throws InterruptedException {
        assertThat(wakeUps.tryAcquire(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private static <T> T get(CompletionStage<T> answer) throws Exception {
        return answer.toCompletableFuture().get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** The client then need not ask again when its own last release is acknowledged. */
    @Test
    void waiter_knowsWhetherAnotherClientHasTheLock() throws Exception {
        assertThat(waiting.isBehindOthers()).isFalse();
        try (RedisLockBackend other = RedisLockOpener.open(RedisAddress.parse(server.uri()), Settings.NONE)) {
            Candidacy waitsForOther = other.stand(name, TTL, () -> {});
            assertThat(get(waitsForOther.request())).isInstanceOf(Answer.Pending.class);
            assertThat(waitsForOther.isBehindOthers()).isTrue();
            get(waitsForOther.abandon());
        }
    }

    @Test
    void waiter_isGivenLock_noLongerThanStoreKeepsIt() throws Exception {
        Duration pause = ofSeconds(1);
        TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        assertThat(get(waiting.request()))
                .as("keeps its queue entry and its expiry")
                .isInstanceOf(Answer.Pending.class);
        TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        wakeUps.drainPermits(); // a new subscription also wakes the waiter
        get(holder.abandon());
        awaitWakeUp();
        String value = server.command("GET", key);
        assertThat(value).as("handed over without another request").startsWith(waiting.id() + " ");
        long asked = System.nanoTime();
        CompletionStage<Answer> answer = waiting.request();
        assertThat(answer.toCompletableFuture())
                .as("answered without a call to Redis")
                .isDone();
        Answer.Granted granted = (Answer.Granted) get(answer);
        assertThat(value).endsWith(" " + granted.grant());
        long keptMillis = Long.parseLong(server.command("PTTL", key).strip());
        Duration since = Duration.ofNanos(System.nanoTime() - asked);
        assertThat(granted.validFor()).isGreaterThan(TTL.dividedBy(2)).isLessThan(TTL);
        assertThat(granted.validFor().minus(since)).isLessThanOrEqualTo(Duration.ofMillis(keptMillis));
        get(waiting.abandon());
        assertThat(server.command("EXISTS", key).strip()).isEqualTo("0");
    }

    @Test
    void waiterWithoutMessage_findsItsLockWhenItAsks() throws Exception {
        backend.wakeups().remove(waiting);
        get(holder.abandon());
        assertThat(get(waiting.request())).isInstanceOf(Answer.Granted.class);
        assertThat(Long.parseLong(server.command("PTTL", key).strip()))
                .as("the request renews the TTL")
                .isGreaterThan(TTL.toMillis() / 2);
    }

    /** This happens when the waiter's process was paused, or the network delivered the message late. */
    @Test
    void lateMessage_doesNotTakeLockFromNextHolder() throws Exception {
        long over = ((Answer.Granted) get(holder.request())).grant() - 1;
        String channel = RedisKeys.CHANNEL_PREFIX
                + waiting.id().substring(0, waiting.id().indexOf(':'));
        assertThat(server.command("PUBLISH", channel, waiting.id() + " " + over).strip())
                .isEqualTo("1");
        awaitWakeUp();
        assertThat(get(waiting.request())).isInstanceOf(Answer.Pending.class);
    }

    @Test
    void requestThatDoesNotWait_isGivenNothing() throws Exception {
        Candidacy once = backend.stand(name, TTL, () -> {});
        assertThat(get(once.requestOnce())).isInstanceOf(Answer.Pending.class);
        get(waiting.abandon());
        get(holder.abandon());
        assertThat(server.command("EXISTS", key).strip()).isEqualTo("0");
        get(once.abandon());
    }

    /**
     * Otherwise a lock could be handed over among requests that are all being abandoned, and no other request could get
     * it.
     */
    @Test
    void waiterThatLeavesUnaware_wakesNextWithoutGivingLock() throws Exception {
        Candidacy next = backend.stand(name, TTL, wakeUps::release);
        assertThat(get(next.request())).isInstanceOf(Answer.Pending.class);
        get(holder.abandon());
        awaitWakeUp();
        get(waiting.abandon());
        awaitWakeUp();
        assertThat(server.command("EXISTS", key).strip()).isEqualTo("0");
        assertThat(get(next.request())).isInstanceOf(Answer.Granted.class);
        get(next.abandon());
    }

    @Test
    void deadWaiter_delaysNextAtMostForItsQueueEntry() throws Exception {
        get(waiting.abandon());
        Candidacy dead = backend.stand(name, ofSeconds(10), () -> {}); // ignores that it gets the lock
        try (LockClient next = RedisLocks.connect(server.uri())) {
            assertThat(get(dead.request())).isInstanceOf(Answer.Pending.class);
            var served = next.mutex(name).acquireAsync(MAX_WAIT);
            get(holder.abandon());
            assertThat(server.command("GET", key)).startsWith(((RedisRequest) dead).id() + " ");
            assertThat(Long.parseLong(server.command("PTTL", key).strip())).isBetween(1L, 10_000L);
            Hold hold = served.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(get(dead.request())).isInstanceOf(Answer.Pending.class);
            hold.close();
        }
    }
}
