package io.coordkit.lock.etcd;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** All holds and waiters of a client share one lease. */
class EtcdLeaseTest {
    private static final Duration MAX_WAIT = ofSeconds(60);
    private static EtcdServer server;
    private static EtcdInspector inspector;

    @BeforeAll
    static void start() {
        server = EtcdServer.start();
        inspector = EtcdInspector.of(server);
    }

    @AfterAll
    static void stop() {
        inspector.close();
        server.close();
    }

    private static LockClient connect(Duration ttl) {
        return EtcdLocks.connect("etcd://" + server.address(), LockOptions.DEFAULTS.withTtl(ttl), CoordObserver.NONE);
    }

    /** Counts keep-alive calls. A call that is retried because etcd has not answered counts once. */
    private static final class KeepAlives implements ClientInterceptor {
        private final AtomicInteger count = new AtomicInteger();
        private final AtomicBoolean unanswered = new AtomicBoolean();

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            ClientCall<Q, A> call = next.newCall(method, options);
            if (!"etcdserverpb.Lease/LeaseKeepAlive".equals(method.getFullMethodName())) {
                return call;
            }
            if (!unanswered.getAndSet(true)) {
                count.incrementAndGet();
            }
            return new SimpleForwardingClientCall<>(call) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onMessage(A answer) {
                                    unanswered.set(false);
                                    super.onMessage(answer);
                                }
                            },
                            headers);
                }
            };
        }
    }

    @Test
    void holdsAndWaitersOfOneTtl_shareLeaseAndKeepAlives() throws Exception {
        Set<Long> before = inspector.leasesInUse();
        KeepAlives keepAlives = new KeepAlives();
        Duration ttl = ofSeconds(20); // a busy machine may delay a keep-alive
        long start = System.nanoTime();
        try (Client jetcd = Client.builder()
                        .endpoints("http://" + server.address())
                        .interceptor(keepAlives)
                        .build();
                LockClient locks = EtcdLocks.using(jetcd, LockOptions.DEFAULTS.withTtl(ttl), CoordObserver.NONE);
                LockClient others = connect(ofSeconds(60))) {
            Hold theirs = others.mutex("theirs").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = locks.mutex("theirs").acquireAsync(MAX_WAIT.multipliedBy(3));
            List<Hold> holds = new ArrayList<>();
            for (int i = 0; i < 250; i++) {
                holds.add(locks.mutex("many:" + i).acquire(MAX_WAIT));
            }
            assertThat(inspector.leasesInUse())
                    .filteredOn(lease -> !before.contains(lease))
                    .hasSize(2);
            Patiently.await("three keep-alives", MAX_WAIT.multipliedBy(2), () -> keepAlives.count.get() >= 3);
            int count = keepAlives.count.get();
            long quarters = (System.nanoTime() - start) / ttl.dividedBy(4).toNanos();
            assertThat(count).isLessThanOrEqualTo((int) quarters + 1);
            assertThat(others.mutex("many:0").tryAcquire()).isEmpty();
            holds.forEach(Hold::check);
            theirs.close();
            waiting.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS).close();
        }
    }

    @Test
    void ttlsOfOneSecond_shareALease_andEachKeepsItsOwnValidity() throws Exception {
        Set<Long> before = inspector.leasesInUse();
        try (LockBackend backend =
                Patiently.open(() -> EtcdLockBackend.connect("etcd://" + server.address(), Settings.NONE))) {
            for (int millis : List.of(59_001, 59_500)) {
                Duration ttl = Duration.ofMillis(millis);
                Candidacy request = backend.stand("computed:" + millis, ttl, () -> {});
                Answer.Granted granted =
                        (Answer.Granted) request.request().toCompletableFuture().get();
                Renewal.Extended renewed = (Renewal.Extended) backend.renew(List.of(request))
                        .get(0)
                        .toCompletableFuture()
                        .get();
                assertThat(List.of(granted.validFor(), renewed.validFor())).allMatch(time -> time.compareTo(ttl) <= 0);
            }
            assertThat(inspector.leasesInUse())
                    .filteredOn(lease -> !before.contains(lease))
                    .hasSize(1);
        } finally {
            inspector.delete("ck/l/14/computed:");
        }
    }

    @Test
    void waiter_keepsItsPositionLongerThanItsTtl() throws Exception {
        Duration ttl = ofSeconds(12); // a busy machine may delay a keep-alive
        try (LockClient holding = connect(ofSeconds(60));
                LockClient first = connect(ttl);
                LockClient second = connect(ofSeconds(60))) {
            Hold held = holding.mutex("queue").acquire(MAX_WAIT);
            CompletableFuture<Hold> firstIn = first.mutex("queue").acquireAsync(MAX_WAIT.multipliedBy(2));
            assertThat(first.mutex("queue").tryAcquire(ofSeconds(2))).isEmpty();
            CompletableFuture<Hold> secondIn = second.mutex("queue").acquireAsync(MAX_WAIT.multipliedBy(2));
            assertThat(second.mutex("queue").tryAcquire(ttl.plusSeconds(2))).isEmpty();
            held.close();
            Hold next = firstIn.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            assertThat(secondIn).isNotDone();
            next.close();
            try (Hold last = secondIn.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                assertThat(last.token()).isGreaterThan(next.token()).isGreaterThan(held.token());
            }
        }
    }

    /** The answer to keepFor was lost, and the client's lease has expired since then. */
    @Test
    void requestThatIsRepeatedUnderANewLease_doesNotWaitForItsOwnKey() throws Exception {
        AtomicLong now = new AtomicLong();
        List<Long> before = inspector.leases();
        try (Client jetcd =
                        Client.builder().endpoints("http://" + server.address()).build();
                LockBackend backend = EtcdLockBackend.over(jetcd, () -> {}, now::get)) {
            Candidacy request = backend.stand("lost answer", ofSeconds(60), () -> {});
            assertThat(answer(request.request())).isInstanceOf(Answer.Granted.class);
            List<Long> shared = inspector.leases().stream()
                    .filter(lease -> !before.contains(lease))
                    .toList();
            answer(request.keepFor(Duration.ofHours(1)));
            shared.forEach(inspector::revoke);
            now.addAndGet(ofSeconds(30).toNanos());
            assertThat(answer(request.request())).isInstanceOf(Answer.Granted.class);
            answer(request.abandon());
        }
    }

    @Test
    void sessionsOfDifferentTtls_areForgotten() throws Exception {
        AtomicLong now = new AtomicLong();
        try (Client jetcd =
                        Client.builder().endpoints("http://" + server.address()).build();
                LockBackend backend = EtcdLockBackend.over(jetcd, () -> {}, now::get)) {
            for (int i = 0; i < 20; i++) {
                Candidacy request = backend.stand("jobs", ofSeconds(60).plusMillis(i), () -> {});
                assertThat(answer(request.request())).isInstanceOf(Answer.Granted.class);
                answer(request.abandon());
                now.addAndGet(ofMinutes(2).toNanos());
            }
            assertThat(backend)
                    .extracting("open", InstanceOfAssertFactories.MAP)
                    .hasSizeLessThan(3);
        }
    }

    private static <T> T answer(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Test
    void revokedLease_endsItsHolds_andNextAcquireUsesAnother() throws Exception {
        List<Long> before = inspector.leases();
        try (LockClient locks = connect(ofSeconds(20));
                LockClient others = connect(ofSeconds(60))) {
            Hold first = locks.mutex("a").acquire(MAX_WAIT);
            Hold second = locks.mutex("b").acquire(MAX_WAIT);
            CountDownLatch lost = new CountDownLatch(2);
            first.onLost(lost::countDown);
            second.onLost(lost::countDown);
            inspector.leases().stream().filter(lease -> !before.contains(lease)).forEach(inspector::revoke);
            assertThat(lost.await(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
            try (Hold again = locks.mutex("a").acquire(MAX_WAIT)) {
                assertThat(again.token()).isGreaterThan(first.token());
                assertThat(others.mutex("a").tryAcquire()).isEmpty();
            }
        }
    }

    @Test
    void waiterWhoseLeaseIsRevoked_queuesAgainAndGetsLock() throws Exception {
        List<Long> before = inspector.leases();
        try (LockClient locks = connect(ofSeconds(20));
                LockClient holding = connect(ofSeconds(60))) {
            Hold held = locks.mutex("first").acquire(MAX_WAIT);
            List<Long> waitersLease = inspector.leases().stream()
                    .filter(lease -> !before.contains(lease))
                    .toList();
            Hold inTheWay = holding.mutex("c").acquire(MAX_WAIT);
            CompletableFuture<Hold> waiting = locks.mutex("c").acquireAsync(MAX_WAIT);
            assertThat(locks.mutex("c").tryAcquire(ofSeconds(2))).isEmpty();
            waitersLease.forEach(inspector::revoke);
            Patiently.await("the client notices it", MAX_WAIT, () -> !held.isHeld());
            assertThat(locks.mutex("c").tryAcquire(ofSeconds(1))).isEmpty();
            inTheWay.close();
            waiting.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS).close();
        }
    }
}
