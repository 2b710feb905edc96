package io.coordkit.testkit.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules of {@link SagaContract} that say how a signal reaches its saga, and what its sender learns. */
abstract class SignalRules extends AbortRules {
    /** A wait that no test sees end by itself. */
    static final Duration LONG = Duration.ofDays(1);

    static final SagaSignal<String> PAID = ScriptedSteps.signal("paid");

    /** Reads only digits, but writes any text. */
    private static final Codec<String> DIGITS = Codec.of(
            Codec.text()::write, bytes -> Long.valueOf(Codec.text().read(bytes)).toString());

    final Connection transaction() throws SQLException {
        Connection connection = database().getConnection();
        connection.setAutoCommit(false);
        return connection;
    }

    /** Waits until the saga waits at this step, and returns the end of that wait. */
    final Instant awaitWait(Sagas sagas, String sagaId, String step) {
        await("the wait at step " + step, () -> {
            SagaDetails saga = details(sagas, sagaId);
            return saga.waitsFor().isPresent() && saga.step().equals(Optional.of(step));
        });
        return details(sagas, sagaId).waitsFor().orElseThrow().until().orElseThrow();
    }

    /** The database's time. */
    static Instant now(Sagas sagas, String sagaId) {
        SagaDetails saga = details(sagas, sagaId);
        return saga.started().plus(saga.age());
    }

    static List<String> stepStates(Sagas sagas, String sagaId) {
        return details(sagas, sagaId).steps().stream()
                .map(SagaDetails.Step::state)
                .toList();
    }

