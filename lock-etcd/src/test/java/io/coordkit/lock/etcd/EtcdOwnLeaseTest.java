package io.coordkit.lock.etcd;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.Client;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Locks with a lease, and calls that reach etcd late. */
class EtcdOwnLeaseTest {
    private static final Duration TTL = Duration.ofMinutes(2);
    private static final Duration MAX_WAIT = ofSeconds(60);
    private static final EtcdServer SERVER = EtcdServer.start();
    private static final EtcdInspector INSPECTOR = EtcdInspector.of(SERVER);

    private final HeldCalls network = new HeldCalls();
    private final Client jetcd = Client.builder()
            .endpoints("http://" + SERVER.address())
            .interceptor(network)
            .build();
    private final LockBackend backend = EtcdLockBackend.over(jetcd, jetcd::close, System::nanoTime);
    private final AdminBackend admin = backend.admin().orElseThrow();
    private final Candidacy request = backend.stand("job", TTL, () -> {});

    @AfterEach
    void close() {
        backend.close();
        INSPECTOR.leases().forEach(INSPECTOR::revoke);
        INSPECTOR.delete("ck/");
    }

    @AfterAll
    static void stop() {
        INSPECTOR.close();
        SERVER.close();
    }

    private static <T> T answer(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private LockStatus status() throws Exception {
        return answer(admin.inspect("job")).orElseThrow();
    }

    private void failsWithLateMoves(Duration time) {
        network.hold();
        assertThatThrownBy(() -> answer(request.keepFor(time))).hasCauseInstanceOf(BackendUnreachableException.class);
        network.pass();
    }

    /** The first put of the request stays on its way, and a repetition is answered. */
    private Answer answerWithLatePut(Candidacy asking) throws Exception {
        network.hold();
        CompletionStage<Answer> answer = asking.request();
        Patiently.await("the put is on its way", MAX_WAIT, () -> network.count() > 0);
        network.pass();
        return answer(answer);
    }

    @Test
    void lateMove_afterAcknowledgedOne_hasNoEffect() throws Exception {
        answer(request.request());
        answer(request.keepFor(ofHours(1)));
        failsWithLateMoves(ofHours(2));
        answer(request.keepFor(ofHours(4)));
        network.deliver();
        assertThat(status().left().orElseThrow()).isGreaterThan(ofHours(3));
        assertThat(INSPECTOR.leases()).as("the shared lease and the last one").hasSize(2);
    }

    @Test
    void moveWithoutAnswer_isReplacedByTheNext() throws Exception {
        Answer.Granted first = (Answer.Granted) answer(request.request());
        failsWithLateMoves(ofHours(4));
        network.deliver();
        assertThat(answer(request.request())).isEqualTo(new Answer.Granted(first.grant(), TTL));
        assertThat(status().left().orElseThrow()).isLessThanOrEqualTo(TTL);
    }

    @Test
    void leaseAfterUnansweredPut_canBeShortenedAndReleased() throws Exception {
        answerWithLatePut(request);
        answer(request.keepFor(ofHours(4)));
        Patiently.await(
                "the shared lease is revoked",
                MAX_WAIT,
                () -> INSPECTOR.leases().size() == 1);
        assertThat(answer(request.keepFor(ofHours(1)))).isInstanceOf(Renewal.Extended.class);
        assertThat(status().left().orElseThrow()).isLessThanOrEqualTo(ofHours(1));
        answer(request.abandon());
        network.deliver();
        assertThat(INSPECTOR.keys("ck/")).isEmpty();
        assertThat(INSPECTOR.leases()).isEmpty();
    }

    @Test
    void release_afterFailedMove_freesTheLock() throws Exception {
        answer(request.request());
        answer(request.keepFor(ofHours(1)));
        failsWithLateMoves(ofHours(2));
        answer(request.abandon());
        assertThat(INSPECTOR.keys("ck/")).isEmpty();

        answer(backend.stand("job", TTL, () -> {}).request());
        network.deliver();
        answer(request.abandon());
        assertThat(status().left().orElseThrow()).as("the next holder").isLessThanOrEqualTo(TTL);
        assertThat(INSPECTOR.leases()).hasSize(1);
    }

    @Test
    void leaseThatIsReleasedByForce_keepsItsEnd_andCannotBeExtended() throws Exception {
        answer(request.request());
        answer(request.keepFor(ofHours(2)));
        assertThat(answer(admin.revoke(status(), "it hangs"))).isTrue();
        assertThat(answer(request.keepFor(ofHours(4))))
                .isEqualTo(new Renewal.Gone("it was released by force: it hangs"));
        assertThat(status().left().orElseThrow()).isBetween(ofHours(1), ofHours(2));
    }

    @Test
    void releaseByForce_betweenTwoAttemptsOfAMove_keepsTheLockUntilItsHolderKnows() throws Exception {
        answer(request.request());
        answer(request.keepFor(ofHours(1)));
        LockStatus holder = status();
        network.hold();
        CompletionStage<Renewal> extension = request.keepFor(ofHours(2));
        Patiently.await("the move is repeated", MAX_WAIT, () -> network.count() > 1);
        network.deliverFirst();
        network.pass();
        assertThat(answer(admin.revoke(holder, "it hangs"))).isTrue();
        network.deliver();
        answer(extension.handle((renewal, late) -> true));
        assertThat(answer(admin.inspect("job"))).isPresent();

        answer(request.abandon());
        assertThat(INSPECTOR.leases()).as("only the shared lease").hasSize(1);
    }

    @Test
    void readerWhoseKeyIsCreatedAgain_waitsForTheWriterAhead() throws Exception {
        List<Candidacy> requests = Stream.of(Access.READ, Access.WRITE)
                .map(access -> backend.readWrite().orElseThrow().stand("job", access, TTL, () -> {}))
                .toList();
        answerWithLatePut(requests.get(0));
        INSPECTOR.delete("ck/s/");
        assertThat(answer(requests.get(1).request())).isInstanceOf(Answer.Granted.class);
        network.deliver();
        assertThat(answer(requests.get(0).request())).isInstanceOf(Answer.Pending.class);
    }
}
