package io.coordkit.lock.redlock;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Nodes that have lost their data do not vote before all forgotten votes have expired. */
class RedlockRestartTest {
    private static final RedlockOptions OPTIONS = new RedlockOptions(ofSeconds(6), ofMillis(1500));
    private static final Duration TTL = OPTIONS.maxTtl();
    private static final Duration MAX_WAIT = ofSeconds(100);

    private static TestNodes nodes;
    private static LockClient client;

    /** Starts five new servers, checks that they refuse to vote, and waits until they vote. */
    @BeforeAll
    static void start() throws Exception {
        long startedAt = System.nanoTime();
        nodes = TestNodes.start(5, OPTIONS);
        client = nodes.openClient();
        assertThat(refusalOfNewNodes())
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining("fewer than 3 of 5 nodes can vote")
                .hasMessageFindingMatch("does not vote for another [1-7] s")
                .hasMessageContaining("coordkit.locks.max-ttl")
                .satisfies(refusal -> System.out.println("New nodes: " + refusal.getMessage()));
        client.mutex("first").acquire(MAX_WAIT).close();
        Duration took = ofNanos(System.nanoTime() - startedAt);
        System.out.println("New nodes voted after " + took.toMillis() + " ms with a max TTL of " + TTL);
        assertThat(took).isGreaterThan(nodes.delay());
        for (int i = 0; i < 5; i++) {
            awaitReady(i);
        }
    }

    /** The nodes begin to wait when they are first asked to vote, however long it took to connect to them. */
    private static @Nullable Throwable refusalOfNewNodes() {
        AtomicReference<Throwable> refusal = new AtomicReference<>();
        Patiently.await("the nodes answer in time", MAX_WAIT, () -> {
            for (int i = 0; i < 5; i++) {
                nodes.server(i).command("DEL", RedlockKeys.MARKER);
            }
            refusal.set(catchThrowable(() -> client.mutex("first").tryAcquire()));
            return !String.valueOf(refusal.get()).contains("no answer in time");
        });
        return refusal.get();
    }

    @AfterAll
    static void stop() {
        nodes.close();
        if (client != null) {
            client.close();
        }
    }

    private static void awaitReady(int node) {
        RedlockKeys keys = RedlockKeys.of("probe:" + node);
        try (RedlockLockBackend probe = nodes.openBackend()) {
            Patiently.await("node " + node + " votes", MAX_WAIT, () -> {
                NodeAnswer answer = vote(probe, node, keys, "probe:1");
                return answer instanceof NodeAnswer.Voted || answer instanceof NodeAnswer.TooLow;
            });
            probe.nodes().get(node).abandon(keys, "probe:1").join();
        }
    }

    private static NodeAnswer vote(RedlockLockBackend backend, int node, RedlockKeys keys, String candidate) {
        return vote(backend, node, keys, candidate, backend.proposal());
    }

    private static NodeAnswer vote(
            RedlockLockBackend backend, int node, RedlockKeys keys, String candidate, long value) {
        return backend.nodes()
                .get(node)
                .vote(keys, candidate, value, Long.toString(TTL.toMillis()), false)
                .handle((reply, failure) ->
                        reply == null ? new NodeAnswer.Absent(String.valueOf(failure)) : NodeAnswer.of(reply))
                .join();
    }

    /** A has a quorum on nodes 0, 1 and 2. Node 2 forgets its vote. Then B asks all nodes. */
    private static void assertForgottenVoteIsWaitedOut(String name, Runnable forget) throws Exception {
        try (RedlockLockBackend a = nodes.openBackend();
                LockClient b = nodes.openClient()) {
            b.mutex("warm").acquire(MAX_WAIT).close();
            RedlockKeys keys = RedlockKeys.of(name);
            long value = a.proposal();
            long sentAt = System.nanoTime();
            for (int i = 0; i < 3; i++) {
                int node = i;
                Patiently.await(
                        "the vote of node " + node,
                        MAX_WAIT,
                        () -> vote(a, node, keys, "a:1", value) instanceof NodeAnswer.Voted);
            }
            forget.run();
            CompletableFuture<Hold> asking = b.mutex(name).acquireAsync(MAX_WAIT);
            try (Hold hold = asking.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                Duration took = ofNanos(System.nanoTime() - sentAt);
                System.out.println(name + ": B got the lock " + took.toMillis() + " ms after A, with a TTL of " + TTL);
                assertThat(took).as("A may hold the lock until then").isGreaterThanOrEqualTo(TTL);
                assertThat(hold.token() >> 10).isGreaterThan(value);
            }
        }
    }

    @Test
    void nodeThatRestartsEmpty_doesNotAdmitSecondHolder() throws Exception {
        assertForgottenVoteIsWaitedOut("restarted", () -> nodes.server(2).restart());
        awaitReady(2);
    }

    @Test
    void flushedNode_doesNotAdmitSecondHolder() throws Exception {
        assertForgottenVoteIsWaitedOut("flushed", () -> nodes.server(2).command("FLUSHALL"));
        awaitReady(2);
    }

    @Test
    void tokens_riseAfterAllNodesLoseTheirData() throws Exception {
        long before;
        try (Hold hold = client.mutex("sku").acquire(MAX_WAIT)) {
            before = hold.token();
        }
        for (int i = 0; i < 5; i++) {
            nodes.server(i).restart();
        }
        try (Hold hold = client.mutex("sku").acquire(MAX_WAIT)) {
            assertThat(hold.token()).isGreaterThan(before);
        }
        for (int i = 0; i < 5; i++) {
            awaitReady(i);
        }
    }

    @Test
    void hold_survivesRestartOfAllNodesOneByOne() throws Exception {
        try (TestNodes three = TestNodes.startReady(3, OPTIONS);
                LockClient holder = three.openClient();
                LockClient other = three.openClient();
                Hold hold = holder.mutex("sku").acquire(MAX_WAIT)) {
            Patiently.await("the vote of node 0", MAX_WAIT, () -> three.voteOf(0, "sku") != null);
            String vote = String.valueOf(three.voteOf(0, "sku"));
            for (int i = 0; i < 3; i++) {
                int node = i;
                three.server(i).restart();
                Patiently.await("node " + i + " votes again", MAX_WAIT, () -> vote.equals(three.voteOf(node, "sku")));
                hold.check();
            }
            Optional<Hold> another = other.mutex("sku").tryAcquire(ofSeconds(5));
            hold.check();
            assertThat(another).isEmpty();
        }
    }

    @Test
    void nodeThatRestartsWithData_waitsToo() {
        List<RedisServer> durable =
                List.of(RedisServer.startDurable(), RedisServer.startDurable(), RedisServer.startDurable());
        try (TestNodes three = TestNodes.of(durable, new RedlockOptions(ofMinutes(5), ofSeconds(15)))
                        .declareReady();
                RedlockLockBackend backend = three.openBackend()) {
            RedlockKeys keys = RedlockKeys.of("kept");
            Patiently.await("a vote", MAX_WAIT, () -> vote(backend, 0, keys, "a:1") instanceof NodeAnswer.Voted);
            three.server(0).restart();
            assertThat(three.server(0).command("EXISTS", RedlockKeys.MARKER)).isEqualTo("1");
            Patiently.await(
                    "the node answers",
                    MAX_WAIT,
                    () -> vote(backend, 0, keys, "a:1") instanceof NodeAnswer.Absent absent
                            && absent.why().contains("does not vote for another "));
        }
    }
}