    @Test
    @InSurroundings
    final void G20_aSignalFromAnyProcess_isALaterStepsResult_onlyIfItsSenderCommits() throws Exception {
        SagaStep<String, String> paid = steps.waitFor("paid", LONG);
        SagaStep<String, String> ship = SagaStep.local("ship", Codec.text(), (step, input) -> {
            steps.write(step.connection(), id, "ship");
            return steps.call("ship") + step.result(paid);
        });
        Saga<String> saga = saga(1).step(steps.local("a")).step(paid).then(ship);
        SagaRun run = process(saga).start(saga, id, "");
        Sagas sender = bystander();
        Instant timeout = awaitWait(sender, id, "paid");
        assertThat(timeout)
                .isBetween(
                        details(sender, id).started().plus(LONG),
                        now(sender, id).plus(LONG));
        try (Connection connection = transaction()) {
            assertThat(sender.signal(connection, id, PAID, "rolled back")).isEqualTo(SignalOutcome.ACCEPTED);
            connection.rollback();
            assertThat(sender.signal(connection, id, PAID, "\u20ac5")).isEqualTo(SignalOutcome.ACCEPTED);
            pauseAMoment();
            assertThat(steps.order()).containsExactly("a");
            assertThat(details(sender, id).waitsFor().orElseThrow().isForSignal())
                    .isTrue();
            assertThat(stepStates(sender, id)).containsExactly("done", "waiting", "pending");
            connection.commit();
        }
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(run.result(paid)).hasValue("\u20ac5");
        assertThat(run.result(ship)).hasValue("SHIP\u20ac5");
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "ship");
    }

    @Test
    final void G20_earlySignals_andARunningLocalStep_doNotDisturbEachOther() throws Exception {
        SagaStep<String, String> paid = steps.waitFor("paid", LONG);
        SagaStep<String, String> packed = steps.waitFor("packed", LONG);
        Saga<String> saga =
                saga(1).step(steps.local("a")).step(steps.local("b")).step(paid).step(packed);
        ThreadGate inStep = hold("a");
        SagaRun run = process(saga).start(saga, id, "");
        awaitArrival(inStep);
        Sagas sender = bystander();
        assertThat(sender.signal(id, ScriptedSteps.signal("packed"), "")).isEqualTo(SignalOutcome.ACCEPTED);
        assertThat(stepStates(sender, id)).containsExactly("running", "pending", "pending", "signalled");
        try (Connection connection = transaction()) {
            assertThat(sender.signal(connection, id, PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);
            inStep.open();
            await("the signal step", () -> details(sender, id).step().equals(Optional.of("paid")));
            connection.commit();
        }
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(run.result(paid)).hasValue("5");
        assertThat(run.result(packed)).hasValue("");
        assertThat(steps.calls).containsExactly("a", "b");
    }

    @Test
    final void G21_theFirstValueStays_andLaterSendersLearnWhetherTheyRepeatIt() throws Exception {
        SagaStep<String, String> paid = steps.waitFor("paid", LONG);
        Saga<String> saga = saga(1).step(paid);
        Sagas sagas = process(saga);
        Sagas sender = bystander();
        assertThat(sender.signal(id, PAID, "before the start")).isEqualTo(SignalOutcome.NO_SUCH_SAGA);
        try (Connection connection = transaction()) {
            sagas.start(connection, saga, id, "");
            assertThat(sender.signal(id, PAID, "before the commit")).isEqualTo(SignalOutcome.NO_SUCH_SAGA);
            assertThat(sender.signal(connection, id, PAID, "first")).isEqualTo(SignalOutcome.ACCEPTED);
            assertThat(sender.signal(connection, id, PAID, "first")).isEqualTo(SignalOutcome.REPEATED);
            assertThat(sender.signal(connection, id, PAID, "First")).isEqualTo(SignalOutcome.DIFFERENT);
            connection.commit();
        }
        SagaRun run = sagas.start(saga, id, "");
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(sender.signal(id, PAID, "first")).isEqualTo(SignalOutcome.REPEATED);
        assertThat(sender.signal(id, PAID, "second")).isEqualTo(SignalOutcome.DIFFERENT);
        assertThat(run.result(paid)).hasValue("first");
    }

    @Test
    final void G21_ofSendersAtTheSameTime_oneIsAccepted() throws Exception {
        SagaStep<String, String> paid = steps.waitFor("paid", LONG);
        Saga<String> saga = saga(1).step(paid);
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        assertThat(sendBehindAnOpenSender(sagas, id, true, "first", "second"))
                .containsExactly(SignalOutcome.REPEATED, SignalOutcome.DIFFERENT);
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(run.result(paid)).hasValue("first");

        SagaRun other = sagas.start(saga, id + "-2", "");
        assertThat(sendBehindAnOpenSender(sagas, other.id(), false, "second", "second"))
                .containsExactlyInAnyOrder(SignalOutcome.ACCEPTED, SignalOutcome.REPEATED);
        awaitEnd(other, SagaState.COMPLETED);
        assertThat(other.result(paid)).hasValue("second");
    }

    /** Sends each value from a thread of its own, while an open transaction has sent the value {@code first}. */
    private List<SignalOutcome> sendBehindAnOpenSender(Sagas sagas, String sagaId, boolean commits, String... values)
            throws Exception {
        awaitWait(sagas, sagaId, "paid");
        try (Connection connection = transaction()) {
            assertThat(sagas.signal(connection, sagaId, PAID, "first")).isEqualTo(SignalOutcome.ACCEPTED);
            List<CompletableFuture<SignalOutcome>> senders = Stream.of(values)
                    .map(value -> CompletableFuture.supplyAsync(
                            () -> sagas.signal(sagaId, PAID, value), send -> new Thread(send).start()))
                    .toList();
            pauseAMoment();
            assertThat(senders).noneMatch(CompletableFuture::isDone);
            end(connection, commits);
            return senders.stream().map(CompletableFuture::join).toList();
        }
    }

    static void end(Connection transaction, boolean commits) throws SQLException {
        if (commits) {
            transaction.commit();
        } else {
            transaction.rollback();
        }
    }

    @Test
    final void G21_aSignalWithAnIdentity_isComparedOnlyByThat() throws Exception {
        SagaSignal<String> paid = SagaSignal.named("paid", Codec.text(), value -> value.replaceFirst(" at .*", ""));
        Saga<String> saga = saga(1).step(steps.waitFor("paid", LONG)).step(SagaStep.sleep("day", LONG));
        SagaRun run = process(saga).start(saga, id, "");
        Sagas sender = bystander();

        assertThatIllegalArgumentException().isThrownBy(() -> sender.signal(id, paid, " at 8:00"));
        assertThat(sender.signal(id, paid, "pay-1 at 9:00")).isEqualTo(SignalOutcome.ACCEPTED);
        assertThat(sender.signal(id, paid, "pay-1 at 9:05")).isEqualTo(SignalOutcome.REPEATED);
        assertThat(sender.signal(id, paid, "pay-2 at 9:00")).isEqualTo(SignalOutcome.DIFFERENT);

        run.cancel("returned");
        awaitEnd(run, SagaState.COMPENSATED);
        assertThat(steps.undone).containsEntry("paid", "pay-1 at 9:00");
    }

    @Test
    final void G26_aBadSignal_getsAClearError_andStoresNothing() throws Exception {
        SagaStep<String, String> paid = steps.waitFor("paid", LONG);
        SagaSignal<String> amount = SagaSignal.named("amount", DIGITS);
        Saga<String> saga = saga(1).step(steps.local("a"))
                .step(SagaStep.sleep("nap", Duration.ofMillis(1)))
                .step(paid)
                .step(SagaStep.signal(amount, LONG, (step, input, value) -> {}));
        Sagas sagas = process(saga);
        SagaRun run = sagas.start(saga, id, "");
        for (String name : List.of("Paid", "a", "nap")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> sagas.signal(id, ScriptedSteps.signal(name), "5"))
                    .withMessageContainingAll(id, "'" + name + "'", "paid", "amount");
        }
        String largest = "x".repeat(SagaSignal.MAX_BYTES);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> sagas.signal(id, PAID, largest + "x"))
                .withMessageContainingAll("64 KiB", "65537");
        for (SagaSignal<String> signal : List.of(amount, ScriptedSteps.signal("amount"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> sagas.signal(id, signal, "secret"))
                    .withMessageContaining("codec")
                    .withMessageNotContaining("secret");
        }
        assertThatIllegalStateException()
                .isThrownBy(() -> sagas.signalInTransaction(id, PAID, "5"))
                .withMessageContaining("no transaction");
        try (Connection connection = database().getConnection()) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> sagas.signal(connection, id, PAID, "5"))
                    .withMessageContaining("auto-commit");
        }

        assertThat(sagas.signal(id, PAID, largest)).isEqualTo(SignalOutcome.ACCEPTED);
        assertThat(sagas.signal(id, amount, "5")).isEqualTo(SignalOutcome.ACCEPTED);
        awaitEnd(run, SagaState.COMPLETED);
        assertThat(run.result(paid)).hasValue(largest);
    }

    @Test
    final void G26_anUnreadableValueFromAProcessWithoutTheDefinition_needsAttention() throws Exception {
        SagaSignal<String> amount = SagaSignal.named("paid", DIGITS);
        Saga<String> saga = saga(1).step(SagaStep.signal(amount, LONG, (step, input, value) -> steps.call(value)))
                .then(steps.local("never"));
        SagaRun run = process(saga).start(saga, id, "");
        Sagas sender = bystander();
        assertThat(sender.signal(id, PAID, "five")).isEqualTo(SignalOutcome.ACCEPTED);
        awaitAttention(run, SagaState.RUNNING, "paid");
        assertThatIllegalStateException().isThrownBy(() -> sender.signal(id, amount, "5"));
        assertThat(run.cancel("The customer has left")).isTrue();
        awaitAttention(run, SagaState.COMPENSATING, "paid");

        String revision = details(sender, id).revision();
        assertThat(sender.admin().signal(id, revision, DIGITS.write("5"), "ada", "corrected"))
                .isTrue();
        awaitEnd(run, SagaState.COMPENSATED);
        assertThat(steps.calls).containsExactly("5");
        assertThat(sender.signal(id, amount, "5")).isEqualTo(SignalOutcome.REPEATED);
    }

    @Test
    final void G26_aCodecThatThrowsAnError_isAFailureOfTheStep() throws Exception {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        Codec<String> failing = Codec.of(Codec.text()::write, bytes -> {
            if (isBroken.get()) {
                throw new NoClassDefFoundError("Payment");
            }
            return Codec.text().read(bytes);
        });
        Saga<String> saga =
                saga(1).step(SagaStep.signal(SagaSignal.named("paid", failing), LONG, (step, input, value) -> {}));
        SagaRun run = process(saga, "max-attempts", "1").start(saga, id, "");
        Sagas sender = bystander();
        assertThat(sender.signal(id, PAID, "5")).isEqualTo(SignalOutcome.ACCEPTED);
        awaitAttention(run, SagaState.RUNNING, "paid");
        assertThat(details(sender, id).lastError()).contains("Payment");
        isBroken.set(false);
        assertThat(retry(sender)).isTrue();
        awaitEnd(run, SagaState.COMPLETED);
    }
}
