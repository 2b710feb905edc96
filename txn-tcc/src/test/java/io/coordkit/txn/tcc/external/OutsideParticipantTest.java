package io.coordkit.txn.tcc.external;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.lock.LockClient;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.Reservation;
import io.coordkit.txn.tcc.TccCoordinator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a participant with external calls does beyond its contracts. Its pool has a single connection. */
class OutsideParticipantTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration MEMORY = Duration.ofDays(1);
    private static final BranchReply DONE = new BranchReply.Done();

    private final HikariDataSource pool = OutsideDatabase.open(OutsideDatabase.h2(), 1);
    private final Jdbi jdbi = Jdbi.create(pool);
    private final List<GuardedParticipant> opened = new ArrayList<>();
    private final CountDownLatch resume = new CountDownLatch(1);
    private PaymentService service = new PaymentService(false);
    private Duration memory = MEMORY;
    private String home = "orders";
    private Instant deadline = Instant.now().plusSeconds(60);
    private byte[] request = {'a'};

    @AfterEach
    void close() {
        resume.countDown();
        opened.forEach(GuardedParticipant::close);
        pool.close();
    }

    private GuardedParticipant open() {
        GuardedParticipant participant =
                PaymentSteps.participant(pool, service, memory).asksNobody().open();
        opened.add(participant);
        return participant;
    }

    private BranchCall call(String gid, Operation operation) {
        TxnOrigin origin = new TxnOrigin(home, "coordinator/1", 1, deadline);
        return new BranchCall(gid, "1", "payments", operation, 1, origin, Payload.of(request), "");
    }

    private BranchReply send(GuardedParticipant participant, String gid, Operation operation) throws Exception {
        return participant.call(call(gid, operation)).toCompletableFuture().get(1, TimeUnit.MINUTES);
    }

    private static void assertRefused(BranchReply reply, Code code) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    private void loseAnswers(Operation of) {
        service.use((operation, isAnswer) -> {
            if (isAnswer && operation == of) {
                throw new IOException("the answer is lost");
            }
        });
    }

    /** Starts a try whose request or answer waits for {@link #resume}. */
    private CompletableFuture<BranchReply> pausedTry(GuardedParticipant participant, boolean atAnswer) {
        AtomicBoolean isPaused = new AtomicBoolean();
        service.use((operation, isAnswer) -> {
            if (isAnswer == atAnswer && isPaused.compareAndSet(false, true)) {
                resume.await();
            }
        });
        CompletableFuture<BranchReply> reply =
                participant.call(call("order-1", TRY)).toCompletableFuture();
        Patiently.await("the try is paused", LONG, isPaused::get);
        return reply;
    }

    private void update(String change) {
        jdbi.useHandle(handle -> handle.execute("UPDATE coordkit_tcc_outside SET " + change));
    }

    private void age(String column) {
        update(column + " = " + column + " - " + MEMORY.toMillis());
    }

    private List<String> rows() {
        return jdbi.withHandle(handle -> handle.select("SELECT gid FROM coordkit_tcc_outside")
                .mapTo(String.class)
                .list());
    }

    @Test
    void duringAnOutsideCall_theIntentIsCommitted_andTheConnectionIsFree() throws Exception {
        service.use((operation, isAnswer) -> assertThat(rows()).containsExactly("order-1"));
        GuardedParticipant participant = open();

        assertThat(send(participant, "order-1", TRY)).isEqualTo(DONE);
        assertThat(send(participant, "order-1", CONFIRM)).isEqualTo(DONE);
    }

    @Test
    void aCallThatHangs_isNotRepeatedByItsProcess_andDoesNotStopTheCancel() throws Exception {
        GuardedParticipant participant = open();
        CompletableFuture<BranchReply> hanging = pausedTry(participant, true);

        assertThatThrownBy(() -> send(participant, "order-1", TRY)).hasCauseInstanceOf(ParticipantBusyException.class);
        assertThat(service.keys()).hasSize(1);
        assertThat(participant.reservations(5)).extracting(Reservation::gid).containsExactly("order-1");
        assertThat(send(participant, "order-1", CANCEL)).isEqualTo(DONE);
        assertThat(service.openAuthorisations()).isZero();
        assertThat(hanging).isNotDone();
    }

    @Test
    void aRepeatedCancel_sendsTheSameData_evenIfTheResultHasArrivedMeanwhile() throws Exception {
        service = new PaymentService(true);
        GuardedParticipant participant = open();
        CompletableFuture<BranchReply> late = pausedTry(participant, true);
        loseAnswers(CANCEL);
        assertThatThrownBy(() -> send(participant, "order-1", CANCEL)).hasMessageContaining("the answer is lost");
        resume.countDown();
        assertRefused(late.get(1, TimeUnit.MINUTES), Code.LATE_TRY);

        loseAnswers(TRY);
        assertThat(send(participant, "order-1", CANCEL)).isEqualTo(DONE);
    }

    @Test
    void aServiceThatAcceptsAKeyAfterItHasRefusedIt_needsAttention() throws Exception {
        GuardedParticipant other = open();
        CompletableFuture<BranchReply> late = pausedTry(open(), false);
        service.decline(true);
        assertThat(send(other, "order-1", CANCEL)).isEqualTo(DONE);
        service.decline(false);
        service.forgetKeys();
        resume.countDown();

        assertRefused(late.get(1, TimeUnit.MINUTES), Code.HEURISTIC);
    }

    @Test
    void aLateCallWithoutAnAnswer_needsAttention() throws Exception {
        memory = Duration.ofSeconds(1);
        GuardedParticipant participant = open();
        service.use((operation, isAnswer) -> {
            Instant forgotten = Instant.now().plus(memory).plusMillis(100);
            Patiently.await("the key is old", LONG, () -> Instant.now().isAfter(forgotten));
            throw new IOException("timeout");
        });

        assertRefused(send(participant, "order-1", TRY), Code.HEURISTIC);
    }

    @Test
    void withAResult_onlyTheAgeOfTheEndsOwnKeyCounts() throws Exception {
        GuardedParticipant participant = open();
        send(participant, "order-1", TRY);
        age("tried_ms");

        assertThat(send(participant, "order-1", TRY)).isEqualTo(DONE);
        assertThat(send(participant, "order-1", CONFIRM)).isEqualTo(DONE);
    }

    @Test
    void theSameGidFromAnotherLog_cannotUseThePayment() throws Exception {
        GuardedParticipant participant = open();
        send(participant, "order-1", TRY);
        home = "other";

        for (Operation operation : List.of(TRY, CONFIRM)) {
            assertRefused(send(participant, "order-1", operation), Code.PAYLOAD_MISMATCH);
        }
        assertThat(send(participant, "order-1", CANCEL)).isEqualTo(new BranchReply.Done());
        assertThat(service.keys()).hasSize(1);
    }

    @Test
    void aTryThatIsUnreadableOrOlderThanTheRetention_leavesNothing() throws Exception {
        GuardedParticipant participant = open();
        request = new byte[] {(byte) 0xff};
        assertRefused(send(participant, "unreadable", TRY), Code.UNSUPPORTED);
        request = new byte[0];
        deadline = deadline.minus(Duration.ofDays(9));
        assertRefused(send(participant, "old", TRY), Code.LATE_TRY);

        assertThat(rows()).isEmpty();
        assertThat(service.keys()).isEmpty();
    }

    @Test
    void thePurge_keepsIntents_andBranchesThatNeedAttention() throws Exception {
        GuardedParticipant participant = open();
        loseAnswers(TRY);
        for (String gid : List.of("intent", "attention")) {
            assertThatThrownBy(() -> send(participant, gid, TRY)).hasMessageContaining("the answer is lost");
        }
        age("tried_ms");
        assertRefused(send(participant, "attention", CANCEL), Code.HEURISTIC);
        send(participant, "ended", CANCEL);
        update("updated_ms = updated_ms - " + Duration.ofDays(9).toMillis() + " WHERE state <= 3");

        open();

        Patiently.await("the ended branch is deleted", LONG, () -> !rows().contains("ended"));
        assertThat(rows()).containsExactlyInAnyOrder("intent", "attention");
    }

    @Test
    void aForgottenKey_marksTheTransaction_andSettlingEndsIt() throws Exception {
        service.use((operation, isAnswer) -> {
            if (isAnswer && operation == CONFIRM) {
                age("decided_ms");
                service.forgetKeys();
                throw new IOException("the answer is lost");
            }
        });
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        PrintStream err = System.err;
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try (TxnLog log = SqlTxnLog.using(pool);
                Tcc tcc = TccCoordinator.builder()
                        .log(log)
                        .lease(LONG)
                        .participant("payments", open())
                        .open()) {
            tcc.begin("order-17").timeout(LONG).run(tx -> tx.call(PaymentSteps.TYPE, "order"));
            Patiently.await(
                    "the mark", LONG, () -> !tcc.admin().needingAttention(1).isEmpty());
            assertThat(logged.toString(StandardCharsets.UTF_8))
                    .contains("gid=order-17", "coordctl outside show order-17/1")
                    .contains("See docs/production/runbook.md#an-external-branch-needs-attention")
                    .contains(service.keys());

            BranchAdmin admin = opened.get(0).admin();
            BranchDetails branch = admin.needingAttention(1).get(0);
            assertThat(admin.settle(branch.id(), branch.revision(), true, "ada", "captured once"))
                    .isTrue();
            assertThat(tcc.admin().retry("order-17")).isTrue();

            Patiently.await(
                    "the end",
                    LONG,
                    () -> log.status("order-17").orElseThrow().state().isFinished());
            assertThat(service.payments()).isOne();
        } finally {
            System.setErr(err);
        }
    }

    @Test
    void locksAndAShortMemory_areRefused() {
        LockClient unused = (LockClient) Proxy.newProxyInstance(
                LockClient.class.getClassLoader(), new Class<?>[] {LockClient.class}, (proxy, method, args) -> null);

        assertThatThrownBy(() -> PaymentSteps.participant(pool, service, MEMORY).locking(unused, LONG, List::of))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("payments");
        assertThatThrownBy(() -> KeyGuarantee.repeatsAnswers(Duration.ZERO)).hasMessageContaining("memory");
    }
}
