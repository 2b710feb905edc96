package io.coordkit.txn.tcc.external;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.StoredValues;
import io.coordkit.txn.internal.StoredValues.Expected;
import io.coordkit.txn.internal.StoredValues.Value;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.BranchCalls;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.tcc.internal.table.BranchNotes;
import io.coordkit.txn.tcc.internal.table.StoredBranch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The races and limits of resolving an external call. The tests of coordctl follow the printed advice. */
class SettlingTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String ID = "shop/order/1";
    private static final Payload RESULT = Payload.of(Codec.text().write("authorisation-1"));
    private static final Value REQUEST = new Value("request", Payload.of(new byte[] {'a'}));

    private final HikariDataSource pool = OutsideDatabase.open(OutsideDatabase.h2(), 3);
    private final PaymentService service = new PaymentService(false);
    private final List<GuardedParticipant> opened = new ArrayList<>();
    private final GuardedParticipant participant = open();
    private final BranchAdmin admin = participant.admin();
    private final CountDownLatch resume = new CountDownLatch(1);

    @AfterEach
    void close() {
        resume.countDown();
        opened.forEach(GuardedParticipant::close);
        pool.close();
    }

    private GuardedParticipant open() {
        opened.add(PaymentSteps.participant(pool, service, Duration.ofDays(1))
                .asksNobody()
                .open());
        return opened.get(opened.size() - 1);
    }

    private String send(Operation operation) {
        return BranchCalls.begin(participant, "shop/order", operation, 2).join();
    }

    /** Beside a hanging call, a retry fails as busy if it takes 2 s. It is then sent again, as by a coordinator. */
    private String overtake(Operation operation) {
        AtomicReference<String> answer = new AtomicReference<>("failed");
        AtomicInteger attempt = new AtomicInteger(2);
        Patiently.await("an answer beside the hanging call", LONG, () -> {
            answer.set(BranchCalls.begin(participant, "shop/order", operation, attempt.incrementAndGet())
                    .join());
            return !"failed".equals(answer.get());
        });
        return String.valueOf(answer.get());
    }

    private void fail(Operation operation, boolean afterEffect) {
        service.use((any, isAnswer) -> {
            if (isAnswer == afterEffect) {
                throw new IOException("no answer from https://shop:hush@provider\n\0");
            }
        });
        assertThat(send(operation)).isEqualTo("failed");
        service.use((any, isAnswer) -> {});
    }

    /** Begins a call in another process. It reaches the service only after {@link #resume}. */
    private CompletableFuture<String> pause(Operation operation) {
        return pause(open(), operation);
    }

    private CompletableFuture<String> pause(GuardedParticipant process, Operation operation) {
        AtomicBoolean isPaused = new AtomicBoolean();
        service.use((any, isAnswer) -> {
            if (!isPaused.getAndSet(true)) {
                resume.await();
            }
        });
        CompletableFuture<String> answer = BranchCalls.begin(process, "shop/order", operation, 2);
        Patiently.await("the pause", LONG, isPaused::get);
        return answer;
    }

    private BranchDetails branch() {
        return admin.show(ID).orElseThrow();
    }

    private void stop() {
        assertThat(admin.stop(ID, branch().revision(), "ada", "to check")).isTrue();
    }

    private void settle(boolean tookEffect) {
        assertThat(admin.settle(ID, branch().revision(), tookEffect, "eve", "checked\nrunner \u20ac"))
                .isTrue();
    }

    private void settleWithResult(Operation operation, boolean tookEffect) {
        if (operation == TRY && tookEffect) {
            admin.settle(ID, branch().revision(), RESULT.toByteArray(), "ada", "x");
        } else {
            settle(tookEffect);
        }
    }

    /** An admin without codecs, as in coordctl. */
    private BranchAdmin tool(boolean isExternal) {
        return GuardedParticipant.openAdmins(pool, null).stream()
                .filter(each -> each.isOutside() == isExternal)
                .findFirst()
                .orElseThrow();
    }

    private void execute(String sql) {
        Jdbi.create(pool).useHandle(handle -> handle.execute(sql));
    }

    @Test
    void anOutage_isListed_andEndsByItself() {
        send(TRY);
        for (int i = 0; i < BranchNotes.FAILURES_FOR_ATTENTION; i++) {
            assertThat(admin.needingAttention(1)).isEmpty();
            fail(CONFIRM, true);
        }
        assertThat(admin.needingAttention(9)).extracting(BranchDetails::id).containsExactly(ID);
        assertThat(participant.reservations(9)).hasSize(1);
        assertThat(branch().lastError()).contains("no answer").doesNotContain("hush");

        assertThat(send(CONFIRM)).isEqualTo("done");
        assertThat(service.payments()).isOne();
        assertThat(admin.list("", 9)).isEmpty();
    }

    @Test
    void onlyAStoppedCall_canBeSettled_andARetryKeepsItsKey() {
        send(TRY);
        fail(CONFIRM, true);
        assertThatThrownBy(() -> settle(false)).hasMessageContaining("only a stopped call");
        stop();
        assertThat(send(CONFIRM)).isEqualTo("HEURISTIC");
        assertThat(service.keys()).hasSize(2);

        assertThat(admin.retry(ID, branch().revision(), "ada", "it is up")).isTrue();
        assertThat(send(CONFIRM)).isEqualTo("done");
        assertThat(service.payments()).isOne();
    }

    @Test
    void aRepeatAfterNoEffect_hasOneNewKey_withAMemoryOfItsOwn() {
        send(TRY);
        fail(CONFIRM, false);
        execute("UPDATE coordkit_tcc_outside SET decided_ms = 1");
        assertThat(send(CONFIRM)).isEqualTo("HEURISTIC");
        assertThatThrownBy(() -> admin.retry(ID, branch().revision(), "ada", "x"))
                .hasMessageContaining("cannot be retried");
        settle(false);

        assertThat(send(CANCEL)).isEqualTo("WRONG_STATE");
        fail(CONFIRM, true);
        assertThat(send(CONFIRM)).isEqualTo("done");
        Map<String, String> keys = branch().keys();
        assertThat(keys.values()).hasSize(3).doesNotHaveDuplicates();
        assertThat(service.keys()).containsExactly(keys.get("try"), keys.get("confirm 2"), keys.get("confirm 2"));
        assertThat(branch().history())
                .singleElement()
                .asString()
                .endsWith("confirm settled without effect by eve: checked runner \u20ac");
    }

    @Test
    void aSuccessDuringTheCheck_refusesTheSettling() {
        send(TRY);
        CompletableFuture<String> late = pause(CONFIRM);
        stop();
        String seen = branch().revision();
        resume.countDown();
        late.join();

        assertThat(admin.settle(ID, seen, false, "ada", "not captured")).isFalse();
        assertThat(branch().history().get(1)).endsWith("confirm succeeded late");
    }

    @ParameterizedTest
    @CsvSource({"TRY, false", "TRY, true", "CONFIRM, false", "CONFIRM, true", "CANCEL, false"})
    void aSuccessAfterTheSettling_needsAttentionAgain(Operation operation, boolean tookEffect) {
        if (operation != TRY) {
            send(TRY);
        }
        CompletableFuture<String> late = pause(operation);
        stop();
        settleWithResult(operation, tookEffect);
        assertThat(admin.needingAttention(1)).isEmpty();
        resume.countDown();

        assertThat(late.join()).isEqualTo("HEURISTIC");
        assertThat(admin.needingAttention(1).get(0).problem()).contains("after the branch was settled");
        assertThat(branch().canRetry()).isFalse();
        settle(true);
        assertThat(admin.needingAttention(1)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"TRY, true", "CONFIRM, false", "CONFIRM, true", "CANCEL, false"})
    void aSettledCallThatStillHangs_holdsUpNoRepeat_andItsSuccessNeedsAttention(
            Operation operation, boolean tookEffect) {
        if (operation != TRY) {
            send(TRY);
        }
        CompletableFuture<String> late = pause(participant, operation);
        stop();
        settleWithResult(operation, tookEffect);

        assertThat(overtake(operation)).isEqualTo("done");
        assertThat(branch().state())
                .isEqualTo(operation == TRY ? "open" : operation == CONFIRM ? "confirmed" : "cancelled");

        resume.countDown();
        assertThat(late.join()).isEqualTo("HEURISTIC");
        assertThat(branch().problem()).contains("after the branch was settled");
    }

    @Test
    void aHangingCall_isNotRepeatedBesideItself_untilAnOperatorRetriesIt() {
        send(TRY);
        CompletableFuture<String> late = pause(participant, CONFIRM);
        assertThat(send(CONFIRM)).isEqualTo("failed");
        assertThat(service.payments()).isZero();

        stop();
        assertThat(overtake(CONFIRM)).isEqualTo("HEURISTIC");
        admin.retry(ID, branch().revision(), "ada", "it is up");
        assertThat(send(CONFIRM)).isEqualTo("done");

        resume.countDown();
        assertThat(late.join()).isEqualTo("done");
        assertThat(service.payments()).isOne();
    }

    /** All calls after an outcome query are equal, as those of this test are. */
    @Test
    void aHangingCall_staysOvertaken_afterAnEqualCallHasFailed() {
        send(TRY);
        CompletableFuture<String> late = pause(participant, CONFIRM);
        stop();
        admin.retry(ID, branch().revision(), "ada", "it is up");
        fail(CONFIRM, false);

        assertThat(overtake(CONFIRM)).isEqualTo("done");

        resume.countDown();
        assertThat(late.join()).isEqualTo("done");
        assertThat(service.payments()).isOne();
    }

    @Test
    void aTryThatMayHaveVotedYes_orAnEnd_cannotBeTakenBack() {
        send(TRY);
        execute("UPDATE coordkit_tcc_outside SET state = 4");
        assertThatThrownBy(() -> settle(false)).hasMessageContaining("contradict");
        assertThatThrownBy(() -> admin.settle(ID, branch().revision(), new byte[1], "ada", "x"))
                .hasMessageContaining("takes no result");
        settle(true);
        assertThat(send(CONFIRM)).isEqualTo("done");

        execute("UPDATE coordkit_tcc_outside SET state = 5");
        assertThatThrownBy(() -> settle(false)).hasMessageContaining("contradict");
    }

    @Test
    void aMissingOrUnreadableResult_isAskedForAgain() {
        fail(TRY, true);
        stop();
        BranchAdmin tool = tool(true);
        assertThat(((StoredValues) tool).expectedResult(ID)).isEmpty();
        tool.settle(ID, branch().revision(), true, "ada", "x");
        assertThat(send(TRY)).isEqualTo("HEURISTIC");
        tool.settle(ID, branch().revision(), Codec.text().write("authorisation-1\n"), "ada", "x");
        assertThat(send(CANCEL)).isEqualTo("HEURISTIC");
        assertThat(branch().problem()).contains("result");
        assertThat(branch().lastError()).contains("line break", "Expected: plain text");

        admin.settle(ID, branch().revision(), Codec.text().write("authorisation-1"), "ada", "x");
        assertThat(send(CANCEL)).isEqualTo("done");
        assertThat(service.openAuthorisations()).isZero();
    }

    @Test
    void theParticipantsAdmin_refusesAWrongResultAtOnce_andShowsTheData() {
        fail(TRY, true);
        stop();
        String revision = branch().revision();
        StoredValues stored = (StoredValues) admin;

        assertThat(stored.expectedResult(ID)).contains(new Expected("plain text in UTF-8"));
        assertThatIllegalArgumentException().isThrownBy(() -> settle(true)).withMessageContaining("none was given");
        assertThatIllegalArgumentException().isThrownBy(() -> admin.settle(ID, revision, new byte[0], "ada", "x"));
        assertThat(stored.values(ID)).containsExactly(REQUEST);
        assertThat(admin.settle(ID, revision, RESULT.toByteArray(), "ada", "x")).isTrue();

        assertThat(stored.values(ID)).containsExactly(REQUEST, new Value("result", RESULT));
        assertThat(stored.expectedResult(ID)).contains(new Expected(""));
        assertThat(stored.values("other/1")).isEmpty();
    }

    @Test
    void aWrongResultOfALocalTryInDoubt_neverReachesTheCancel() {
        List<String> cancelled = new CopyOnWriteArrayList<>();
        TccSteps<String, String> steps =
                TccSteps.of((step, order) -> "half", (step, order, id) -> {}, (step, order, id) -> cancelled.add(id));
        GuardedParticipant local = GuardedParticipant.on(pool, PaymentSteps.TYPE, steps)
                .asksNobody()
                .open();
        opened.add(local);
        BranchCalls.begin(local, "shop/order", TRY, 1).join();
        execute("UPDATE coordkit_tcc_guard SET state = 4, result = NULL");
        BranchAdmin tool = tool(false);

        tool.settle(ID, tool.show(ID).orElseThrow().revision(), Codec.text().write("R7\n"), "ada", "x");
        assertThat(BranchCalls.begin(local, "shop/order", CANCEL, 2).join()).isEqualTo("HEURISTIC");
        assertThat(tool.show(ID).orElseThrow().lastError()).contains("line break");
        tool.settle(ID, tool.show(ID).orElseThrow().revision(), Codec.text().write("R7"), "ada", "x");

        assertThat(BranchCalls.begin(local, "shop/order", CANCEL, 3).join()).isEqualTo("done");
        assertThat(cancelled).containsExactly("R7");
    }

    @Test
    void callsThatOnlyHangInManyProcesses_continueWhenOneReturns() {
        send(TRY);
        List<CompletableFuture<String>> hanging =
                Stream.generate(() -> pause(CONFIRM)).limit(4).toList();
        assertThat(send(CONFIRM)).isEqualTo("HEURISTIC");
        resume.countDown();
        hanging.forEach(CompletableFuture::join);

        assertThat(send(CONFIRM)).isEqualTo("done");
        assertThat(service.payments()).isOne();
    }

    @Test
    void aGuardTableWithoutResults_showsTheRequest() {
        TccSteps<String, Void> steps =
                TccSteps.of((step, order) -> null, (step, order, no) -> {}, (step, order, no) -> {});
        try (GuardedParticipant local = GuardedParticipant.on(pool, ParticipantType.of("payments", Codec.text()), steps)
                .asksNobody()
                .open()) {
            BranchCalls.begin(local, "shop/order", TRY, 1).join();
        }
        execute("ALTER TABLE coordkit_tcc_guard DROP COLUMN result, notes");

        assertThat(((StoredValues) tool(false)).values(ID)).containsExactly(REQUEST);
    }

    @Test
    void aPlannedClose_isNoDeath() {
        send(TRY);
        assertThat(pause(CONFIRM)).isNotDone();
        assertThat(((StoredBranch) branch()).notes().runners).hasSize(1);
        opened.get(1).close();

        Patiently.await(
                "no death is counted",
                LONG,
                () -> ((StoredBranch) branch()).notes().runners.isEmpty());
    }

    @Test
    void aToolOnATableWithoutNotes_reads_andSettlingNamesTheStatement() {
        assertThat(BranchCalls.begin(participant, "shop/order", TRY, 1).join()).isEqualTo("done");
        participant.close();
        execute("ALTER TABLE coordkit_tcc_outside DROP COLUMN notes");
        BranchAdmin without = tool(true);
        assertThat(without.list("", 9)).hasSize(1);
        assertThat(((StoredValues) without).values(ID)).containsExactly(REQUEST, new Value("result", RESULT));

        assertThatThrownBy(() -> without.stop(ID, "", "ada", "x"))
                .hasMessageContainingAll("R__coordkit_txn_tcc_002.sql", "ALTER TABLE");
    }
}
