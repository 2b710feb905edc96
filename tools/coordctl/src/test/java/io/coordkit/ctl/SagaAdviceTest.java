package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.internal.SettleChoice;
import io.coordkit.txn.saga.SqlSagas;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator finds each stuck saga in the list, and runs the commands that {@code saga show} prints. */
@Tag("extended")
class SagaAdviceTest extends SagaOperator {
    SagaAdviceTest() throws SQLException {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void forgottenKey_endsPaidOnce(boolean refundsByHand, @TempDir Path folder) throws Exception {
        SagaStep<String, String> charge = charge();
        provider.losesAnswers = true;
        start(order.step(charge).pivot(SagaStep.local("ship", (step, input) -> shipped.add(step.result(charge)))));
        assertThat(awaitListed()).contains("read timed out");
        byHand("UPDATE coordkit_saga SET called_ms = called_ms - "
                + DAY.multipliedBy(2).toMillis());
        follow(WHAT);
        assertThat(awaitListed()).contains("may have forgotten its key");
        assertThat(advice(WHAT)).contains(provider.answers.keySet());
        provider.losesAnswers = false;

        if (refundsByHand) {
            provider.pay("by hand", -15);
            follow(NO_EFFECT);
        } else {
            follow(TOOK_EFFECT);
            assertThat(awaitListed()).contains("needs a result");
            follow(TOOK_EFFECT, "--result-file=" + Files.writeString(folder.resolve("result"), "R15"));
        }
        awaitEnd(SagaState.COMPLETED);
        assertThat(provider.paid).hasValue(15);
        assertThat(shipped).containsExactly("R15");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void storedErrors_endWithANewKeyOrByHand(boolean refundsByHand) throws Exception {
        provider.fails = cents -> true;
        start(order.step(booking(false)).step(charge()).pivot(refuse));
        assertThat(awaitListed()).contains("server error");
        provider.fails = cents -> cents < 0;
        follow(WHAT);
        assertThat(awaitListed()).contains("server error");
        follow("if that cannot help");
        ctl("saga retry --name order");
        assertThat(show().changes()).last().returns("stop", SagaDetails.Change::action);
        follow(NO_EFFECT);

        awaitListed();
        assertThat(advice("if that cannot help")).contains("stop it before any work by hand");
        assertThat(ctl("saga show o").out()).doesNotContain("saga settle", "stopped");
        follow("if that cannot help");
        assertThat(advice(WHAT)).contains("compensation of step 'charge'");
        provider.fails = cents -> false;
        if (refundsByHand) {
            provider.pay("by hand", -15);
        }
        assertThat(advice(TOOK_EFFECT)).contains(SettleChoice.COMPENSATION_DONE.text());
        assertThat(advice(NO_EFFECT)).contains(SettleChoice.COMPENSATION_AGAIN.text());
        assertThat(ctl("saga show o -o json").out()).contains("\"if it took effect\":", "\"if it has no effect\":");
        follow(refundsByHand ? TOOK_EFFECT : NO_EFFECT);
        awaitEnd(SagaState.COMPENSATED);
        assertThat(provider.paid).hasValue(0);
        assertThat(booked()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void actionOfAnAbortedSaga_isRefundedOnce(boolean refundsByHand) throws Exception {
        provider.losesAnswers = true;
        start(order.step(charge()));
        awaitListed();
        follow("if that cannot help");
        follow("to undo the saga");
        provider.losesAnswers = false;

        if (refundsByHand) {
            provider.pay("by hand", -15);
            follow("Do not compensate it");
        } else {
            follow("Compensate it", "--result=R15");
        }
        awaitEnd(SagaState.COMPENSATED);
        assertThat(provider.paid).hasValue(0);
    }

    @Test
    void firstFailure_getsItsAdvice() {
        sagas.close();
        sagas = SqlSagas.builder(pool)
                .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofHours(1), Duration.ofHours(1)))
                .open();
        provider.losesAnswers = true;
        start(order.step(charge()));
        TxnShop.await("the failure", () -> !show().lastError().isEmpty());

        assertThat(advice("last error")).contains("read timed out");
        assertThat(advice(WHAT)).contains("Remove the cause of the last error");
    }

    @Test
    void remoteActionOfAnAbortedSaga_isLeftToTheParticipant() {
        inTheMiddle = "SELECT missing";
        ParticipantType<String, String> withResult = ParticipantType.of("ledger", Codec.text(), Codec.text());
        start(order.step(SagaStep.remote("book", withResult, (step, input) -> input)));
        awaitListed();
        follow("if that cannot help");
        follow(TOOK_EFFECT);
        assertThat(awaitListed()).contains("needs a result");
        ctl("saga cancel o --reason=x").expect(ExitCode.DONE);
        awaitListed();

        follow("Leave it to the participant");

        awaitEnd(SagaState.COMPENSATED);
        assertThat(booked()).isZero();
    }

    @Test
    void hangingCall_isStopped_andItsLateSuccessIsListedAfterTheEnd() throws Exception {
        CompletableFuture<Boolean> late = stopHanging(order.step(charge()));
        follow(NO_EFFECT);
        awaitEnd(SagaState.COMPLETED);

        late.complete(true);
        assertThat(awaitListed()).contains("completed");
        assertThat(sagas.admin().versions().get(0).needingAttention()).isOne();
        assertThat(advice(WHAT)).contains("Undo it by hand");
        provider.pay("by hand", -15);
        follow("Dismiss the late call");
        awaitEnd(SagaState.COMPLETED);
        assertThat(sagas.admin().versions()).isEmpty();
        assertThat(provider.paid).hasValue(15);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void stepInDoubt_isCompletedOrUndoneByHand(boolean isRemote, boolean completes) throws SQLException {
        inTheMiddle = "CALL commit_early()";
        start(order.step(booking(isRemote)));
        assertThat(awaitListed()).contains("committed in the middle");
        inTheMiddle = "DO 0";
        byHand("INSERT INTO booked VALUES (" + ((completes ? 10 : 0) - booked()) + ")");
        follow(completes ? TOOK_EFFECT : NO_EFFECT);
        awaitEnd(SagaState.COMPLETED);
        assertThat(booked()).isEqualTo(10);
        TxnShop.await(
                "the end of all guard rows",
                () -> number("SELECT COUNT(*) FROM coordkit_saga_guard WHERE ended_ms IS NULL") == 0);
    }

    @Test
    void remoteActionByHand_isAlsoUndoneByHand() throws SQLException {
        inTheMiddle = "SELECT missing";
        start(order.step(booking(true)).pivot(refuse));
        awaitListed();
        follow("if that cannot help");
        assertThat(advice("if it has timed out")).contains("restart that participant");
        assertThat(ctl("saga settle o --took-effect --result=TEXT --reason=x")
                        .expect(ExitCode.CALLED_WRONGLY)
                        .err())
                .contains("in place of TEXT");
        assertThat(ctl("saga settle o --no-effect --reason=x --if-revision " + show().revision())
                        .expect(ExitCode.FAILED)
                        .err())
                .contains("Only the participant's guard");
        byHand("INSERT INTO booked VALUES (10)");
        follow(TOOK_EFFECT);

        assertThat(awaitListed()).contains("Undo what was done by hand");
        assertThat(ctl("saga show o").out()).doesNotContain("cannot undo", "--checked");
        byHand("INSERT INTO booked VALUES (-10)");
        follow(TOOK_EFFECT);
        awaitEnd(SagaState.COMPENSATED);
        assertThat(booked()).isZero();
    }

    @Test
    void guardRowThatHasMoved_isBroughtBack_andTheActionIsUndone() throws SQLException {
        provider.fails = cents -> true;
        start(order.step(booking(true)).step(charge()));
        awaitListed();
        byHand("CREATE TABLE old_rows AS SELECT * FROM coordkit_saga_guard");
        byHand("DELETE FROM coordkit_saga_guard");
        follow("if that cannot help");
        assertThat(ctl("saga cancel o --reason=x").out()).contains("stays stopped");
        follow("Do not compensate it");
        assertThat(awaitListed()).contains("its guard row is missing");
        assertThat(booked()).isEqualTo(10);

        byHand("INSERT INTO coordkit_saga_guard SELECT * FROM old_rows");
        follow("if the participant has moved");

        awaitEnd(SagaState.COMPENSATED);
        assertThat(booked()).isZero();
    }

    @Test
    void lateSuccessThatWasReported_stays_andALaterStopStillHolds() throws SQLException {
        inTheMiddle = "SELECT missing";
        CompletableFuture<Boolean> late = stopHanging(order.step(charge()).step(booking(false)));
        follow(TOOK_EFFECT, "--result=R15");
        awaitListed();
        follow("if that cannot help");
        byHand("INSERT INTO booked VALUES (10)");
        inTheMiddle = "DO 0";

        late.complete(true);
        TxnShop.await("the late success", () -> !show().isRetrySafe());
        assertThat(awaitListed()).contains("after an operator settled it");
        assertThat(advice(WHAT)).contains("unless it is the only effect");
        follow("Dismiss the late call");

        assertThat(ctl("saga retry --name order").out()).doesNotContain("is retried");
        assertThat(advice("to resume")).contains("Only if nobody has done or undone work by hand");
        follow(TOOK_EFFECT);
        awaitEnd(SagaState.COMPLETED);
        assertThat(provider.paid).hasValue(15);
        assertThat(booked()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resultThatCannotBeStored_isCompensatedOrReplaced(boolean cancels) {
        SagaStep<String, String> charge = SagaStep.outside(
                "charge",
                KeyGuarantee.repeatsAnswers(DAY),
                Codec.text(),
                (step, input) -> provider.pay(step.key(), 15).repeat(400_000),
                (step, input, receipt) -> provider.pay(step.key(), -15));
        start(order.step(charge).pivot(SagaStep.local("ship", (step, input) -> shipped.add(step.result(charge)))));
        assertThat(awaitListed()).contains("has taken effect, but its result is refused");

        if (cancels) {
            follow("to undo the saga");
        } else {
            follow("if that cannot help");
            follow(TOOK_EFFECT, "--result=R15");
        }
        awaitEnd(cancels ? SagaState.COMPENSATED : SagaState.COMPLETED);
        assertThat(provider.paid).hasValue(cancels ? 0 : 15);
        assertThat(shipped).isEqualTo(cancels ? List.of() : List.of("R15"));
    }

    @Test
    void refusalAfterThePivot_isRetried() {
        AtomicBoolean hasCarrier = new AtomicBoolean();
        start(order.pivot(charge()).then(SagaStep.local("ship", (step, input) -> {
            book(step.connection(), 5);
            if (!hasCarrier.get()) {
                throw new RefusedException("no carrier");
            }
        })));
        assertThat(awaitListed()).contains("can only go forward", "no carrier");
        assertThat(ctl("saga show o").out()).doesNotContain("saga cancel");

        hasCarrier.set(true);
        follow(WHAT);
        awaitEnd(SagaState.COMPLETED);
        assertThat(provider.paid).hasValue(15);
        assertThat(booked()).isEqualTo(10);
    }

    /** Starts a saga whose first call hangs, and stops it. The call arrives when the returned future completes. */
    private CompletableFuture<Boolean> stopHanging(Saga<String> saga) {
        CompletableFuture<Boolean> late = new CompletableFuture<>();
        provider.arrival = late;
        start(saga);
        TxnShop.await("the call", () -> late.getNumberOfDependents() > 0);
        provider.arrival = CompletableFuture.completedFuture(true);
        assertThat(ctl("saga ls --state unfinished").out()).contains("charge");
        follow("if the call never ends");
        return late;
    }
}
