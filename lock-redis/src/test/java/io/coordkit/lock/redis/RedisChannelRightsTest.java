package io.coordkit.lock.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A Redis user who may use no channels, which is the default for new users since Redis 7. */
class RedisChannelRightsTest {
    /** Far below a third of the TTL, after which every waiter asks again. */
    private static final Duration SOON = ofSeconds(20);

    private static RedisServer server;
    private static LockClient holder;
    private static LockClient waiter;

    @BeforeAll
    static void start() {
        server = RedisServer.start();
        server.command("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "resetchannels");
        holder = open("shop");
        waiter = open("shop");
    }

    @AfterAll
    static void stop() {
        holder.close();
        waiter.close();
        server.close();
    }

    @Test
    void mutex_isReleased_andWaiterGetsItSoon() throws Exception {
        assertHandedOver(
                holder.mutex("a"),
                waiter.mutex("a"),
                "shop:" + RedisKeys.of("a").queue());
    }

    @Test
    void readWriteLock_isReleased_andWaiterGetsItSoon() throws Exception {
        assertHandedOver(
                holder.readWrite("b").write(),
                waiter.readWrite("b").read(),
                "shop:" + RedisKeys.of("b").shared().get(3));
    }

    @Test
    void forcedRelease_freesLock_andWaiterKeepsItsPosition() throws Exception {
        String queue = "shop:" + RedisKeys.of("c").queue();
        var _ = holder.mutex("c").acquire(SOON);
        server.command("ZADD", queue, Long.toString(System.currentTimeMillis() + 600_000), "another:1");
        server.command("PEXPIRE", queue, "600000");
        assertThat(waiter.admin().forceReleaseImmediately("c", "test")).isPresent();
        assertThat(waiter.admin().inspect("c")).isEmpty();
        assertThat(server.command("ZRANGE", queue, "0", "-1")).contains("another:1");
        assertThat(Long.parseLong(server.command("PTTL", queue))).isPositive();
    }

    @Test
    void eachClient_warnsOnceWithRemedy() throws Exception {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try (LockClient first = open("warned");
                LockClient second = open("warned")) {
            for (String name : List.of("d", "e")) { // the second client only waits
                assertHandedOver(
                        first.mutex(name),
                        second.mutex(name),
                        "warned:" + RedisKeys.of(name).queue());
            }
        } finally {
            System.setErr(before);
        }
        assertThat(log.toString(UTF_8).lines())
                .filteredOn(line -> line.contains("Give the user the rights &warned:ck:*"))
                .hasSize(2);
    }

    private static void assertHandedOver(Mutex first, Mutex second, String queue) throws Exception {
        Hold held = first.acquire(SOON);
        CompletableFuture<Hold> waiting = waitingFor(second, queue);
        held.closeAndWait(SOON);
        waiting.get(SOON.toSeconds(), TimeUnit.SECONDS).close();
    }

    private static CompletableFuture<Hold> waitingFor(Mutex mutex, String queue) {
        CompletableFuture<Hold> waiting = mutex.acquireAsync(SOON.multipliedBy(3));
        Patiently.await(
                "the waiter", SOON, () -> server.command("EXISTS", queue).equals("1"));
        return waiting;
    }

    private static LockClient open(String prefix) {
        Settings settings = new Settings("", Map.of("ttl", "PT10M", "key-prefix", prefix));
        return Patiently.open(() -> Locks.open("redis://app:secret@" + server.address(), settings, CoordObserver.NONE));
    }
}
