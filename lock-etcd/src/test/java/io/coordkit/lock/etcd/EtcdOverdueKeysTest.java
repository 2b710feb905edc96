package io.coordkit.lock.etcd;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.Client;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks with a lease whose countdown etcd has begun again. */
@Tag("extended")
class EtcdOverdueKeysTest {
    private static final Duration TTL = ofMinutes(2);
    private static final Duration LEASE = ofSeconds(4);
    private static final Duration MAX_WAIT = ofSeconds(60);
    private static final EtcdServer SERVER = EtcdServer.start();
    private static final EtcdInspector INSPECTOR = EtcdInspector.of(SERVER);

    private final List<LockBackend> backends = new ArrayList<>();
    private final HeldCalls network = new HeldCalls();

    @AfterEach
    void close() {
        backends.forEach(LockBackend::close);
        INSPECTOR.delete("ck/");
    }

    @AfterAll
    static void stop() {
        INSPECTOR.close();
        SERVER.close();
    }

    private LockBackend open(EtcdServer server, Duration clockAhead, HeldCalls calls) {
        Client jetcd = Client.builder()
                .endpoints("http://" + server.address())
                .interceptor(calls)
                .build();
        InstantSource clock = InstantSource.offset(InstantSource.system(), clockAhead);
        LockBackend backend = EtcdLockBackend.over(jetcd, EtcdLayout.DEFAULT, jetcd::close, System::nanoTime, clock);
        backends.add(backend);
        return backend;
    }

    private Candidacy stand(HeldCalls calls) {
        return open(SERVER, Duration.ZERO, calls).stand("job", TTL, () -> {});
    }

    private static <T> T answer(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private boolean isFree(EtcdServer server, String name, Duration clockAhead) {
        LockBackend backend = open(server, clockAhead, new HeldCalls());
        Candidacy once = backend.stand(name, TTL, () -> {});
        Answer answer = answer(once.requestOnce());
        answer(once.abandon());
        backends.remove(backend);
        backend.close(); // its clock must not end the lock later
        return answer instanceof Answer.Granted;
    }

    /** Gives the holder a short lease, which etcd does not end during the wait. */
    private static void awaitDuringElections(Candidacy holder, Runnable first, BooleanSupplier condition) {
        answer(holder.keepFor(LEASE));
        first.run();
        Patiently.await("the end of the lease", MAX_WAIT, () -> {
            INSPECTOR.leasesInUse().forEach(INSPECTOR::restartCountdown);
            return condition.getAsBoolean();
        });
    }

    @Test
    void wallClock_endsOnlyAMinimumTime_andOnlyAfterARestart() throws Exception {
        try (EtcdServer server = EtcdServer.start()) {
            try (LockClient locks = EtcdLocks.connect("etcd://" + server.address())) {
                locks.mutex("done")
                        .withLease(ofHours(1), ofHours(2))
                        .acquire(MAX_WAIT)
                        .closeAndWait(MAX_WAIT);
                assertThat(locks.admin().inspect("done").orElseThrow().holder()).doesNotContain("released");
            }
            Candidacy running = open(server, Duration.ZERO, network).stand("running", TTL, () -> {});
            answer(running.request());
            answer(running.keepFor(ofHours(1)));
            assertThat(isFree(server, "done", ofHours(3)))
                    .as("before the restart")
                    .isFalse();

            server.kill9();
            server.restart();

            assertThat(isFree(server, "running", ofHours(3)))
                    .as("while its holder works")
                    .isFalse();
            assertThat(isFree(server, "done", ofMinutes(30)))
                    .as("within the minimum time")
                    .isFalse();
            assertThat(isFree(server, "done", ofMinutes(61)))
                    .as("after the minimum time")
                    .isTrue();
        }
    }

    /** The caller's key is not directly behind the holder's, so its request tells it nothing about the lease. */
    @Test
    void leaseOfDeadHolder_isEndedByAClientThatFoundItBusy() {
        Candidacy holder = stand(new HeldCalls());
        Candidacy silent = stand(new HeldCalls());
        Candidacy once = stand(new HeldCalls());
        answer(holder.request());
        answer(silent.request());
        long began = System.nanoTime();
        awaitDuringElections(
                holder,
                () -> answer(once.requestOnce().thenCompose(busy -> once.abandon())),
                () -> answer(holder.poll()).isPresent());
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(LEASE);
    }

    @Test
    void waitersDeletion_afterAnExtension_hasNoEffect() throws Exception {
        Candidacy holder = stand(new HeldCalls());
        Candidacy waiter = stand(network);
        answer(holder.request());
        answer(waiter.request());
        awaitDuringElections(
                holder,
                () -> {
                    answer(waiter.request());
                    network.hold();
                },
                () -> network.count() > 0);
        assertThat(answer(holder.keepFor(ofHours(1)))).isInstanceOf(Renewal.Extended.class);
        network.pass();
        network.deliver();
        assertThat(answer(holder.poll())).isEmpty();
    }

    @Test
    void releaseDuringAnOutage_isRepeatedAfterIt() {
        Candidacy holder = stand(network);
        answer(holder.request());
        answer(holder.keepFor(ofHours(1)));
        network.hold();
        assertThatThrownBy(() -> answer(holder.abandon())).hasCauseInstanceOf(BackendUnreachableException.class);
        network.pass();
        Patiently.await("the release", MAX_WAIT, () -> INSPECTOR.keys("ck/l/").isEmpty());
    }
}
