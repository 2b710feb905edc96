package io.coordkit.testkit.saga;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.saga.ScriptedSteps.Kind;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchReply;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that an implementation of {@link Sagas} must pass. The rules are described in
 * {@code docs/contributors/contract.md}.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class SagaContract extends JoinedCancelRules {

    /** For subclasses. */
    protected SagaContract() {}

    @Test
    final void G1_anIdStartsOneSaga_whichIsStoredBeforeItsFirstAction() throws Exception {
        Saga<String> saga = saga(1).step(steps.of(Kind.REMOTE, "a"));
        Saga<String> another = Saga.named(id + "-other", 1, Codec.text()).step(steps.local("b"));
        ThreadGate inAction = hold("a");
        Sagas first = process(saga);
        Sagas second = process(saga).register(another);
        assertThat(first.find(id)).isEmpty();
        CompletableFuture<SagaRun> racing =
                CompletableFuture.supplyAsync(() -> second.start(saga, id, "input"), task -> new Thread(task).start());
        SagaRun run = first.start(saga, id, "input");
        assertThat(List.of(run.isNew(), racing.join().isNew())).containsExactlyInAnyOrder(true, false);
        awaitArrival(inAction);
        assertThat(details(second, id).name()).isEqualTo(id);
        assertThatIllegalArgumentException().isThrownBy(() -> second.start(saga, id, "Input"));
        assertThatIllegalArgumentException().isThrownBy(() -> second.start(another, id, "input"));

        inAction.open();
        awaitEnd(racing.join(), SagaState.COMPLETED);
        SagaRun late = second.start(saga, id, "input");
        assertThat(late.isNew()).isFalse();
        assertThat(late.status().state()).isEqualTo(SagaState.COMPLETED);
        assertOnlyCalls("a");
        assertThat(second.start(saga, "T" + id.substring(1), "Input").isNew()).isTrue();
    }

    @Test
    @InSurroundings
    final void G2_aSagaInTheCallersTransaction_runsOnlyAfterItsCommit() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a"));
        Sagas sagas = process(saga);
        assertThatIllegalStateException().isThrownBy(() -> sagas.startInTransaction(saga, id, ""));
        try (Connection connection = database().getConnection()) {
            assertThatIllegalStateException().isThrownBy(() -> sagas.start(connection, saga, id, ""));
            connection.setAutoCommit(false);
            sagas.start(connection, saga, id, "rolled back");
            connection.rollback();
            SagaRun run = sagas.start(connection, saga, id, "committed");
            assertThat(run.isNew()).isTrue();
            assertOnlyCalls();
            assertThat(sagas.find(id)).isEmpty();
            connection.commit();
            awaitEnd(run, SagaState.COMPLETED);

            steps.write(connection, id, "before a duplicate");
            assertThat(sagas.start(connection, saga, id, "committed").isNew()).isFalse();
            connection.commit();
        }
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "before a duplicate");
    }

    @Test
    final void G3_stepsGetEarlierResults_andEveryProcessSeesTheProgress() throws Exception {
        SagaStep<String, String> a = SagaStep.local("a", Codec.text(), (step, input) -> input + steps.call("a"));
        SagaStep<String, String> b =
                SagaStep.remote("b", steps.participant, (step, input) -> input + " " + step.result(a));
        SagaStep<String, String> c = SagaStep.outside(
                "c",
                KeyGuarantee.repeatsAnswers(Duration.ofDays(1)),
                Codec.text(),
                (step, input) -> step.result(a) + step.result(b) + steps.call("c"));
        Saga<String> saga = saga(1).then(a).then(b).then(c);
        ThreadGate inLastStep = hold("c");
        SagaRun run = process(saga).start(saga, id, "\u20ac");
        awaitArrival(inLastStep);
        SagaRun elsewhere = find(bystander(), id);
        assertAt(elsewhere.status(), SagaState.RUNNING, "c");
        assertAt(elsewhere.await(Duration.ofMillis(20)), SagaState.RUNNING, "c");
        assertAt(run.await(Duration.ofMillis(20)), SagaState.RUNNING, "c");
        assertThat(elsewhere.result(a)).hasValue("\u20acA");
        assertThat(elsewhere.result(b)).hasValue("B");
        assertThat(elsewhere.result(c)).isEmpty();

        inLastStep.open();
        assertThat(awaitEnd(elsewhere, SagaState.COMPLETED).abortCause()).isEmpty();
        assertThat(elsewhere.result(c)).hasValue("\u20acABC");
        assertThat(steps.calls).containsExactly("a", "b", "c");
        assertThat(steps.remoteActions.get(0).request().toByteArray()).isEqualTo("\u20ac \u20acA".getBytes(UTF_8));
    }

    @Test
    @InSurroundings
    final void G4_aLocalStepThatThrows_leavesNoWrites() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a")).step(steps.local("b"));
        steps.first("a", ScriptedSteps::fail);
        steps.first("b", ScriptedSteps::refuse);
        steps.first("undo a", ScriptedSteps::fail);
        awaitEnd(process(saga).start(saga, id, ""), SagaState.COMPENSATED);
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "undo a");
    }

    @Test
    final void G4_aLocalStepWhoseCommitFails_takesEffectOnce() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a")).step(steps.local("b"));
        DatabaseLink link = new DatabaseLink();
        for (String call : List.of("a", "undo a")) {
            steps.first(
                    call,
                    () -> link.loseAtNextCommit(DatabaseLink.Loss.REQUEST),
                    () -> link.loseAtNextCommit(DatabaseLink.Loss.ANSWER));
        }
        steps.first("b", ScriptedSteps::refuse);
        awaitEnd(process(link, saga).start(saga, id, ""), SagaState.COMPENSATED);
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "undo a");
        assertThat(steps.count("a")).as("attempts").isGreaterThan(1);
    }

    @Test
    final void G5_aCallWithoutAnAnswerIsRepeated_andAbortsNothing() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a"))
                .step(steps.of(Kind.REMOTE, "b"))
                .step(steps.of(Kind.REPEATS_ANSWERS, "c"))
                .step(steps.of(Kind.REMEMBERS_CANCELS, "d"));
        steps.first("a", ScriptedSteps::fail);
        steps.first("b", ScriptedSteps::fail, () -> {
            throw new RefusedException(BranchReply.Code.LATE_TRY, "This is no answer of the business logic");
        });
        steps.first("c", () -> {
            throw new StackOverflowError();
        });
        steps.first("d", ScriptedSteps::fail);
        awaitEnd(process(saga).start(saga, id, ""), SagaState.COMPLETED);
        assertThat(steps.calls).containsExactly("a", "a", "b", "b", "b", "c", "c", "d", "d");
    }
}
