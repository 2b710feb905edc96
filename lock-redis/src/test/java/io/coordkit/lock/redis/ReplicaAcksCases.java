package io.coordkit.lock.redis;

import static io.coordkit.testkit.Patiently.await;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.redis.RedisFailoverCases.Application;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.internal.AcknowledgedCalls;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The setting {@code replica-acks} on a primary with one replica, which the tests pause. */
@Execution(ExecutionMode.CONCURRENT)
abstract class ReplicaAcksCases {
    private static final Duration MAX_WAIT = ofSeconds(30);
    private static final Duration TTL = ofMinutes(10);
    private static final String UNACKNOWLEDGED = "0 of 1 required replicas answered within 500 ms";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private RedisServer primary;
    private RedisServer replica;

    /** For {@link #backend}. It is long while the replica runs, so that a busy machine does not fail a set-up. */
    private volatile Duration replicaTimeout = MAX_WAIT;

    abstract Application application(RedisAddress address);

    @BeforeEach
    void startServers() {
        // Without pings, only writes move the replication offset.
        primary = closing(RedisServer.start("--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "50"));
        replica = closing(RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(primary.port())));
        primary.command("SET", "replicated", "1");
        await("the replica follows", () -> replica.info("master_link_status").equals("up"));
        primary.command("SET", "replicated", "2");
        await(
                "the replica gets writes",
                () -> replica.command("GET", "replicated").equals("2"));
    }

    @AfterEach
    void closeAll() throws Exception {
        replica.resume();
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    @Test
    void pausedReplica_makesEachKindOfLockUnreachable_andLeavesNoGrant() throws Exception {
        LockClient locks = bySettings(Map.of("replica-acks", "1", "key-prefix", "shop"));
        List<Mutex> kinds = List.of(
                locks.mutex("a"),
                locks.mutex("a").withLease(ofHours(1)),
                locks.readWrite("a").read(),
                locks.readWrite("a").write());
        for (Mutex kind : kinds) {
            Hold hold = kind.acquire(MAX_WAIT);
            assertThat(replica.command("KEYS", "shop:ck:*:a")).isNotEmpty();
            hold.closeAndWait(MAX_WAIT);
        }

        pauseReplica();

        for (Mutex kind : kinds) {
            assertThatThrownBy(kind::tryAcquire).isInstanceOf(LockUnreachableException.class);
            await("the grant is released", () -> primary.command("KEYS", "*:a").isEmpty());
        }
        assertThat(Patiently.tryAcquire(bySettings(Map.of()).mutex("a"), MAX_WAIT))
                .as("by default, the replica does not matter")
                .isPresent();
    }

    @Test
    void leasedWaitersBehindAnUnacknowledgedGrant_learnOfTheOutage_butOneBehindAHolderDoesNot() throws Exception {
        LockClient client = bySettings(Map.of("replica-acks", "1"));
        Mutex mutex = client.mutex("a").withLease(MAX_WAIT);
        Mutex held = client.mutex("held").withLease(MAX_WAIT);
        held.acquire(MAX_WAIT);
        pauseReplica();

        var waiters = Stream.generate(() -> mutex.acquireAsync(Duration.ofSeconds(2)))
                .limit(4)
                .toList();

        assertThat(waiters)
                .allSatisfy(
                        waiter -> assertThatThrownBy(waiter::join).hasCauseInstanceOf(LockUnreachableException.class));
        assertThat(held.tryAcquire(Duration.ofSeconds(2))).isEmpty();
    }

    @Test
    void connected_waitsForAPausedReplica_butNotForOneThatHasLeft() throws Exception {
        Mutex mutex = bySettings(Map.of("replica-acks", "connected")).mutex("a");
        Hold hold = mutex.acquire(MAX_WAIT);
        assertThat(replica.command("EXISTS", RedisKeys.of("a").lock())).isEqualTo("1");
        hold.closeAndWait(MAX_WAIT);

        pauseReplica();
        assertThatThrownBy(mutex::tryAcquire).isInstanceOf(LockUnreachableException.class);

        primary.command("CLIENT", "KILL", "TYPE", "replica");
        assertThat(mutex.acquire(MAX_WAIT).isHeld()).isTrue();
    }

    @Test
    void argument_worksByUriAndOnAClientOfTheApplication_andAWaiterOutlastsThePause() throws Exception {
        Application application = closing(application(RedisAddress.parse(primary.uri())));
        List<LockClient> clients = List.of(
                closing(Patiently.open(
                        () -> RedisLocks.connect(primary.uri(), RedisLockOptions.DEFAULTS, 1, CoordObserver.NONE))),
                closing(Patiently.open(
                        () -> RedisLocks.on(application.redis(), RedisLockOptions.DEFAULTS, 1, CoordObserver.NONE))));
        pauseReplica();
        CompletableFuture<Hold> waiting = clients.get(0).mutex("b").acquireAsync(MAX_WAIT);

        for (LockClient locks : clients) {
            assertThatThrownBy(() -> locks.mutex("a" + clients.indexOf(locks)).tryAcquire())
                    .isInstanceOf(LockUnreachableException.class);
        }
        assertThat(waiting).isNotDone();

        resumeReplica();
        Hold hold = get(waiting);
        assertThat(replica.command("GET", RedisKeys.of("b").lock())).endsWith(" " + (hold.token() >> 10));
        hold.close();
    }

    @Test
    void unacknowledgedGrant_isReleased_andALateCopyOfThatReleaseSparesTheNextGrant() throws Exception {
        RedisLockBackend backend = backend();
        RedisRequest request = (RedisRequest) backend.stand("a", TTL, () -> {});
        String firstId = request.id();
        pauseReplica();

        assertUnacknowledged(() -> get(request.request()));
        assertThat(isTaken("a")).isFalse();

        resumeReplica();
        assertThat(get(request.request())).isInstanceOf(Answer.Granted.class);
        get(backend.abandon(request.keys(), firstId));
        assertThat(isTaken("a")).isTrue();
    }

    @Test
    void handedOverGrant_needsTheReplicaToo() throws Exception {
        Candidacy holder = granted(backend(), "a");
        Candidacy waiter = backend().stand("a", TTL, () -> {});
        assertThat(get(waiter.request())).isInstanceOf(Answer.Pending.class);
        await("the waiter listens", () -> !primary.command("PUBSUB", "CHANNELS").isEmpty());
        pauseReplica();

        get(holder.abandon());

        String[] given = primary.command("GET", RedisKeys.of("a").lock()).split(" ", -1);
        assertThat(given[0]).isEqualTo(((RedisRequest) waiter).id());
        ((RedisRequest) waiter).given(Long.parseLong(given[1])); // the message itself may still be on its way
        assertUnacknowledged(() -> get(waiter.request()));
    }

    @Test
    void unacknowledgedRenewal_fails_butALossIsStillReported() throws Exception {
        RedisLockBackend backend = backend();
        List<Candidacy> held = List.of(granted(backend, "a"), granted(backend, "b"));
        primary.command("DEL", RedisKeys.of("b").lock());
        pauseReplica();

        List<CompletionStage<Renewal>> renewals = backend.renew(held);

        assertUnacknowledged(() -> get(renewals.get(0)));
        assertThat(get(renewals.get(1))).isInstanceOf(Renewal.Gone.class);
        resumeReplica();
        assertThat(get(backend.renew(held).get(0))).isInstanceOf(Renewal.Extended.class);
    }

    @Test
    void leasesAndExtensions_needTheReplica_butAReleaseWithAMinimumTimeDoesNot() throws Exception {
        Candidacy withoutLease = granted(backend(), "a");
        LockClient client = bySettings(Map.of("replica-acks", "1"));
        Hold hold = client.mutex("b").withLease(ofMinutes(1), TTL).acquire(MAX_WAIT);
        Hold withinTtl =
                client.mutex("c").withLease(ofSeconds(20), ofSeconds(30)).acquire(MAX_WAIT);
        pauseReplica();

        withinTtl.closeAndWait(ofSeconds(10));

        assertUnacknowledged(() -> get(withoutLease.keepFor(ofMinutes(1))));
        assertThatThrownBy(() -> hold.extend(ofHours(1)))
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining(UNACKNOWLEDGED);
        assertThat(hold.remaining()).isPositive().isLessThan(TTL);

        hold.closeAndWait(ofSeconds(10));
        assertThat(Long.parseLong(primary.command("PTTL", RedisKeys.of("b").lock())))
                .isBetween(1L, 60_001L);
    }

    /** If each call had its own WAIT, the burst would take 100 s. */
    @Test
    void burstWithAPausedReplica_sharesItsWaits_andDelaysNoRelease() throws Exception {
        RedisLockBackend backend = backend();
        Candidacy held = granted(backend, "held");
        pauseReplica();
        List<CompletableFuture<Answer>> burst = IntStream.range(0, 200)
                .mapToObj(i -> backend.stand("a" + i, TTL, () -> {}).request().toCompletableFuture())
                .toList();

        get(held.abandon());

        assertThat(burst.get(burst.size() - 1)).isNotDone();
        assertUnacknowledged(() -> get(CompletableFuture.allOf(burst.toArray(CompletableFuture<?>[]::new))));
        assertThat(backend.keepsOrder())
                .as("a request could overtake a release")
                .isFalse();
    }

    /** Since Redis 7.2, on a new socket, WAIT alone would succeed at once. */
    @Test
    void connectionLostDuringTheWait_repeatsTheScriptToo() throws Exception {
        RedisLockBackend backend = backend();
        get(granted(backend, "a").abandon());
        replica.pause();
        replicaTimeout = ofSeconds(5); // Redisson notices the lost connection only after this time
        primary.command("CONFIG", "RESETSTAT");
        CompletionStage<Answer> answer = backend.stand("a", TTL, () -> {}).request();
        await("the request waits for the replica", () -> blockedClient().isPresent());
        replicaTimeout = AcknowledgedCalls.REPLICA_TIMEOUT;

        primary.command("CLIENT", "KILL", "ID", blockedClient().orElseThrow());

        assertUnacknowledged(() -> get(answer));
        assertThat(primary.info("cmdstat_evalsha"))
                .as("two requests, and the release")
                .startsWith("calls=3,");
    }

    private Optional<String> blockedClient() {
        return primary.command("CLIENT", "LIST")
                .lines()
                .filter(client -> client.contains(" flags=b "))
                .map(client -> client.substring("id=".length(), client.indexOf(' ')))
                .findFirst();
    }

    /** Since Redis 7.2, WAIT succeeds at once after a script that wrote nothing. */
    @Test
    void repeatedRequest_writes_andKeepsTheLease() throws Exception {
        Candidacy request = granted(backend(), "a");
        get(request.keepFor(ofHours(1)));
        long before = Long.parseLong(primary.info("master_repl_offset"));

        assertThat(get(request.request())).isInstanceOf(Answer.Granted.class);

        // WAIT's own question to the replicas has 37 bytes.
        assertThat(Long.parseLong(primary.info("master_repl_offset"))).isGreaterThan(before + 37);
        assertThat(Long.parseLong(primary.command("PTTL", RedisKeys.of("a").lock())))
                .isGreaterThan(TTL.toMillis());
    }

    @Test
    void userWithoutTheRightToWait_isRejectedAtTheStart() {
        primary.command("ACL", "SETUSER", "default", "-wait");

        assertThatThrownBy(() -> RedisLocks.connect(primary.uri(), RedisLockOptions.DEFAULTS, 1, CoordObserver.NONE))
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContainingAll("replica-acks", "+wait");
    }

    @Test
    void clientThatTheApplicationHasShutDown_failsEachRequest() {
        Application application = application(RedisAddress.parse(primary.uri()));
        RedisLockBackend backend = closing(Patiently.open(() -> RedisLockBackend.over(
                RedisConnection.of(application.redis()), () -> {}, RedisPolicy.of(RedisLockOptions.DEFAULTS, 1))));

        application.close();

        for (String name : List.of("a", "b")) {
            assertThatThrownBy(() -> get(backend.stand(name, TTL, () -> {}).request()))
                    .hasCauseInstanceOf(BackendUnreachableException.class);
        }
    }

    private LockClient bySettings(Map<String, String> settings) {
        return closing(Patiently.open(() -> Locks.open(primary.uri(), new Settings("", settings), CoordObserver.NONE)));
    }

    private RedisLockBackend backend() {
        RedisConnection redis = RedisConnection.of(
                closing(application(RedisAddress.parse(primary.uri()))).redis());
        return closing(Patiently.open(() ->
                RedisLockBackend.over(redis, () -> {}, RedisLockContractTest.withoutWatch(1), () -> replicaTimeout)));
    }

    private void pauseReplica() {
        replica.pause();
        replicaTimeout = AcknowledgedCalls.REPLICA_TIMEOUT;
    }

    private void resumeReplica() {
        replicaTimeout = MAX_WAIT;
        replica.resume();
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.add(resource);
        return resource;
    }

    private static Candidacy granted(RedisLockBackend backend, String name) throws Exception {
        Candidacy request = backend.stand(name, TTL, () -> {});
        assertThat(get(request.request())).isInstanceOf(Answer.Granted.class);
        return request;
    }

    private boolean isTaken(String name) {
        return primary.command("EXISTS", RedisKeys.of(name).lock()).equals("1");
    }

    private static void assertUnacknowledged(ThrowingCallable call) {
        assertThatThrownBy(call)
                .cause()
                .isInstanceOf(BackendUnreachableException.class)
                .hasMessageContainingAll(UNACKNOWLEDGED, "replica-acks");
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }
}
