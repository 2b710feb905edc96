package io.coordkit.lock.redis;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisEndpoint;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.TcpProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Who gets a lock after Redis has restarted without its data. The TTL is so long that no ordinary renewal takes part.
 * The grace period is either so long that it never ends, or zero.
 */
@Execution(ExecutionMode.CONCURRENT)
class RedisReclaimTest {
    private static final Duration SOON = ofSeconds(40);
    private static final String ENDLESS = "1m";
    private static final String NONE = "0s";
    private static final RedisKeys KEYS = RedisKeys.of("a");

    private final RedisServer server = RedisServer.start();
    private final TcpProxy network = TcpProxy.to(server.port());
    private final List<LockClient> clients = new ArrayList<>();
    private final List<Hold> holds = new ArrayList<>();

    @AfterEach
    void close() {
        network.mend();
        holds.forEach(Hold::close);
        clients.forEach(LockClient::close);
        network.close();
        server.close();
    }

    private LockClient open(String address, String gracePeriod) {
        Settings settings = new Settings("", Map.of("ttl", "10m", "grace-period", gracePeriod));
        LockClient client = Patiently.open(() -> Locks.open("redis://" + address, settings, CoordObserver.NONE));
        clients.add(client);
        return client;
    }

    private LockClient open(String gracePeriod) {
        return open(server.address(), gracePeriod);
    }

    /** The test decides when this client reaches the restarted server. */
    private LockClient openRemote(String gracePeriod) {
        return open(network.address(), gracePeriod);
    }

    private Hold hold(Mutex lock) throws InterruptedException {
        Hold hold = lock.acquire(SOON);
        holds.add(hold);
        return hold;
    }

    private void restart() {
        server.kill9();
        server.restart();
    }

