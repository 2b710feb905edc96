package io.coordkit.lock.redlock;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.internal.TlsSettings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.observe.CoordObserver;
import io.coordkit.redis.internal.TlsProbe;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The votes of real nodes, and their effect on locks. */
class RedlockVoteTest {
    /** The node timeout is so long that a test fails if a call waits for it. */
    private static final RedlockOptions OPTIONS = new RedlockOptions(ofSeconds(60), ofSeconds(15));

    private static final Duration MAX_WAIT = ofSeconds(20);
    private static final Duration FAR_BELOW_THE_NODE_TIMEOUT = ofSeconds(5);

    private static TestNodes nodes;
    private static RedlockLockBackend backend;

    @BeforeAll
    static void start() {
        nodes = TestNodes.startReady(3, OPTIONS);
        backend = nodes.openBackendWithRetries();
    }

    @AfterAll
    static void stop() {
        backend.close();
        nodes.close();
    }

    private static NodeAnswer vote(String name, String candidate, long value) throws Exception {
        return NodeAnswer.of(
                answer(backend.nodes().get(0).vote(RedlockKeys.of(name), candidate, value, "60000", false)));
    }

    private static <T> T answer(CompletableFuture<T> call) throws Exception {
        return call.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Test
    void node_votesOnceAndOnlyAboveItsHighestValue() throws Exception {
        RedlockNode node = backend.nodes().get(0);
        RedlockKeys keys = RedlockKeys.of("rules");
        assertThat(vote("rules", "a:1", 100)).isEqualTo(new NodeAnswer.Voted());
        assertThat(vote("rules", "a:1", 100)).as("a repeat").isEqualTo(new NodeAnswer.Voted());
        assertThat(vote("rules", "b:1", 200)).isInstanceOfSatisfying(NodeAnswer.Taken.class, taken -> {
            assertThat(taken.holder()).isEqualTo("a:1 100");
            assertThat(taken.left()).isBetween(ofSeconds(1), ofSeconds(60));
        });
        answer(node.withdraw(keys, "a:1 100"));
        assertThat(vote("rules", "b:1", 100)).as("not above the mark").isEqualTo(new NodeAnswer.TooLow(100));
        assertThat(vote("rules", "b:1", 101)).isEqualTo(new NodeAnswer.Voted());
        assertThat(vote("rules", "b:1", 150)).as("raised").isEqualTo(new NodeAnswer.Voted());
        assertThat(vote("rules", "b:1", 101)).as("late").isEqualTo(new NodeAnswer.TooLow(150));
        answer(node.withdraw(keys, "b:1 101"));
        assertThat(nodes.voteOf(0, "rules"))
                .as("after withdrawing an earlier vote")
                .isEqualTo("b:1 150");
        answer(node.abandon(keys, "a:1"));
        assertThat(nodes.voteOf(0, "rules"))
                .as("after another candidate was released")
                .isEqualTo("b:1 150");
        answer(node.abandon(keys, "b:1"));
        assertThat(nodes.voteOf(0, "rules")).isNull();
    }

    /** A client that gets no answer asks again, and the network can deliver the first copy late. */
    @Test
    void lateCopyOfProposal_doesNotShortenLease() throws Exception {
        RedlockNode node = backend.nodes().get(0);
        RedlockKeys keys = RedlockKeys.of("late");
        answer(node.vote(keys, "a:1", 100, "3600000", false));
        assertThat(vote("late", "a:1", 100)).isEqualTo(new NodeAnswer.Voted());
        assertThat(Long.parseLong(nodes.server(0).command("PTTL", keys.lock()))).isGreaterThan(1_000_000);
        answer(node.abandon(keys, "a:1"));
    }

    /** The server started with a wrong clock, which was corrected later. */
    @Test
    void markerFromTheFuture_delaysVotesForOneMaxTtl() throws Exception {
        long since = System.currentTimeMillis() + 3_600_000;
        nodes.server(0).command("HSET", RedlockKeys.MARKER, "since", Long.toString(since));
        List<Object> refusal =
                answer(backend.nodes().get(0).vote(RedlockKeys.of("ahead"), "a:1", backend.proposal(), "60000", false));
        nodes.declareReady(0);
        assertThat(refusal.get(0)).isEqualTo(3L);
        assertThat(Long.parseLong(refusal.get(1).toString()))
                .isLessThanOrEqualTo(nodes.delay().toMillis());
    }

    @Test
    void keys_haveLayoutVersion1() throws Exception {
        try (LockClient locks = nodes.openClient();
                Hold hold = locks.mutex("sku:4711").acquire(MAX_WAIT)) {
            long value = hold.token() >> 10;
            for (int i = 0; i < 3; i++) {
                int node = i;
                Patiently.await("the vote of node " + i, MAX_WAIT, () -> nodes.voteOf(node, "sku:4711") != null);
                assertThat(nodes.server(i).command("GET", "ckr:59:l:sku:4711"))
                        .matches("[a-z0-9-]+[.][0-9]+[.][0-9a-f]{32}:1 " + value);
                assertThat(nodes.server(i).command("GET", "ckr:59:h")).isEqualTo(Long.toString(value));
                assertThat(nodes.server(i).command("HKEYS", "ckr:node").lines())
                        .containsExactlyInAnyOrder("run", "since", "max-ttl", "nodes");
            }
        }
    }

    @Test
    void uncontendedLock_takesOneVoteAndOneReleasePerNode() throws Exception {
        long pairs = 50;
        TestNodes five = TestNodes.startReady(5, OPTIONS);
        try (LockClient client = five.openClient()) {
            acquireAndRelease(client, five, "warm");
            long before = calls(five, 4);
            for (int i = 0; i < pairs; i++) {
                acquireAndRelease(client, five, "free:" + i);
            }
            assertThat(calls(five, 4)).isEqualTo(before + 2 * pairs);
            long start = System.nanoTime();
            for (int i = 0; i < pairs; i++) {
                client.mutex("free:" + i).acquire(MAX_WAIT).close();
            }
            long micros = (System.nanoTime() - start) / 1000 / pairs;
            System.out.println("Five nodes: " + micros + " us for an acquire and a release, uncontended");
        } finally {
            five.close();
        }
    }

    /** Waits for the last node in between. A vote that arrives after the release would need its own release. */
    private static void acquireAndRelease(LockClient client, TestNodes five, String name) throws InterruptedException {
        Hold hold = client.mutex(name).acquire(MAX_WAIT);
        Patiently.await("the vote of the last node", MAX_WAIT, () -> five.voteOf(4, name) != null);
        hold.close();
        Patiently.await("the release of the last node", MAX_WAIT, () -> five.voteOf(4, name) == null);
    }

    /** The number of scripts that the node has run by digest. */
    private static long calls(TestNodes some, int node) {
        String calls = some.server(node).info("cmdstat_evalsha");
        return calls.isEmpty() ? 0 : Long.parseLong(calls.replaceAll("calls=(\\d+),.*", "$1"));
    }

    @Test
    void tokens_riseThoughClocksDisagree() throws Exception {
        try (LockClient ahead = clientWithClock(Instant.now().plusSeconds(3600));
                LockClient behind = clientWithClock(Instant.now().minusSeconds(3600));
                LockClient right = nodes.openClient()) {
            long before = 0;
            for (int round = 0; round < 5; round++) {
                for (LockClient client : List.of(right, ahead, behind)) {
                    try (Hold hold = client.mutex("clocks").acquire(MAX_WAIT)) {
                        assertThat(hold.token()).isGreaterThan(before);
                        before = hold.token();
                    }
                }
            }
        }
    }

    /** A client whose clock stands still at this time. */
    private static LockClient clientWithClock(Instant now) {
        RedlockNodes connected = RedlockNodes.open(
                nodes.uris().stream()
                        .map(uri -> new RedlockNodes.Access(
                                uri,
                                () -> RedlockConnection.connect(
                                        RedlockConnection.node(uri), TlsSettings.NONE, Optional.empty()),
                                () -> TlsProbe.fault(uri)))
                        .toList(),
                OPTIONS,
                System::nanoTime,
                true);
        return Locks.on(
                new RedlockLockBackend(connected, OPTIONS, InstantSource.fixed(now), System::nanoTime),
                LockOptions.DEFAULTS.withTtl(OPTIONS.maxTtl()),
                LockRuntime.standard(CoordObserver.NONE));
    }

    @Test
    void hangingNode_isNotWaitedFor() throws Exception {
        TestNodes three = TestNodes.startReady(3, OPTIONS);
        try (LockClient mine = three.openClient();
                LockClient other = three.openClient()) {
            mine.mutex("warm").acquire(MAX_WAIT).close();
            other.mutex("warm").acquire(MAX_WAIT).close();
            three.pause(1);
            long start = System.nanoTime();
            takeTurns(mine, other);
            System.out.println("With one of three nodes hanging: acquire, refusal, release and acquire in "
                    + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms");
            TooLate.check(start + FAR_BELOW_THE_NODE_TIMEOUT.toNanos(), "both turns, without the hanging node");
            three.resume(1);
            Patiently.await("the late votes are released", MAX_WAIT, () -> three.voteOf(1, "a") == null);
        } finally {
            three.close();
        }
    }

    private static void takeTurns(LockClient mine, LockClient other) throws InterruptedException {
        Hold hold = mine.mutex("a").acquire(MAX_WAIT);
        assertThat(other.mutex("a").tryAcquire()).as("busy").isEmpty();
        hold.close();
        other.mutex("a").acquire(MAX_WAIT).close();
    }

    @Test
    void closingClient_releasesVoteOfLateNode() throws Exception {
        try (TestNodes three = TestNodes.startReady(3, OPTIONS)) {
            LockClient client = three.openClient();
            client.mutex("warm").acquire(MAX_WAIT).close();
            three.pause(1);
            client.mutex("a").acquire(MAX_WAIT).close(); // the quorum has voted and released
            CompletableFuture<Void> closing = CompletableFuture.runAsync(client::close);
            closing.copy()
                    .completeOnTimeout(null, 500, TimeUnit.MILLISECONDS) // enough to close without waiting for the node
                    .join();
            three.resume(1);
            closing.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            Patiently.await("the late vote is released", MAX_WAIT, () -> three.voteOf(1, "a") == null);
        }
    }

    @Test
    void hangingNode_delaysNoRenewal() throws Exception {
        // If the renewals waited for the node one after the other, most locks would be lost before their turn.
        TestNodes three = TestNodes.startReady(3, new RedlockOptions(ofSeconds(18), ofSeconds(4)));
        try (LockClient client = three.openClient()) {
            List<Hold> holds = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                holds.add(client.mutex("many:" + i).acquire(MAX_WAIT));
            }
            three.pause(2);
            List<Long> deadlines = holds.stream().map(RedlockVoteTest::deadline).toList();
            Patiently.await(
                    "two renewals of every lock",
                    ofSeconds(60),
                    () -> IntStream.range(0, holds.size())
                            .allMatch(i -> deadline(holds.get(i)) - deadlines.get(i)
                                    > ofSeconds(8).toNanos()));
            holds.forEach(Hold::check);
        } finally {
            three.close();
        }
    }

    /** The time until which the lock is held if it is not renewed, by {@link System#nanoTime}. */
    private static long deadline(Hold hold) {
        return System.nanoTime() + hold.remaining().toNanos();
    }

    @Test
    void releasedLocks_leaveOnlyMarkerAndHighestValues() throws Exception {
        TestNodes three = TestNodes.startReady(3, OPTIONS);
        try (LockClient mine = three.openClient();
                LockClient other = three.openClient()) {
            for (int i = 0; i < 300; i++) {
                try (Hold hold = mine.mutex("order:" + i).acquire(MAX_WAIT)) {
                    assertThat(other.mutex(hold.name()).tryAcquire()).isEmpty();
                }
            }
            for (int i = 0; i < 3; i++) {
                int node = i;
                Patiently.await("only marks on node " + i, MAX_WAIT, () -> onlyMarks(three, node));
            }
        } finally {
            three.close();
        }
    }

    private static boolean onlyMarks(TestNodes three, int node) {
        List<String> keys = three.server(node).command("KEYS", "*").lines().toList();
        return keys.size() <= 257 && keys.stream().allMatch(key -> key.equals("ckr:node") || key.endsWith(":h"));
    }

    @Test
    void freeLock_isLeftToAnEarlierWaiterOfTheClient_butOnlyOnce() throws Exception {
        Candidacy holder = backend.stand("yield", ofSeconds(60), () -> {});
        Candidacy earlier = backend.stand("yield", ofSeconds(60), () -> {});
        Candidacy later = backend.stand("yield", ofSeconds(60), () -> {});
        assertThat(answer(holder.request().toCompletableFuture())).isInstanceOf(Answer.Granted.class);
        assertThat(answer(earlier.request().toCompletableFuture())).isInstanceOf(Answer.Pending.class);
        answer(holder.abandon().toCompletableFuture());

        assertThat(answer(later.request().toCompletableFuture())).isInstanceOf(Answer.Pending.class);
        assertThat(answer(later.request().toCompletableFuture())).isInstanceOf(Answer.Granted.class);

        answer(earlier.abandon().toCompletableFuture());
        answer(later.abandon().toCompletableFuture());
    }

    @Test
    void splitVote_isResolved() throws Exception {
        RedlockKeys keys = RedlockKeys.of("split");
        answer(backend.nodes().get(0).vote(keys, "x:1", 1, "60000", false));
        answer(backend.nodes().get(1).vote(keys, "y:1", 2, "60000", false));
        try (LockClient client = nodes.openClient()) {
            CompletableFuture<Hold> waiting = client.mutex("split").acquireAsync(MAX_WAIT);
            answer(backend.nodes().get(1).withdraw(keys, "y:1 2")); // a withdrawal wakes no waiter
            waiting.get(MAX_WAIT.toMillis() / 4, TimeUnit.MILLISECONDS).close();
        }
        assertThat(nodes.voteOf(0, "split")).isEqualTo("x:1 1");
        answer(backend.nodes().get(0).abandon(keys, "x:1"));
    }
}
