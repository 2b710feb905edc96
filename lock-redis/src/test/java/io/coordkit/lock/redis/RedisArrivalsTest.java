package io.coordkit.lock.redis;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order of a mutex's waiters, also if the set of arrivals differs from the set of expiries. */
class RedisArrivalsTest {
    private static final Duration TTL = ofMinutes(10);
    private static final Duration MAX_WAIT = ofSeconds(60);

    private final RedisServer server = Servers.shared().redis();
    private final RedisKeys keys = RedisKeys.of("arrivals:" + UUID.randomUUID());
    private final String name = keys.lock().substring(keys.lock().indexOf("arrivals:"));
    private RedisLockBackend backend;
    private Candidacy holder;

    /** One request holds the lock, and the client's channel is subscribed. */
    @BeforeEach
    void open() throws Exception {
        backend = Patiently.open(() -> RedisLockOpener.open(RedisAddress.parse(server.uri()), Settings.NONE));
        holder = backend.stand(name, TTL, () -> {});
        assertThat(get(holder.request())).isInstanceOf(Answer.Granted.class);
        CompletableFuture<Boolean> subscribed = new CompletableFuture<>();
        Candidacy first = backend.stand(name, TTL, () -> subscribed.complete(true));
        get(first.request());
        get(subscribed);
        get(first.abandon());
    }

    @AfterEach
    void close() {
        backend.close();
        server.command("DEL", keys.lock(), keys.queue(), keys.arrivals());
    }

    @Test
    void waiter_keepsItsPosition_whenItRefreshesItsEntry() throws Exception {
        RedisRequest first = waiter(TTL);
        RedisRequest second = waiter(TTL.dividedBy(2));
        server.command("ZINCRBY", keys.queue(), "-" + ofMinutes(9).toMillis(), first.id());

        get(first.request());

        assertThat(server.command("ZRANGE", keys.queue(), "0", "0")).isEqualTo(second.id());
        assertServed(first, second);
    }

    @Test
    void waiterMissingFromTheArrivals_getsItsPositionWhenItIsFirstSeen() throws Exception {
        RedisRequest first = waiter(TTL);
        RedisRequest missing = waiterOnlyInTheQueue(TTL);
        RedisRequest third = waiter(TTL.dividedBy(2));

        assertServed(first, missing, third);
    }

    @Test
    void waiterThatIsOnlyInTheArrivals_getsNothing_andHidesNoOtherWaiter() throws Exception {
        RedisRequest removed = waiter(TTL);
        get(removed.request()); // puts it into the arrivals
        RedisRequest missing = waiterOnlyInTheQueue(TTL);
        server.command("ZREM", keys.queue(), removed.id());

        assertServed(missing);
    }

    @Test
    void arrivals_existOnlyIfTheExpiriesHaveAnotherOrder_andExpire() throws Exception {
        RedisRequest first = waiter(TTL);
        RedisRequest second = waiter(TTL.plusSeconds(1));
        assertThat(server.command("EXISTS", keys.arrivals())).isEqualTo("0");

        RedisRequest shorter = waiter(TTL.dividedBy(10));
        RedisRequest last = waiter(TTL.plusSeconds(2));

        assertThat(Long.parseLong(server.command("PTTL", keys.arrivals()))).isGreaterThan(TTL.toMillis());
        assertServed(first, second, shorter, last);
    }

    /** Release 8 shortens the entries of its own waiters if it finds another kind of ID in the queue. */
    @Test
    void storedId_endsWithAPlus() throws Exception {
        waiter(TTL);

        assertThat(server.command("ZRANGE", keys.queue(), "0", "-1")).endsWith("+");
    }

    private RedisRequest waiter(Duration ttl) throws Exception {
        RedisRequest request = (RedisRequest) backend.stand(name, ttl, () -> {});
        assertThat(get(request.request())).isInstanceOf(Answer.Pending.class);
        return request;
    }

    private RedisRequest waiterOnlyInTheQueue(Duration ttl) throws Exception {
        RedisRequest request = waiter(ttl);
        server.command("ZREM", keys.arrivals(), request.id());
        return request;
    }

    private void assertServed(RedisRequest... inOrder) throws Exception {
        get(holder.abandon());
        for (RedisRequest next : inOrder) {
            assertThat(server.command("GET", keys.lock())).startsWith(next.id() + " ");
            assertThat(get(next.request())).isInstanceOf(Answer.Granted.class);
            get(next.abandon());
        }
        assertThat(server.command("EXISTS", keys.lock(), keys.queue(), keys.arrivals()))
                .isEqualTo("0");
    }

    private static <T> T get(CompletionStage<T> answer) throws Exception {
        return answer.toCompletableFuture().get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }
}
