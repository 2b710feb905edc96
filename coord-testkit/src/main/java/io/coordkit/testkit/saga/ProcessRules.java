package io.coordkit.testkit.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaQuery;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.saga.ScriptedSteps.Kind;
import io.coordkit.testkit.sql.InSurroundings;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The rules of {@link SagaContract} for operators, for several processes, and for long times. */
abstract class ProcessRules extends ValueRules {
    private static final Duration SHORT = Duration.ofSeconds(1);

    final boolean retry(Sagas sagas) {
        return sagas.admin().retry(id, details(sagas, id).revision(), "ada", "repaired");
    }

    @Test
    final void G12_afterTooManyFailures_aSagaWaitsForAnOperator() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a")).step(steps.local("b"));
        steps.first("b", ScriptedSteps::fail, ScriptedSteps::fail, ScriptedSteps::fail, ScriptedSteps::refuse);
        steps.on("undo a", attempt -> ScriptedSteps.fail());
        SagaRun run = process(saga, "max-attempts", "2").start(saga, id, "");
        awaitAttention(run, SagaState.RUNNING, "b");
        Sagas operator = bystander();
        SagaAdmin admin = operator.admin();
        assertOnlyCalls("a", "b", "b");
        List<SagaDetails> listed =
                admin.list(SagaQuery.needingAttention().named(id)).sagas();
        assertThat(listed).hasSize(1);
        assertThat(listed.get(0).lastError()).contains("as the test has asked");

