package io.coordkit.product.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.internal.ScriptCommand;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisCluster;
import io.coordkit.testkit.server.RedisSentinels;
import io.coordkit.testkit.server.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** All modules on Redis, with both clients, and with an account that has only the rights that the manual lists. */
@ParameterizedClass
@ValueSource(strings = {"redisson", "lettuce"})
@Tag("extended")
class RestrictedRedisTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final String NO_CLUSTER = "-cluster -asking -client";

    private final String client;
    private final List<RedisServer> servers = new ArrayList<>();

    RestrictedRedisTest(String client) {
        this.client = client;
    }

    @AfterEach
    void stop() {
        servers.forEach(RedisServer::close);
    }

    @Test
    void commandsOfAllScripts_areListedAndCanBeTried() throws IOException {
        List<String> used = new ArrayList<>();
        for (String module : List.of(
                "clients/redis-client", "lock-redis", "lock-redlock", "id-stores/id-store-redis", "tools/coordctl")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/resources"))) {
                for (Path script :
                        files.filter(file -> file.toString().endsWith(".lua")).toList()) {
                    used.addAll(found("(?:call|try)\\('(\\w+)'", Files.readString(script)));
                }
            }
        }
        assertThat(used).map(command -> "+" + command.toLowerCase(Locale.ROOT)).isSubsetOf(listedRights());
        used.removeAll(List.of("INFO", "PUBLISH", "PUBSUB")); // the modules have their own rules for these
        assertThat(used).map(ScriptCommand::valueOf).containsOnly(ScriptCommand.values());
    }

    @Test
    void listedRights_sufficeOnOneServer() throws Exception {
        String uri = oneServer() + "/1";
        admit(servers, NO_CLUSTER);
        useLocksAndIds(uri, servers);
    }

    @Test
    @Tag("topology")
    void listedRights_sufficeWithSentinels() throws Exception {
        try (RedisSentinels redis = RedisSentinels.start()) {
            List<RedisServer> all = Stream.concat(Stream.of(redis.primary()), redis.replicas().stream())
                    .toList();
            admit(all, NO_CLUSTER);
            useLocksAndIds(withLogin(redis.uri()), all);
        }
    }

    @Test
    @Tag("topology")
    void listedRights_sufficeInCluster_andEachPrimaryIsChecked() throws Exception {
        try (RedisCluster redis = RedisCluster.start()) {
            String uri = withLogin(redis.uri());
            admit(redis.servers(), "");
            useLocksAndIds(uri, redis.servers());
            for (RedisServer primary : redis.masters()) {
                assertNeeds(List.of(primary), () -> locks(uri).close(), "time");
                admit(List.of(primary), "");
            }
        }
    }

    @Test
    void userWithOnlyTheKeysOfItsLock_isNotRefused() throws Exception {
        String uri = oneServer();
        admit(servers, NO_CLUSTER);
        try (LockClient locks = locks(uri)) {
            locks.mutex("job").acquire(WAIT).closeAndWait(WAIT);
        }
        List<String> buckets = found("(ck:\\{\\d+})", servers.get(0).command("KEYS", "ck:{*[0-9]}:h"));
        admit(servers, NO_CLUSTER + " resetkeys ~" + buckets.get(0) + "*");
        try (LockClient locks = locks(uri)) {
            assertThat(locks.mutex("job").acquire(WAIT).isHeld()).isTrue();
        }
    }

    @Test
    void listedRights_sufficeForRedlock() throws Exception {
        String uri = threeNodes();
        admit(servers, NO_CLUSTER);
        try (LockClient first = redlock(uri);
                LockClient second = redlock(uri)) {
            handOver(first.mutex("a"), second.mutex("a"), first.admin(), servers);
        }
        assertNothingWasRefused(servers);
    }

    @Test
    void essentialCommandIsMissing_startNamesIt() throws Exception {
        String uri = oneServer();
        assertNeeds(servers, () -> locks(uri).close(), "time", "get", "set", "del", "zpopmin");
        assertNeeds(servers, () -> workers(uri).close(), "time", "hget", "hgetall");
        assertNeeds(servers, () -> ranges(uri).close(), "hmget", "hset", "hincrby");
        assertThat(servers.get(0).command("DBSIZE")).isEqualTo("0");
    }

    @Test
    void essentialCommandIsMissing_redlockStartsOnlyWithMajority() throws Exception {
        String uri = threeNodes();
        assertNeeds(servers, () -> redlock(uri).close(), "time", "set");
        admit(servers.subList(0, 2), "");
        redlock(uri).close();
    }

    @Test
    void accountForSomeUses_starts() throws Exception {
        String uri = oneServer();
        admit(servers, "-hset resetkeys ~ck:{*}:[lqa]:a ~ck:{*}:h");
        try (LockClient limited = locks(uri)) {
            Hold first = limited.mutex("a").acquire(WAIT);
            var waiter = limited.mutex("a").withLease(WAIT).acquireAsync(WAIT);
            Patiently.await(
                    "the waiter",
                    WAIT,
                    () -> !servers.get(0).command("KEYS", "*:q:a").isBlank());
            first.close();
            Hold held = waiter.get();
            admit(servers, "-@write");
            try (LockClient readOnly = locks(uri)) {
                assertThat(readOnly.admin().inspect("a")).isPresent();
            }
            admit(servers, "");
            held.close();
        }
    }

    @Test
    void accountWithoutTheKeysOfArrivals_isToldWhatToAllow() throws Exception {
        String uri = oneServer();
        admit(servers, "resetkeys ~ck:{*}:[lq]:* ~ck:{*}:h");
        try (LockClient limited = locks(uri)) {
            assertThatThrownBy(() -> limited.mutex("a").acquire(WAIT))
                    .hasCauseInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("~ck:{*}:a:*");
        }
    }

    @Test
    void serverThatRefusesWritesForAWhile_starts() throws Exception {
        String uri = oneServer();
        admit(servers, "");
        servers.get(0).command("CONFIG", "SET", "maxmemory", "1");
        try (LockClient locks = locks(uri)) {
            servers.get(0).command("CONFIG", "SET", "maxmemory", "0");
            locks.mutex("a").acquire(WAIT).close();
        }
    }

    private static void assertNeeds(List<RedisServer> servers, Runnable start, String... commands) throws IOException {
        for (String command : commands) {
            admit(servers, "-" + command);
            assertThatThrownBy(start::run, "without %s", command)
                    .hasMessageContaining("the rights +" + command + ",")
                    .hasMessageNotContaining("secret");
        }
    }

    private void useLocksAndIds(String uri, List<RedisServer> all) throws Exception {
        try (LockClient first = locks(uri);
                LockClient second = locks(uri);
                RangeAllocator ranges = ranges(uri);
                WorkerLeaseSource workers = workers(uri)) {
            handOver(first.mutex("a"), second.mutex("a"), first.admin(), all);
            handOver(
                    first.readWrite("a").read(),
                    second.readWrite("a").write(),
                    first.admin().writers(),
                    all);
            assertThat(ranges.giveBack("order", ranges.allocate("order", 10))).isTrue();
            WorkerLease lease = workers.acquire("order", 4, WAIT);
            lease.renew();
            lease.release(Instant.now());
        }
        assertNothingWasRefused(all);
    }

    private static void handOver(Mutex first, Mutex second, LockAdmin admin, List<RedisServer> all) throws Exception {
        Hold held = first.acquire(WAIT);
        CompletableFuture<Hold> waiting = second.acquireAsync(WAIT);
        Patiently.await(
                "the waiter subscribes",
                WAIT,
                () -> all.stream()
                        .anyMatch(server ->
                                !server.command("PUBSUB", "CHANNELS", "ck*").isEmpty()));
        held.close();
        Hold next = waiting.get();
        assertThat(admin.list("", 10)).containsExactly("a");
        assertThat(admin.forceRelease("a", "a test")).isPresent();
        next.close();
    }

    /** Lettuce tries {@code CLIENT SETINFO}, and Redisson the key {@code test1}. Both ignore a refusal. */
    private static void assertNothingWasRefused(List<RedisServer> all) {
        assertThat(all)
                .flatMap(server -> found("object\\n(.*)", server.command("ACL", "LOG", "100")))
                .isSubsetOf("client", "client|setinfo", "test1");
    }

    private static List<String> listedRights() throws IOException {
        String page = Files.readString(Path.of("../docs/production/stores.md"));
        return found("(\\S+)", String.join(" ", found("(?m)^- .*: `(\\+.*)`$", page)));
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static void admit(List<RedisServer> all, String changes) throws IOException {
        String command = "ACL SETUSER shop reset resetchannels on >secret ~ck:* &ck:* ~ckr:* &ckr:* "
                + String.join(" ", listedRights()) + " " + changes;
        all.forEach(server -> server.command(command.strip().split(" ", -1)));
    }

    private String oneServer() {
        servers.add(RedisServer.start());
        return withLogin(servers.get(0).uri());
    }

    private String threeNodes() {
        servers.addAll(RedisServer.startSeveral(3));
        return withLogin(servers.stream().map(RedisServer::address).collect(Collectors.joining(",", "redlock://", "")));
    }

    private static String withLogin(String uri) {
        return uri.replace("://", "://shop:secret@");
    }

    private LockClient locks(String uri) {
        return Locks.open(uri, new Settings("", Map.of("client", client)), CoordObserver.NONE);
    }

    private LockClient redlock(String uri) {
        Map<String, String> settings =
                Map.of("client", client, "ttl", "PT5S", "max-ttl", "PT5S", "node-timeout", "PT1S");
        return Locks.open(uri, new Settings("", settings), CoordObserver.NONE);
    }

    private RangeAllocator ranges(String uri) {
        String floor = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
        return IdStores.alone().ranges(uri, new Settings("", Map.of("client", client, "floor", floor)));
    }

    private WorkerLeaseSource workers(String uri) {
        return IdStores.alone().workers(uri, new Settings("", Map.of("worker-client", client)));
    }
}
