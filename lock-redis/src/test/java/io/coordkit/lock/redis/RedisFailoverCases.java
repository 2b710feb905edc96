package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisEndpoint;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Planned failovers and forgotten connections, in which no server fails and no connection is closed. Each test has a
 * lock client that was opened by URI, and one that uses a client of the application.
 */
@Execution(ExecutionMode.CONCURRENT)
abstract class RedisFailoverCases {
    /** Shorter than the time after which Redisson by itself replaces a silent connection. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(28);

    /** So long that no lock expires, and that only a message can wake a waiter in time. */
    private static final LockOptions OPTIONS = LockOptions.DEFAULTS.withTtl(Duration.ofMinutes(10));

    /** There and back. A cluster allows no more within a minute. */
    private static final int ROUNDS = TestSize.of(1, 2);

    /** A client of the application, and how to close it. */
    record Application(RedisAccess redis, Runnable shutdown) implements AutoCloseable {
        @Override
        public void close() {
            redis.close();
            shutdown.run();
        }
    }

    abstract Application application(RedisAddress address);

    @Test
    void demotedPrimaryBehindOneAddress_isLeft() throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.start()) {
            locksContinue(redis.uri(), redis::primary, redis::failOver);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"READONLY", "MASTERDOWN", "LOADING"})
    void demotedPrimaryBehindOneAddress_failsNoCallOfAFence(String refusal) throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.start();
                Application application = application(RedisAddress.parse(redis.uri()));
                LockClient locks = Patiently.open(() -> RedisLocks.on(application.redis()));
                Hold hold = locks.mutex("a").acquire(MAX_WAIT)) {
            RedisFence fence = Patiently.open(() -> RedisFence.on(application.redis(), 1));
            assertThat(fence.set("{a}", "before", hold)).isTrue();

            RedisServer old = redis.primary();
            RedisServer next = redis.failOver();
            refuseWith(refusal, old, next);

            assertThat(fence.set("{a}", "after", hold)).isTrue();
            assertThat(next.command("GET", "{a}")).isEqualTo("after");
        }
    }

    @Test
    void callRightAfterAReconnectToTheOldPrimary_reachesTheNewOne() throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.start();
                Application application = application(RedisAddress.parse(redis.uri()));
                LockClient locks = Patiently.open(() -> RedisLocks.on(application.redis()));
                Hold hold = locks.mutex("a").acquire(MAX_WAIT)) {
            RedisFence fence = Patiently.open(() -> RedisFence.on(application.redis(), 1));
            assertThat(fence.set("{a}", "before", hold)).isTrue();
            RedisServer old = redis.primary();
            redis.promoteReplica();
            old.command("REPLICAOF", "127.0.0.1", Integer.toString(FreePort.find()));
            // The lock client asks for the server's term, is rejected, reconnects, and is rejected again.
            await("two refusals", () -> old.command("INFO", "errorstats").matches("(?s).*READONLY:count=(?!1\\b).*"));

            redis.leadToReplica();

            assertThat(fence.set("{a}", "after", hold)).isTrue();
            assertThat(redis.primary().command("GET", "{a}")).isEqualTo("after");
        }
    }

    private static void refuseWith(String refusal, RedisServer old, RedisServer next) {
        if (refusal.equals("MASTERDOWN")) {
            old.command("CONFIG", "SET", "replica-serve-stale-data", "no");
            next.command("ACL", "SETUSER", "default", "-psync", "-sync");
            next.command("CLIENT", "KILL", "TYPE", "replica");
            await("the link is down", () -> old.info("master_link_status").equals("down"));
        } else if (refusal.equals("LOADING")) {
            next.command("CONFIG", "SET", "repl-diskless-sync-delay", "0");
            next.command("CONFIG", "SET", "rdbcompression", "no");
            next.command("EVAL", "for i = 1, 2000 do redis.call('SET', i, string.rep('x', 1024)) end return 1", "0");
            old.command("CONFIG", "SET", "key-load-delay", "50000"); // microseconds
            old.command("CONFIG", "SET", "loading-process-events-interval-bytes", "1024");
            old.command("REPLICAOF", "NO", "ONE"); // a new history, so that it must load all data
            old.command("REPLICAOF", "127.0.0.1", Integer.toString(next.port()));
            await("the old primary loads", () -> old.info("loading").equals("1"));
        }
    }

    /** The release runs on the new primary, and its messages reach the waiter through the old one. */
    @Test
    void waiterThatListensAtTheOldPrimary_getsOnlyALockThatRedisHasStored() throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.start();
                LockClient holder = Patiently.open(() -> RedisLocks.connect(redis.uri(), OPTIONS, CoordObserver.NONE));
                LockClient waiter =
                        Patiently.open(() -> RedisLocks.connect(redis.uri(), OPTIONS, CoordObserver.NONE))) {
            RedisServer old = redis.primary();
            Hold held =
                    handOver(handOver(holder.mutex("kept").acquire(MAX_WAIT), waiter, () -> old), holder, () -> old);
            CompletableFuture<Hold> waiting = queue(waiter, redis::primary);
            RedisServer next = redis.failOver();
            await("the old primary follows the new one", () -> follows(old, next));

            held.close();

            assertThat(waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS).isHeld())
                    .isTrue();
            assertThat(has(next, "kept")).as("the lock is stored").isTrue();
            waiting.join().close();
        }
    }

    /** The sentinels would end the old primary's connections after ten seconds. The test does not allow them to. */
    @Test
    void sentinelFailover_isFollowedWhileTheOldPrimaryAcceptsWrites() throws Exception {
        try (RedisSentinels redis = RedisSentinels.start()) {
            locksContinue(redis.uri(), redis::primary, () -> {
                for (RedisServer replica : redis.replicas()) {
                    replica.command("ACL", "SETUSER", "default", "+@all");
                    await(replica + " has the lock", () -> has(replica, "kept") && follows(replica, redis.primary()));
                }
                redis.primary().command("ACL", "SETUSER", "default", "-slaveof", "-replicaof");
                redis.failOver();
            });
        }
    }

    private static boolean follows(RedisServer replica, RedisServer primary) {
        return replica.info("master_link_status").equals("up")
                && replica.info("master_replid").equals(primary.info("master_replid"));
    }

    @Test
    void clusterFailover_isFollowed() throws Exception {
        try (RedisCluster redis = RedisCluster.start()) {
            RedisServer[] primary = {redis.masterOf(RedisKeys.of("kept").lock())};
            locksContinue(redis.uri(), () -> primary[0], () -> primary[0] = redis.failOver(primary[0]));
        }
    }

    @Test
    void forgottenConnectionsToAServer_areReplaced() throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.start()) {
            locksContinue(redis.uri(), redis::primary, redis.network()::forgetConnections);
        }
    }

    @Test
    void forgottenConnectionsToACluster_areReplaced() throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.startCluster()) {
            locksContinue(redis.uri(), redis::primary, redis.network()::forgetConnections);
        }
    }

    /** After each change, the lock is still held, both clients use the primary, and both are woken by its messages. */
    private void locksContinue(String uri, Supplier<RedisServer> primary, Runnable change) throws Exception {
        try (Application application = application(RedisAddress.parse(uri));
                LockClient byUri = Patiently.open(() -> RedisLocks.connect(uri, OPTIONS, CoordObserver.NONE));
                LockClient shared = Patiently.open(() ->
                        RedisLocks.on(application.redis(), new RedisLockOptions(OPTIONS, false), CoordObserver.NONE))) {
            Hold held = handOver(handOver(byUri.mutex("kept").acquire(MAX_WAIT), shared, primary), byUri, primary);
            for (int round = 0; round < ROUNDS; round++) {
                change.run();

                for (LockClient client : List.of(byUri, shared)) {
                    awaitUse(client, primary.get());
                }
                assertThat(Patiently.tryAcquire(shared.mutex("kept"), Duration.ofMillis(100)))
                        .isEmpty();
                held.check();
                held = handOver(handOver(held, shared, primary), byUri, primary);
            }
            held.close();
        }
    }

    /** Uses a lock whose keys are in the same slot as those of the other lock, because each slot has its own primary. */
    private static void awaitUse(LockClient client, RedisServer primary) {
        await("a lock is granted by " + primary, () -> {
            String name = nextNameBeside("kept");
            try (Hold hold = client.mutex(name).acquireAsync(MAX_WAIT).join()) {
                return has(primary, hold.name());
            }
        });
    }

    private static String nextNameBeside(String name) {
        return Stream.generate(() -> UUID.randomUUID().toString())
                .filter(other ->
                        RedisKeys.of(other).bucket().equals(RedisKeys.of(name).bucket()))
                .findFirst()
                .orElseThrow();
    }

    private static CompletableFuture<Hold> queue(LockClient next, Supplier<RedisServer> primary) {
        CompletableFuture<Hold> waiting = next.mutex("kept").acquireAsync(MAX_WAIT.multipliedBy(4));
        await("the waiter is in the queue and listens at the primary", () -> {
            String waiter = primary.get().command("ZRANGE", RedisKeys.of("kept").queue(), "0", "-1");
            return primary.get()
                    .command("PUBSUB", "CHANNELS")
                    .lines()
                    .anyMatch(channel -> waiter.contains(channel.substring(channel.lastIndexOf(':') + 1)));
        });
        return waiting;
    }

    private static Hold handOver(Hold held, LockClient next, Supplier<RedisServer> primary) throws Exception {
        CompletableFuture<Hold> waiting = queue(next, primary);
        held.close();
        Hold granted = waiting.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(granted.token()).isGreaterThan(held.token());
        return granted;
    }

    private static boolean has(RedisServer server, String name) {
        return server.command("EXISTS", RedisKeys.of(name).lock()).equals("1");
    }

    private static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, MAX_WAIT, condition);
    }
}
