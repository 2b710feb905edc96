package io.coordkit.testkit.lock;

import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LeaderListener;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The candidates of {@link LeaderElection#join}, in one client, under a clock that the test moves. */
class StandingElectionTest {
    private static final Duration PATIENCE = ofSeconds(20);
    private static final Duration UNTIL_RENEWED = ofSeconds(13);
    private static final Callable<?> NOTHING = () -> true;

    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);
    private final LockClient client = Locks.on(
            store.backend(),
            LockOptions.DEFAULTS,
            new LockRuntime(time, Executors.newSingleThreadExecutor(), CoordObserver.NONE));
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final List<LeaderElection> candidates = new ArrayList<>();

    @AfterEach
    void close() {
        candidates.forEach(LeaderElection::close);
        client.close();
    }

    private LeaderElection join(String address) {
        return join(address, NOTHING, NOTHING);
    }

    private LeaderElection join(String address, Callable<?> whenElected, Callable<?> whenDeposed) {
        LeaderElection candidate = LeaderElection.join(client, "jobs", address, new LeaderListener() {
            @Override
            public void elected(Hold leadership) throws Exception {
                leadership.close(); // has no effect
                calls.add(address + " elected");
                whenElected.call();
            }

            @Override
            public void deposed() throws Exception {
                whenDeposed.call();
                calls.add(address + (Thread.currentThread().isInterrupted() ? " interrupted" : " deposed"));
            }
        });
        candidates.add(candidate);
        return candidate;
    }

    private void expect(String... expected) throws InterruptedException {
        for (String call : expected) {
            assertThat(calls.poll(PATIENCE.toSeconds(), SECONDS)).isEqualTo(call);
        }
    }

    private Optional<String> address() throws InterruptedException {
        return LeaderElection.leaderOf(client, "jobs").orElseThrow().address();
    }

    private boolean isLocked(String name) {
        return client.mutex(name).asReentrantLock().isLocked();
    }

    private static String markerOf(LeaderElection leader, String address) {
        return "jobs/leader/" + leader.token().orElseThrow() + "/" + address;
    }

    /** Blocks as code does that catches an interrupt, and returns. */
    private static boolean swallowInterrupt() {
        try {
            return new CountDownLatch(1).await(1, HOURS);
        } catch (InterruptedException e) {
            return false;
        }
    }

    @Test
    void resign_deposesUnderTheLock_withoutAnAddress_andLetsAnotherCandidateLead() throws InterruptedException {
        LeaderElection a = join(
                "a",
                NOTHING,
                () -> calls.add("locked: " + isLocked("jobs") + ", leading: "
                        + candidates.get(0).isLeader() + ", " + address()));
        expect("a elected");
        assertThat(address()).hasValue("a");
        LeaderElection b = join("b");
        assertThat(b.await(Duration.ofMillis(100))).isFalse();
        b.resign();

        a.resign();
        assertThat(calls).startsWith("locked: true, leading: false, Optional.empty", "a deposed");
        expect("locked: true, leading: false, Optional.empty", "a deposed", "b elected");
        assertThat(address()).as("although one client has both candidates").hasValue("b");

        b.close();
        expect("b deposed");
        assertThat(LeaderElection.leaderOf(client, "other")).isEmpty();
        assertThat(a.await(PATIENCE)).as("elected again").isTrue();
    }

    @Test
    void aLostLock_deposesTheLeader_evenIfItSwallowsTheInterrupt() throws InterruptedException {
        LeaderElection a = join("a", StandingElectionTest::swallowInterrupt, NOTHING);
        expect("a elected");
        long token = a.token().orElseThrow();
        store.forget("jobs");
        time.advance(UNTIL_RENEWED);
        expect("a deposed", "a elected");
        assertThat(a.token().orElseThrow()).isGreaterThan(token);
    }

    @Test
    void deposed_isNeverInterrupted() throws Exception {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        LeaderElection a = join("a", NOTHING, () -> calls.add("stopping") && stopped.join());
        expect("a elected");
        Thread.currentThread().interrupt(); // so that neither call waits
        a.resign();
        Thread.interrupted();
        expect("stopping");
        Thread.currentThread().interrupt();
        a.close();
        Thread.interrupted();
        stopped.complete(true);
        expect("a deposed");
    }

    @Test
    void callbacksThatFail_endTheTerm() throws InterruptedException {
        Callable<?> failure = () -> {
            throw new NoClassDefFoundError("what the leader needs");
        };
        LeaderElection a = join("a", failure, NOTHING);
        expect("a elected", "a deposed");
        a.close();
        calls.clear();

        LeaderElection b = join("b", NOTHING, failure);
        expect("b elected");
        join("c");
        b.close();
        expect("c elected");
    }

    @Test
    void aLostMarker_isPublishedAgain() throws InterruptedException {
        LeaderElection a = join("a");
        expect("a elected");
        String marker = markerOf(a, "a");
        store.forget(marker);
        assertThat(address()).as("a leader without a marker").isEmpty();
        time.advance(UNTIL_RENEWED);
        Patiently.await("the marker", PATIENCE, () -> isLocked(marker));
        assertThat(address()).hasValue("a");
        assertThat(calls).isEmpty();
    }

    @Test
    void readersOfTheAddress_shareOneListing() throws Exception {
        join("a");
        expect("a elected");
        AtomicInteger listings = new AtomicInteger();
        CompletableFuture<Void> answers = new CompletableFuture<>();
        LockBackend backend = store.backend();
        AdminBackend admin = backend.admin().orElseThrow();
        AdminBackend slow = replacing(AdminBackend.class, admin, "list", () -> {
            listings.incrementAndGet();
            return answers.thenCompose(now -> admin.list("jobs/leader/", 10));
        });
        try (LockClient reader = Locks.on(
                replacing(LockBackend.class, backend, "admin", () -> Optional.of(slow)),
                LockOptions.DEFAULTS,
                LockRuntime.standard(CoordObserver.NONE))) {
            List<FutureTask<Optional<String>>> lookups = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                lookups.add(new FutureTask<>(() ->
                        LeaderElection.leaderOf(reader, "jobs").orElseThrow().address()));
                Thread thread = new Thread(lookups.get(i));
                thread.start();
                Patiently.await(
                        "the lookup", PATIENCE, () -> thread.getState().name().endsWith("WAITING"));
            }
            answers.complete(null);

            for (FutureTask<Optional<String>> lookup : lookups) {
                assertThat(lookup.get()).hasValue("a");
            }
            assertThat(LeaderElection.leaderOf(reader, "jobs").orElseThrow().address())
                    .hasValue("a");
            assertThat(listings).hasValue(1);
        }
    }

    private static <T, R> T replacing(Class<T> type, T target, String name, Supplier<R> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        method.getName().equals(name) ? result.get() : method.invoke(target, arguments)));
    }

    @Test
    void markersOfEarlierLeaders_andOtherLocks_areIgnored() throws InterruptedException {
        client.mutex("jobs").acquire(PATIENCE).close();
        LeaderElection silent = join("");
        assertThat(silent.await(PATIENCE)).isTrue();
        long token = silent.token().orElseThrow();
        for (String name : List.of((token - 1024) + "/dead", "9".repeat(19) + "/a", "9".repeat(20) + "/a", "x/y")) {
            client.mutex("jobs/leader/" + name).acquire(PATIENCE);
        }
        assertThat(address()).isEmpty();
    }

    @Test
    void aClosedClient_deposesTheLeader_andEndsAwait() throws InterruptedException {
        join("a");
        expect("a elected");
        LeaderElection b = join("b");
        client.close();
        expect("a deposed");
        assertThat(b.await(Duration.ofSeconds(Long.MAX_VALUE))).isFalse();
    }

    @Test
    void anAddressThatIsTooLong_isRejectedAtOnce() throws InterruptedException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> join("x".repeat(993)))
                .withMessageContaining("996 bytes");
        assertThat(join("x".repeat(992)).await(PATIENCE)).isTrue();
        assertThat(address()).hasValue("x".repeat(992));
    }
}
