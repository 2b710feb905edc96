package io.coordkit.lock.redis;

import static io.coordkit.lock.redis.RecordedCalls.repeat;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.LockStatus;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** A client that gets no answer sends its call again, and the network can deliver the first copy late. */
class RedisLateRequestTest {
    private static final Duration TTL = ofMinutes(2);
    private static final RecordedCalls CALLS = new RecordedCalls();

    private static RedisServer server;
    private static RedissonClient redisson;
    private static LockBackend backend;

    private final String name = "late:" + UUID.randomUUID();
    private final String key = RedisKeys.of(name).lock();
    private Candidacy request;

    @BeforeAll
    static void open() {
        server = Servers.shared().redis();
        Config config = new Config();
        config.useSingleServer()
                .setAddress(server.uri())
                .setConnectionMinimumIdleSize(1)
                .setTimeout(30_000);
        redisson = Redisson.create(config);
        backend = RedisLockBackend.over(
                CALLS.record(RedissonConnection.using(redisson)), () -> {}, RedisLockContractTest.withoutWatch(0));
    }

    @AfterAll
    static void close() {
        backend.close();
        redisson.shutdown();
    }

    @BeforeEach
    void createRequest() {
        request = backend.stand(name, TTL, () -> {});
    }

    @AfterEach
    void release() {
        join(request.abandon());
    }

    @Test
    void lateRequest_doesNotShortenLease() throws Exception {
        Callable<Object> late = sent(request.request());
        join(request.keepFor(ofHours(1)));
        repeat(late);
        assertThat(left()).isGreaterThan(ofMinutes(50));
    }

    @Test
    void requestRepeatedAfterLease_hasSameGrant() {
        Answer first = join(request.request());
        join(request.keepFor(ofHours(1)));
        assertThat(join(request.request())).isEqualTo(first);
    }

    @Test
    void lateCallsAfterRelease_blockForOneTtlAtMost() throws Exception {
        join(request.request());
        Callable<Object> lease = sent(request.keepFor(ofHours(1)));
        Callable<Object> again = sent(request.request());
        join(request.abandon());
        repeat(lease);
        assertThat(server.command("EXISTS", key)).isEqualTo("0");
        repeat(again);
        repeat(lease);
        assertThat(left()).isLessThanOrEqualTo(TTL);
    }

    @Test
    void lateShortening_doesNotUndoExtension() throws Exception {
        join(request.request());
        Callable<Object> late = sent(request.keepFor(ofMinutes(1)));
        join(request.keepFor(ofHours(1)));
        repeat(late);
        assertThat(left()).isGreaterThan(ofMinutes(50));
    }

    @Test
    void lateExtension_doesNotUndoShortening() throws Exception {
        join(request.request());
        Callable<Object> late = sent(request.keepFor(ofHours(1)));
        join(request.keepFor(ofMinutes(1)));
        repeat(late);
        assertThat(left()).isLessThanOrEqualTo(ofMinutes(1));
    }

    @Test
    void copyOfLatestExtension_doesNotStartLeaseAgain() throws Exception {
        join(request.request());
        Callable<Object> late = sent(request.keepFor(ofHours(1)));
        server.command("PEXPIRE", key, "60000"); // as if 59 minutes had passed
        repeat(late);
        assertThat(left()).isLessThanOrEqualTo(ofMinutes(1));
    }

    @Test
    void extensionOfLostGrant_isRefusedAlthoughLateRequestGotAnother() throws Exception {
        Callable<Object> late = sent(request.request());
        server.command("DEL", key);
        repeat(late);
        assertThat(join(request.keepFor(ofHours(1)))).isInstanceOf(Renewal.Gone.class);
        assertThat(left()).isLessThanOrEqualTo(TTL);
    }

    @Test
    void renewalOfLostGrant_isRefusedAlthoughLateRequestGotAnother() throws Exception {
        Callable<Object> late = sent(request.request());
        server.command("DEL", key);
        repeat(late);
        assertThat(join(backend.renew(List.of(request)).get(0))).isInstanceOf(Renewal.Gone.class);
    }

    @Test
    void renewalOfDeletedReader_isRefusedAlthoughLateRequestFollowsNextWriter() throws Exception {
        Candidacy reader = readWrite(Access.READ);
        Candidacy writer = readWrite(Access.WRITE);
        Callable<Object> late = sent(reader.request());
        AdminBackend readers = backend.admin().orElseThrow().side(Access.READ).orElseThrow();
        join(readers.delete(join(readers.inspect(name)).orElseThrow()));
        assertThat(join(writer.request())).isInstanceOf(Answer.Granted.class);
        join(writer.abandon());
        repeat(late);
        assertThat(join(backend.renew(List.of(reader)).get(0))).isInstanceOf(Renewal.Gone.class);
        join(reader.abandon());
    }

    @Test
    void extensionAfterForcedRelease_isRefusedWithReason() {
        join(request.request());
        join(request.keepFor(ofMinutes(1)));
        AdminBackend admin = backend.admin().orElseThrow();
        LockStatus holder = join(admin.inspect(name)).orElseThrow();
        join(admin.revoke(holder, "#7 is stuck"));
        assertThat(join(request.keepFor(ofHours(1))))
                .isEqualTo(new Renewal.Gone("it was released by force: #7 is stuck"));
        assertThat(left()).isLessThanOrEqualTo(ofMinutes(1));
    }

    @Test
    void lateRequestOfRevokedReader_doesNotUndoForcedRelease() throws Exception {
        Candidacy reader = readWrite(Access.READ);
        Callable<Object> late = sent(reader.request());
        AdminBackend readers = backend.admin().orElseThrow().side(Access.READ).orElseThrow();
        join(readers.revoke(join(readers.inspect(name)).orElseThrow(), "it hangs"));
        repeat(late);
        assertThat(join(backend.renew(List.of(reader)).get(0)))
                .isEqualTo(new Renewal.Gone("it was released by force: it hangs"));
        join(reader.abandon());
        assertThat(server.command("KEYS", "*" + name)).isBlank();
    }

    @Test
    void lateRequestOfDeletedWriter_doesNotLetItRenewBesideNextWriter() throws Exception {
        Candidacy first = readWrite(Access.WRITE);
        Candidacy next = readWrite(Access.WRITE);
        Callable<Object> late = sent(first.request());
        RedisKeys.of(name).shared().forEach(lost -> server.command("DEL", lost));
        assertThat(join(next.request())).isInstanceOf(Answer.Granted.class);
        repeat(late);
        assertThat(join(backend.renew(List.of(first)).get(0))).isInstanceOf(Renewal.Gone.class);
        join(first.abandon());
        join(next.abandon());
    }

    private Candidacy readWrite(Access access) {
        return backend.readWrite().orElseThrow().stand(name, access, TTL, () -> {});
    }

    /** Waits for the answer of a call, and returns the call. */
    private static Callable<Object> sent(CompletionStage<?> call) {
        join(call);
        return CALLS.last();
    }

    private Duration left() {
        return Duration.ofMillis(Long.parseLong(server.command("PTTL", key)));
    }

    private static <T> T join(CompletionStage<T> call) {
        return call.toCompletableFuture().join();
    }
}
