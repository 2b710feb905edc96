package io.coordkit.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.redisson.internal.RedissonConnection;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;
import org.redisson.config.NameMapper;

class RedisFenceTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private final String key = "stock:" + UUID.randomUUID();
    private RedisServer server;
    private RedissonClient redisson;
    private Hold older;
    private Hold newer;

    @BeforeEach
    void acquireLockTwice() throws InterruptedException {
        server = Servers.shared().redis();
        Config config = new Config();
        config.useSingleServer().setAddress(server.uri());
        redisson = Redisson.create(config);
        try (LockClient locks = RedisLocks.connect(server.uri())) {
            older = locks.mutex(key).acquire(MAX_WAIT);
            older.close();
            newer = locks.mutex(key).acquire(MAX_WAIT);
            newer.close();
        }
    }

    @AfterEach
    void stop() {
        redisson.shutdown();
    }

    @Test
    void olderToken_isRefusedAndWritesNothing() {
        RedisFence fence = RedisFence.using(redisson, 0);
        assertThat(fence.set(key, "1", older)).isTrue();
        assertThat(fence.enter(key, newer)).isTrue();
        assertThat(fence.set(key, "2", older)).isFalse();
        assertThat(fence.enter(key, older)).isFalse();
        assertThat(server.command("GET", key)).isEqualTo("1");
        assertThat(fence.set(key, "3", newer)).isTrue();
        assertThat(fence.set(key, "4", newer)).as("again").isTrue();
        assertThat(server.command("GET", key)).isEqualTo("4");
    }

    @Test
    void lateCopyOfAWrite_undoesNoLaterWrite() {
        RedisConnection redis = RedissonConnection.using(redisson);
        List<Callable<?>> copies = new ArrayList<>();
        RedisFence recorded = RedisFence.on(
                (RedisConnection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {RedisConnection.class}, (self, method, values) -> {
                            if (method.getName().equals("eval")) {
                                copies.add(() -> ((CompletionStage<?>) method.invoke(redis, values))
                                        .toCompletableFuture()
                                        .join());
                            }
                            return method.invoke(redis, values);
                        }),
                0);
        RedisFence another = RedisFence.using(redisson, 0);

        assertThat(recorded.set(key, "9", newer)).isTrue();
        assertThat(another.set(key, "8", newer)).isTrue();
        assertThat(another.enter(key, newer)).isTrue();
        assertThat(copies).isNotEmpty().allSatisfy(Callable::call);

        assertThat(server.command("GET", key)).isEqualTo("8");
    }

    @Test
    void holdThatTheStoreConfirms_isToldToRaiseTheEra() throws InterruptedException {
        server.command("SET", RedisFence.fenceOf(key), "0000000003:" + Long.MAX_VALUE);
        try (LockClient locks = RedisLocks.connect(server.uri());
                Hold current = locks.mutex(key).acquire(MAX_WAIT)) {
            assertThatThrownBy(() -> RedisFence.using(redisson, 3).set(key, "1", current))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll(key, "raise the era to 4");
            assertThat(server.command("EXISTS", key)).isEqualTo("0");
            assertThat(RedisFence.using(redisson, 4).set(key, "1", current)).isTrue();
        }
    }

    @Test
    void tokensThatDifferInLastBit_areDistinguished() {
        assertThat(newer.token()).as("beyond what a double counts exactly").isGreaterThan(1L << 53);
        RedisFence fence = RedisFence.using(redisson, 0);
        server.command(
                "SET", RedisFence.fenceOf(key), String.format(Locale.ROOT, "0000000000:%019d", older.token() + 1));
        assertThat(fence.enter(key, older)).isFalse();
        server.command("SET", RedisFence.fenceOf(key), String.format(Locale.ROOT, "0000000000:%019d", older.token()));
        assertThat(fence.enter(key, older)).isTrue();
    }

    @Test
    void higherEra_isNewerWhateverTheTokens() {
        assertThat(RedisFence.using(redisson, 9).enter(key, older)).isTrue();
        assertThat(RedisFence.using(redisson, 9).enter(key, newer)).isTrue();
        assertThat(RedisFence.using(redisson, 10).enter(key, older)).isTrue();
        assertThat(RedisFence.using(redisson, 9).enter(key, newer)).isFalse();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RedisFence.using(redisson, -1))
                .withMessageContaining("era must be 0 or greater, was -1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "with:{tag}:in", "{whole}", "a{b}{c}", "\u00fc \u4e2d", "open{only"})
    void fence_isInSlotOfItsKey(String guarded) {
        RedisServer node = Servers.shared().redisCluster().servers().get(0);
        assertThat(node.command("CLUSTER", "KEYSLOT", RedisFence.fenceOf(guarded)))
                .isEqualTo(node.command("CLUSTER", "KEYSLOT", guarded));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "empty{}braces", "close}first"})
    void keyWhoseSlotFenceCannotShare_isRefused(String guarded) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RedisFence.using(redisson, 0).enter(guarded, newer))
                .withMessageContaining("'" + guarded + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "with:{tag}:in"})
    void nameMapper_keepsFenceInSlotOfItsKey(String guarded) {
        Config config = new Config();
        config.setNameMapper(new Prefix());
        config.useClusterServers()
                .addNodeAddress(Servers.shared().redisCluster().masters().get(0).uri());
        RedissonClient cluster = Redisson.create(config);
        try {
            RedisFence fence = RedisFence.using(cluster, 0);
            String guardedHere = key + guarded;
            assertThat(fence.set(guardedHere, "new", newer)).isTrue();
            assertThat(fence.set(guardedHere, "old", older)).isFalse();
        } finally {
            cluster.shutdown();
        }
    }

    private record Prefix() implements NameMapper {
        @Override
        public String map(String name) {
            return "shop:" + name;
        }

        @Override
        public String unmap(String name) {
            return name.substring("shop:".length());
        }
    }

    @Test
    void redisThatMayEvictFences_isRefused() {
        try (RedisServer evicting = RedisServer.start("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru")) {
            RedissonClient client = client(evicting);
            assertEvictionIsRefused(() -> RedisFence.using(client, 0));
            evicting.command("CONFIG", "SET", "maxmemory-policy", "volatile-lru"); // fences have no TTL
            assertThat(RedisFence.using(client, 0).enter(key, older)).isTrue();
            client.shutdown();
        }
    }

    @Test
    void redisThatWasDown_isCheckedBeforeFirstUse() {
        try (RedisServer evicting = RedisServer.start("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru")) {
            RedissonClient client = client(evicting);
            evicting.kill9();
            RedisFence fence = RedisFence.using(client, 0);
            evicting.restart();
            AtomicReference<Throwable> refusal = new AtomicReference<>();
            Patiently.await("an answer", MAX_WAIT, () -> {
                refusal.set(catchThrowable(() -> fence.set(key, "1", older)));
                return !(refusal.get() instanceof RedisException); // while the client connects again
            });
            assertEvictionIsRefused(() -> {
                throw refusal.get();
            });
            assertThat(evicting.command("EXISTS", key)).isEqualTo("0");
            client.shutdown();
        }
    }

    /** This user may not run scripts, so only a plain INFO command can work. */
    @Test
    void evictionCheck_needsNoScript() {
        try (RedisServer evicting = RedisServer.start("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru")) {
            evicting.command("ACL", "SETUSER", "default", "-@scripting");
            RedissonClient client = client(evicting);
            assertEvictionIsRefused(() -> RedisFence.using(client, 0));
            client.shutdown();
        }
    }

    private static void assertEvictionIsRefused(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("allkeys-lru", "fence", "noeviction");
    }

    private static RedissonClient client(RedisServer server) {
        Config config = new Config();
        config.useSingleServer().setAddress(server.uri()).setRetryAttempts(0);
        return Redisson.create(config);
    }
}
