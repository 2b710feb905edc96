package io.coordkit.lock.redlock;

import static io.coordkit.lock.redlock.NodeCalls.deliver;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.internal.TlsSettings;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Leases on real nodes, with calls that arrive late or twice. */
class RedlockLeaseTest {
    private static final RedlockOptions OPTIONS = new RedlockOptions(ofHours(1), ofSeconds(15));
    private static final Duration TTL = ofMinutes(2);
    private static final Duration MAX_WAIT = ofSeconds(30);
    private static final List<NodeCalls> NETWORKS = List.of(new NodeCalls(), new NodeCalls(), new NodeCalls());

    private static TestNodes nodes;
    private static List<RedisConnection> connections;
    private static RedlockLockBackend backend;

    private final String name = "lease:" + UUID.randomUUID();
    private final String key = RedlockKeys.of(name).lock();
    private Candidacy request;

    @BeforeAll
    static void start() {
        nodes = TestNodes.startReady(3, OPTIONS);
        connections = IntStream.range(0, 3)
                .mapToObj(node -> NETWORKS.get(node)
                        .over(RedlockConnection.connect(
                                RedlockConnection.node(nodes.uris().get(node)), TlsSettings.NONE, Optional.empty())))
                .toList();
        backend = Patiently.open(() -> RedlockConnection.over(connections, OPTIONS));
    }

    @AfterAll
    static void stop() {
        backend.close();
        connections.forEach(RedisConnection::close);
        nodes.close();
    }

    @BeforeEach
    void createRequest() {
        request = backend.stand(name, TTL, () -> {});
        var _ = sent();
    }

    @Test
    void lateShortening_doesNotUndoExtension() throws Exception {
        join(request.request());
        keepOnAll(ofMinutes(1));
        List<Callable<Object>> late = sent();
        keepOnAll(ofHours(1));
        deliver(late);
        assertThat(left()).allMatch(left -> isAbout(left, ofHours(1)));
    }

    @Test
    void lateExtension_doesNotUndoShortening() throws Exception {
        join(request.request());
        keepOnAll(ofHours(1));
        List<Callable<Object>> late = sent();
        keepOnAll(ofMinutes(1));
        deliver(late);
        assertThat(left()).allMatch(left -> left.compareTo(TTL) <= 0);
    }

    @Test
    void requestRepeatedAfterLease_hasSameGrant() {
        Answer first = join(request.request());
        keepOnAll(ofHours(1));
        assertThat(join(request.request())).isEqualTo(first);
        assertThat(left()).allMatch(left -> isAbout(left, ofHours(1)));
    }

    @Test
    void nodeWithoutVote_getsLease_butLateCopiesBlockItForOneTtlAtMost() throws Exception {
        nodes.server(2).command("SET", key, "another:1 1");
        join(request.request());
        Patiently.await(
                "the refusal of node 2",
                MAX_WAIT,
                () -> nodes.server(2)
                        .command("EXISTS", RedlockKeys.of(name).queue())
                        .equals("1"));
        nodes.server(2).command("DEL", key);
        keepOnAll(ofHours(1));
        List<Callable<Object>> late = sent();
        join(request.abandon());
        Patiently.await("the release", MAX_WAIT, () -> left().stream().allMatch(Duration::isNegative));
        deliver(late);
        assertThat(left()).allMatch(left -> left.compareTo(TTL) <= 0);
    }

    @Test
    void callsToSilentNode_blockItForOneTtlAtMost() throws Exception {
        join(request.request());
        keepOnAll(ofHours(1)); // so that the node knows the scripts
        var _ = sent();
        String other = name + ":silent";
        Candidacy second = backend.stand(other, TTL, () -> {});
        NETWORKS.get(2).cut(true);
        try {
            join(second.request());
            join(second.keepFor(ofHours(1)));
            join(second.abandon());
            deliver(NETWORKS.get(2).take());
        } finally {
            NETWORKS.get(2).cut(false);
        }
        assertThat(left(2, RedlockKeys.of(other).lock())).isLessThanOrEqualTo(TTL);
    }

    @Test
    void releaseLostOnOneNode_isRepeated() {
        join(request.request());
        keepOnAll(ofHours(1));
        NETWORKS.get(2).loseNext();
        join(request.abandon());
        Patiently.await("the release", MAX_WAIT, () -> left().stream().allMatch(Duration::isNegative));
    }

    @Test
    void lostVote_isReplacedByNextExtension() {
        join(request.request());
        keepOnAll(ofMinutes(1));
        nodes.server(0).command("DEL", key);
        keepOnAll(ofHours(1));
    }

    @Test
    void lockDeletedOnMajority_isNotTakenAgain() {
        join(request.request());
        keepOnAll(ofMinutes(1));
        nodes.server(0).command("DEL", key);
        nodes.server(1).command("DEL", key);
        assertThat(join(request.keepFor(ofHours(1)))).isInstanceOf(Renewal.Gone.class);
        assertThat(left().subList(0, 2)).allMatch(Duration::isNegative);
    }

    @Test
    void poll_changesNoVote_andReportsALossOnlyOnAMajority() {
        join(request.request());
        keepOnAll(ofHours(1));
        nodes.server(0).command("DEL", key);
        assertThat(join(request.poll())).isEmpty();
        assertThat(left(0, key)).isNegative();
        assertThat(left().subList(1, 3)).allMatch(left -> isAbout(left, ofHours(1)));
        nodes.server(1).command("DEL", key);
        assertThat(join(request.poll())).isPresent();
    }

    @Test
    void poll_ofNodesThatWaitAfterALossOfData_isNoLoss() {
        join(request.request());
        keepOnAll(ofHours(1));
        try {
            nodes.server(0).command("FLUSHALL");
            nodes.server(1).command("FLUSHALL");
            assertThatThrownBy(() -> join(request.poll())).hasCauseInstanceOf(BackendUnreachableException.class);
        } finally {
            nodes.declareReady(0);
            nodes.declareReady(1);
        }
    }

    private void keepOnAll(Duration time) {
        assertThat(join(request.keepFor(time))).isEqualTo(new Renewal.Extended(time));
        Patiently.await(
                "the lease on all nodes", MAX_WAIT, () -> left().stream().allMatch(left -> isAbout(left, time)));
    }

    private static boolean isAbout(Duration left, Duration lease) {
        return left.compareTo(lease.dividedBy(2)) > 0 && left.compareTo(lease) <= 0;
    }

    /** Returns and forgets the calls to all nodes so far. */
    private static List<Callable<Object>> sent() {
        List<Callable<Object>> all = new ArrayList<>();
        NETWORKS.forEach(network -> all.addAll(network.take()));
        return all;
    }

    /** The remaining time of each node's vote; negative if the node has none. */
    private List<Duration> left() {
        return IntStream.range(0, 3).mapToObj(node -> left(node, key)).toList();
    }

    private static Duration left(int node, String key) {
        return Duration.ofMillis(Long.parseLong(nodes.server(node).command("PTTL", key)));
    }

    private static <T> T join(CompletionStage<T> call) {
        return call.toCompletableFuture().join();
    }
}
