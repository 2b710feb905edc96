package io.coordkit.lock.redis;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.lock.RedisResidue;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.redisson.api.RedissonClient;

/** Applications that share a Redis by the setting {@code key-prefix}. */
class RedisKeyPrefixTest {
    /** Far below a third of the TTL, after which every waiter asks again. */
    private static final Duration SOON = ofSeconds(20);

    private final RedisServer server = Servers.shared().redis();

    @Test
    void prefixes_doNotSeeEachOther() throws Exception {
        try (LockClient plain = open(server.uri(), Map.of());
                LockClient prefixed = open(server.uri(), Map.of("key-prefix", "ck"))) {
            for (String name : List.of("own:both", "own:plain")) {
                var _ = plain.mutex(name).acquire(SOON);
            }
            for (String name : List.of("own:both", "own:prefixed")) {
                var _ = prefixed.mutex(name).acquire(SOON);
            }
            assertThat(plain.admin().list("own:", 10)).containsExactly("own:both", "own:plain");
            assertThat(prefixed.admin().list("own:", 10)).containsExactly("own:both", "own:prefixed");
        }
    }

    @Test
    void userLimitedToPrefix_canDoEverything() throws Exception {
        assertLimitedUserWorks(server.uri(), List.of(server));
    }

    @Test
    void userLimitedToPrefix_canDoEverythingInCluster() throws Exception {
        RedisCluster cluster = Servers.shared().redisCluster();
        assertLimitedUserWorks(cluster.uri(), cluster.servers());
    }

    @Test
    void applicationsClient_appliesItsNameMapperBeforePrefix() throws Exception {
        RedissonClient redisson = RedissonWakeupsTest.redisson(server, "mapped:");
        Settings settings = settings(Map.of("key-prefix", "shop")).withClients(Map.of("redis", redisson));
        try (LockClient holder = Locks.open("app:redis", settings, CoordObserver.NONE);
                LockClient waiter = Locks.open("app:redis", settings, CoordObserver.NONE)) {
            assertWorks(holder, waiter, List.of(server), "mapped:shop:");
        } finally {
            redisson.shutdown();
        }
    }

    private static void assertLimitedUserWorks(String uri, List<RedisServer> servers) throws Exception {
        String rights = RedisSecurityTest.RIGHTS.replace("ck:", "shop:");
        String user = "ACL SETUSER shop on >secret resetchannels " + rights + " +cluster";
        servers.forEach(each -> each.command(user.split(" ", -1)));
        String login = uri.replace("://", "://shop:secret@");
        try (LockClient holder = open(login, Map.of("key-prefix", "shop"));
                LockClient waiter = open(login, Map.of("key-prefix", "shop"))) {
            assertWorks(holder, waiter, servers, "shop:");
        }
    }

    private static void assertWorks(LockClient holder, LockClient waiter, List<RedisServer> servers, String prefix)
            throws Exception {
        Hold held = holder.mutex("a").withLease(Duration.ofHours(1)).acquire(SOON);
        CompletableFuture<Hold> waiting = waiter.mutex("a").acquireAsync(SOON.multipliedBy(3));
        Patiently.await(
                "the subscription",
                SOON,
                () -> servers.stream()
                        .anyMatch(each -> !each.command("PUBSUB", "CHANNELS", prefix + "ck:*")
                                .isBlank()));
        assertThat(RedisResidue.keys(servers, prefix + RedisKeys.of("a").lock()))
                .isNotEmpty();
        assertThat(waiter.admin().list("", 10)).containsExactly("a");
        held.closeAndWait(SOON);
        waiting.get(SOON.toSeconds(), TimeUnit.SECONDS).closeAndWait(SOON);
        var _ = holder.readWrite("b").read().acquire(SOON);
        assertThat(waiter.admin().readers().list("", 10)).containsExactly("b");
        assertThat(waiter.admin().readers().forceReleaseImmediately("b", "test"))
                .isPresent();
    }

    private static LockClient open(String uri, Map<String, String> values) {
        return Patiently.open(() -> Locks.open(uri, settings(values), CoordObserver.NONE));
    }

    private static Settings settings(Map<String, String> values) {
        return new Settings("", values).withDefaults(Map.of("ttl", "PT10M"));
    }
}