    private static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, SOON, condition);
    }

    private String stored() {
        return server.command("GET", KEYS.lock());
    }

    private void awaitGracePeriod() {
        await(
                "a grace period",
                () -> server.command("GET", RedisKeys.SHARED_MARKER).contains(":restarted:"));
    }

    @Test
    void idleClient_beginsTheGracePeriod_andGetsNoLockInIt() {
        LockClient idle = open(ENDLESS);
        restart();
        awaitGracePeriod();

        await("the reason", () -> {
            try {
                hold(idle.mutex("a").tryAcquire().orElseThrow());
                throw new AssertionError("a lock was granted");
            } catch (LockUnreachableException e) {
                return String.valueOf(e.getMessage()).contains("restarted or failed over, and grants locks again in");
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    private void hold(Hold hold) {
        holds.add(hold);
    }

    /** The client asks only twice a second, so the request's own script must notice the change. */
    @Test
    void requestThatFindsTheChangeFirst_isNotGranted() throws Exception {
        LockClient client = open(ENDLESS);
        server.command("SET", RedisKeys.SHARED_MARKER, "1 0123456789ab:new:1");

        assertThatThrownBy(client.mutex("a")::tryAcquire).isInstanceOf(LockUnreachableException.class);
        assertThatThrownBy(client.readWrite("a").read()::tryAcquire).isInstanceOf(LockUnreachableException.class);
    }

    @Test
    void releaseThatFindsTheChangeFirst_givesTheLockToNoWaiter() throws Exception {
        Hold held = hold(open(ENDLESS).mutex("a"));
        CompletableFuture<Hold> waiting = open(ENDLESS).mutex("a").acquireAsync(ofMinutes(5));
        await("the waiter listens", () -> !server.command("PUBSUB", "CHANNELS").isBlank());
        server.command("SET", RedisKeys.SHARED_MARKER, "1 0123456789ab:new:1");

        held.closeAndWait(SOON);

        assertThat(server.command("EXISTS", KEYS.lock())).isEqualTo("0");
        assertThat(waiting).isNotDone();
    }

    @Test
    void open_waitsForTheEndOfTheGracePeriod() throws Exception {
        open(ENDLESS);
        restart();
        awaitGracePeriod();

        hold(open("4s").mutex("a").tryAcquire().orElseThrow());
    }

    @Test
    void lease_isReclaimedWithItsTokenAndItsLatestEnd() throws Exception {
        Hold held = hold(open(ENDLESS).mutex("a").withLease(ofHours(1)));
        held.extend(ofHours(3));
        String holder = stored().replaceAll(" #.*", "");
        restart();

        await(
                "the lease",
                () -> Long.parseLong(server.command("PTTL", KEYS.lock()))
                        > ofHours(2).toMillis());
        assertThat(stored()).startsWith(holder + " #");
        assertThat(holder).endsWith(" " + server.command("GET", KEYS.highWater()));
        held.check();
    }

    @Test
    void extensionThatFindsTheChangeFirst_reclaims() throws Exception {
        Hold held = hold(open(ENDLESS).mutex("a").withLease(ofMinutes(1)));
        server.command("DEL", KEYS.lock());
        server.command("SET", RedisKeys.SHARED_MARKER, "1 0123456789ab:new:1");

        held.extend(ofHours(3));

        assertThat(Long.parseLong(server.command("PTTL", KEYS.lock())))
                .isGreaterThan(ofHours(2).toMillis());
    }

    @Test
    void minimumTimeOfAClosedHold_isReclaimed() throws Exception {
        hold(open(ENDLESS).mutex("a").withLease(ofHours(1), ofHours(2))).closeAndWait(SOON);
        restart();

        await(
                "the minimum time",
                () -> Long.parseLong(server.command("PTTL", KEYS.lock()))
                        > ofMinutes(50).toMillis());
    }

    @Test
    void manyMinimumTimes_areAllReclaimed_afterTheLockOfARunningJob() throws Exception {
        int many = 1_200;
        LockClient client = open(ENDLESS);
        for (int i = 0; i < many; i++) {
            client.mutex("done:" + i)
                    .withLease(ofHours(1), ofHours(1))
                    .acquire(SOON)
                    .closeAndWait(SOON);
        }
        hold(client.mutex("a"));
        restart();

        await("all minimum times", () -> {
            long reclaimed = server.command("KEYS", "*:l:done:*")
                    .lines()
                    .filter(key -> !key.isBlank())
                    .count();
            assertThat(reclaimed == 0 || server.command("EXISTS", KEYS.lock()).equals("1"))
                    .as("the running job comes first")
                    .isTrue();
            return reclaimed == many;
        });
    }

    @Test
    void releasedLock_isNotReclaimed() throws Exception {
        LockClient client = open(ENDLESS);
        hold(client.mutex("a")).closeAndWait(SOON);
        hold(client.mutex("b"));
        restart();

        await(
                "a reclaim",
                () -> server.command("EXISTS", RedisKeys.of("b").lock()).equals("1"));
        assertThat(server.command("EXISTS", KEYS.lock())).isEqualTo("0");
    }

    /** The first holder stands for one whose release the new primary has missed. */
    @Test
    void greaterToken_wins_whicheverComesFirst() throws Exception {
        LockClient remote = openRemote(ENDLESS);
        LockClient near = open(ENDLESS);
        Hold earlierAndSlow = hold(remote.mutex("a"));
        hold(near.mutex("b"));
        hold(near.readWrite("c").read());
        List.of("a", "b", "c").forEach(name -> RedisLockContractTest.lose(server, name));
        hold(near.mutex("a"));
        hold(remote.mutex("b"));
        hold(remote.readWrite("c").write());
        List<String> latest = holdersOfAbc();
        network.cut();
        restart();
        await("the first reclaims", () -> holdersOfAbc().stream().noneMatch(String::isBlank));

        network.mend();

        await("the later holders", () -> holdersOfAbc().equals(latest));
        await("the loss", () -> !earlierAndSlow.isHeld());
    }

    private List<String> holdersOfAbc() {
        return List.of(
                server.command("KEYS", KEYS.lock()).isBlank() ? "" : stored(),
                server.command("KEYS", RedisKeys.of("b").lock()).isBlank()
                        ? ""
                        : server.command("GET", RedisKeys.of("b").lock()),
                server.command("ZRANGE", RedisKeys.of("c").shared().get(0), "0", "-1"));
    }

    @Test
    void readers_reclaimTogether_andReplaceTheWriterBeforeThem() throws Exception {
        LockClient remote = openRemote(ENDLESS);
        hold(open(ENDLESS).readWrite("a").write());
        List<String> keys = KEYS.shared();
        keys.subList(0, 3).forEach(key -> server.command("DEL", key)); // as after its release, if readers wait
        hold(remote.readWrite("a").read());
        hold(remote.readWrite("a").read());
        String readers = server.command("ZRANGE", keys.get(0), "0", "-1");
        network.cut();
        restart();
        await("the writer's reclaim", () -> server.command("ZCARD", keys.get(2)).equals("1"));

        network.mend();

        await("both readers", () -> server.command("ZCARD", keys.get(0)).equals("2"));
        assertThat(server.command("ZRANGE", keys.get(0), "0", "-1").lines())
                .containsExactlyInAnyOrderElementsOf(readers.lines().toList());
        assertThat(server.command("ZCARD", keys.get(2))).isEqualTo("0");
    }

    @Test
    void lateReclaim_succeedsOnlyInABucketWithoutGrants_andALossIsToldAtOnce() throws Exception {
        LockClient remote = openRemote(NONE);
        Hold overtaken = hold(remote.mutex("a"));
        Hold untouched = hold(remote.mutex("b"));
        LockClient near = open(NONE);
        network.cut();
        restart();
        hold(near.mutex("a")).closeAndWait(SOON);

        network.mend();

        await("the loss", () -> !overtaken.isHeld());
        await(
                "a reclaim",
                () -> server.command("EXISTS", RedisKeys.of("b").lock()).equals("1"));
        untouched.check();
    }

    @Test
    void newClientThatComesFirst_stopsWhenASurvivorHasCome() throws Exception {
        hold(openRemote(ENDLESS).mutex("a"));
        network.cut();
        restart();
        LockClient newcomer = open(ENDLESS);

        network.mend();

        await("a reclaim", () -> server.command("EXISTS", KEYS.lock()).equals("1"));
        assertThatThrownBy(newcomer.readWrite("a").read()::tryAcquire).isInstanceOf(LockUnreachableException.class);
    }

    @Test
    void flushedServer_hasNoGracePeriod_andNothingIsReclaimed() throws Exception {
        LockClient client = open(ENDLESS);
        Hold held = hold(client.mutex("a").withLease(ofHours(1)));

        server.command("FLUSHALL");

        assertThatThrownBy(() -> held.extend(ofHours(2))).hasMessageContaining("gone from Redis");
        hold(client.mutex("b").tryAcquire().orElseThrow());
    }

    @Test
    void userWithoutInfo_reclaimsFromAnEmptyServer() throws Exception {
        server.command("ACL", "SETUSER", "default", "-info");
        hold(open(ENDLESS).mutex("a"));

        server.command("FLUSHALL"); // all that such a user sees of a restart

        await("a reclaim", () -> server.command("EXISTS", KEYS.lock()).equals("1"));
    }

    /** To a client that does not know of the cluster, its only node looks like a proxy with shards. */
    @Test
    void serverThatRejectsKeysOfSeveralSlots_hasAMarkerInEachBucket() throws Exception {
        try (RedisEndpoint redis = RedisEndpoint.startCluster();
                LockClient client = Patiently.open(
                        () -> Locks.open("redis://" + redis.network().address()))) {
            client.mutex("a").acquire(SOON).closeAndWait(SOON);

            assertThat(redis.primary().command("KEYS", "*{term}*").lines()).hasSize(RedisKeys.BUCKETS);
        }
    }

    @Test
    void userOfOneBucket_reclaimsWithTheMarkerOfThatBucket() throws Exception {
        server.command("ACL", "SETUSER", "app", "on", ">secret", "+@all", "&*", "~ck:{67}:*");
        hold(open("app:secret@" + server.address(), ENDLESS).mutex("a"));

        server.command("DEL", KEYS.lock());
        server.command("SET", "ck:{67}:{term}:h", "1 0123456789ab:new:1");

        await("a reclaim", () -> server.command("EXISTS", KEYS.lock()).equals("1"));
    }

    /** The marker is a stored format. */
    @Test
    void marker_namesTheServersProcess() {
        open(NONE);

        assertThat(server.command("GET", "ck:{term}:h"))
                .matches("\\d{13} " + server.info("run_id").substring(0, 12) + ":new:\\d{13}");
    }
}