        assertThat(retry(operator)).isTrue();
        awaitAttention(run, SagaState.COMPENSATING, "a");
        assertThat(admin.abandon(id, listed.get(0).revision(), "bob", "seen earlier"))
                .isFalse();
        assertThat(admin.abandon(id, details(operator, id).revision(), "eve", "by hand"))
                .isTrue();
        awaitEnd(run, SagaState.ABANDONED);
        assertOnlyCalls("a", "b", "b", "b", "b", "undo a", "undo a");
        assertThat(details(operator, id).changes())
                .extracting(SagaDetails.Change::action, SagaDetails.Change::who, SagaDetails.Change::why)
                .containsExactly(tuple("retry", "ada", "repaired"), tuple("abandon", "eve", "by hand"));
    }

    @Test
    final void G13_aSagaKeepsItsVersion_andOtherVersionsLeaveItAlone() throws Exception {
        Saga<String> old = saga(1).step(steps.local("a")).step(steps.local("b"));
        Saga<String> current = saga(2).step(steps.local("a")).step(steps.local("b"));
        try (Connection connection = database().getConnection()) {
            connection.setAutoCommit(false);
            try (Sagas before = process(old)) {
                before.start(connection, old, id, "");
            }
            connection.commit();
        }
        Sagas upgraded = process(current);
        process(saga(1).step(steps.local("b")).step(steps.local("a")));
        SagaRun run = upgraded.start(current, id, "");
        assertThat(run.isNew()).isFalse();
        awaitEnd(upgraded.start(current, id + "-2", ""), SagaState.COMPLETED);
        assertOnlyCalls("a", "b");
        assertThat(upgraded.admin().versions())
                .filteredOn(version -> version.name().equals(id))
                .extracting(SagaAdmin.Version::version, SagaAdmin.Version::open, SagaAdmin.Version::withoutProcess)
                .containsExactly(tuple(1, 1L, 1L));

        upgraded.register(old);
        assertThat(awaitEnd(run, SagaState.COMPLETED).version()).isEqualTo(1);
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    final void G13_twoDefinitionsOfOneVersion_eachRunTheirOwnSagas() throws Exception {
        Saga<String> old = saga(1).step(steps.local("a"));
        Saga<String> changed = saga(1).step(steps.local("a")).step(steps.local("b"));
        try (Connection connection = database().getConnection()) {
            connection.setAutoCommit(false);
            try (Sagas before = process(old);
                    Sagas after = process(changed)) {
                before.start(connection, old, id, "");
                after.start(connection, changed, id + "-2", "");
            }
            connection.commit();
        }

        Sagas repaired = process(changed).register(old);

        awaitEnd(repaired.start(changed, id, ""), SagaState.COMPLETED);
        awaitEnd(find(repaired, id + "-2"), SagaState.COMPLETED);
        awaitEnd(repaired.start(changed, id + "-3", ""), SagaState.COMPLETED);
        assertThat(effects(id)).containsExactly("a");
        assertThat(effects(id + "-2")).containsExactlyInAnyOrder("a", "b");
        assertThat(effects(id + "-3")).containsExactlyInAnyOrder("a", "b");
        assertThatIllegalArgumentException().isThrownBy(() -> repaired.register(saga(1).step(steps.local("a"))));
    }

    @Test
    final void G14_whenAProcessDies_anotherContinuesAfterItsLease() throws Exception {
        Saga<String> saga =
                saga(1).step(steps.local("a")).step(steps.of(Kind.REMOTE, "b")).step(steps.local("c"));
        steps.first("c", ScriptedSteps::refuse);
        ThreadGate inAction = hold("b");
        ThreadGate inCompensation = hold("undo b");
        DatabaseLink first = new DatabaseLink();
        DatabaseLink second = new DatabaseLink();
        Sagas owner = process(first, saga, "lease", SHORT.toString());
        owner.start(saga, id, "");
        awaitArrival(inAction);
        await("a renewal of the lease", () -> details(owner, id).age().compareTo(SHORT) > 0 && hasAProcess(owner));
        first.pauseAt(gate());
        process(second, saga, "lease", SHORT.toString());
        awaitArrival(inCompensation);
        second.pauseAt(gate());

        awaitEnd(find(process(saga), id), SagaState.COMPENSATED);
        assertThat(steps.calls).containsExactly("a", "b", "b", "c", "undo b", "undo b", "undo a");
        assertThat(steps.undone).containsEntry("a", "A");
        assertThat(steps.remoteActions.get(1).run())
                .isEqualTo(steps.remoteActions.get(0).run());
    }

    private boolean hasAProcess(Sagas sagas) {
        return sagas.admin().versions().stream()
                .anyMatch(version -> version.name().equals(id) && version.withoutProcess() == 0);
    }

    @Test
    final void G14_aLivingProcessKeepsItsSaga_untilItCloses() throws Exception {
        Saga<String> saga = saga(1).step(steps.local("a")).step(steps.local("b"));
        ThreadGate inStep = hold("a");
        steps.on("b", attempt -> ScriptedSteps.fail());
        Sagas owner = process(saga);
        owner.start(saga, id, "");
        awaitArrival(inStep);
        SagaRun elsewhere = find(process(saga), id);
        assertOnlyCalls("a");
        inStep.open();
        owner.close();
        steps.first("b");
        awaitEnd(elsewhere, SagaState.COMPLETED);
        assertThat(effects(id)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    @InSurroundings
    final void G15_aPausedOwnerThatWakesUp_changesNothing() throws Exception {
        Saga<String> writes = saga(1).step(steps.local("a")).step(steps.of(Kind.REMOTE, "after-a"));
        Saga<String> calls = saga(2).step(steps.of(Kind.REMOTE, "b")).step(steps.of(Kind.REMOTE, "after-b"));
        ThreadGate inLocalStep = hold("a");
        ThreadGate inCall = gate();
        steps.first("b", () -> {
            inCall.pass();
            ScriptedSteps.refuse();
        });
        List<ThreadGate> inNextSteps = List.of(hold("after-a"), hold("after-b"));
        DatabaseLink link = new DatabaseLink();
        Sagas old = process(link, writes, "lease", SHORT.toString()).register(calls);
        old.start(writes, id, "");
        old.start(calls, id + "-2", "");
        awaitArrival(inLocalStep);
        awaitArrival(inCall);
        ThreadGate pause = gate();
        link.pauseAt(pause);
        Sagas heir = process(writes).register(calls);
        inNextSteps.forEach(this::awaitArrival);

        List.of(pause, inLocalStep, inCall).forEach(ThreadGate::open);
        pauseAMoment();
        old.close();
        assertAt(details(heir, id), SagaState.RUNNING, "after-a");
        assertAt(details(heir, id + "-2"), SagaState.RUNNING, "after-b");
        inNextSteps.forEach(ThreadGate::open);
        awaitEnd(find(heir, id), SagaState.COMPLETED);
        awaitEnd(find(heir, id + "-2"), SagaState.COMPLETED);
        // The code of a local step may run again after a serialization failure. Only its effects count.
        assertThat(steps.calls)
                .filteredOn(call -> !call.equals("a"))
                .containsExactlyInAnyOrder("after-a", "b", "b", "after-b");
        assertThat(effects(id)).containsExactly("a");
    }

    @Test
    final void G16_anOutsideCallHasOneKey_inEveryProcess() throws Exception {
        List<String> keys = new CopyOnWriteArrayList<>();
        List<String> undoneKeys = new CopyOnWriteArrayList<>();
        Saga<String> saga = saga(1).step(keyed("a", keys, undoneKeys)).step(keyed("b", keys, undoneKeys));
        steps.on("a", attempt -> ScriptedSteps.fail());
        steps.on("b", attempt -> ScriptedSteps.refuse());
        steps.first("undo a", ScriptedSteps::fail);
        try (Sagas first = process(saga)) {
            first.start(saga, id, "");
            awaitAttempts("a", 2);
        }
        steps.first("a");
        Sagas second = process(saga);
        awaitEnd(find(second, id), SagaState.COMPENSATED);
        assertThat(keys.stream().distinct()).as("keys of a, b and undo a").hasSize(3);
        assertThat(undoneKeys).containsExactly(keys.get(0), keys.get(0));

        awaitEnd(second.start(saga, id + "-2", ""), SagaState.COMPENSATED);
        assertThat(keys.stream().distinct()).hasSize(6).allMatch(key -> key.matches("[0-9a-f-]{36}"));
    }

    private SagaStep<String, Void> keyed(String name, List<String> keys, List<String> undoneKeys) {
        return SagaStep.outside(
                name,
                KeyGuarantee.repeatsAnswers(Duration.ofDays(1)),
                (step, input) -> {
                    keys.add(step.key());
                    steps.call(name);
                },
                (step, input) -> {
                    keys.add(step.key());
                    undoneKeys.add(step.actionKey());
                    steps.call("undo " + name);
                });
    }

    @Test
    final void G16_aCallIsNotRepeated_onceItsKeyMayBeForgotten() throws Exception {
        Saga<String> saga = saga(1).step(steps.outside("a", KeyGuarantee.repeatsAnswers(SHORT)));
        steps.on("a", attempt -> ScriptedSteps.fail());
        awaitAttention(process(saga).start(saga, id, ""), SagaState.RUNNING, "a");
        assertOnlyCalls(steps.calls.toArray(String[]::new));
    }

    @Test
    @InSurroundings
    final void G17_aSagaIsDeleted_onlyAfterItsParticipantsKnowOfItsEnd() throws Exception {
        Saga<String> saga = saga(1).step(steps.of(Kind.REMOTE, "a")).step(steps.local("b"));
        Saga<String> alone = saga(2).step(steps.local("c"));
        ThreadGate inLastStep = hold("b");
        steps.on(ScriptedSteps.FORGET, attempt -> ScriptedSteps.fail());
        Sagas sagas = process(saga, "retention", SHORT.toString()).register(alone);
        SagaRun run = sagas.start(saga, id, "");
        awaitArrival(inLastStep);
        pauseAMoment();
        assertThat(steps.runsToForget).isEmpty();
        inLastStep.open();
        awaitEnd(run, SagaState.COMPLETED);
        sagas.start(alone, id + "-2", "");
        await("the purge of a later saga", () -> sagas.find(id + "-2").isEmpty());
        assertThat(sagas.find(id)).isPresent();

        steps.first(ScriptedSteps.FORGET);
        await("the purge", () -> sagas.find(id).isEmpty());
        String firstRun = steps.remoteActions.get(0).run();
        assertThat(steps.runsToForget).containsOnly(firstRun);
        assertThat(sagas.start(saga, id, "another input").isNew()).isTrue();
        awaitAttempts("a", 2);
        assertThat(steps.remoteActions.get(1).run()).isNotEqualTo(firstRun);
    }
}
