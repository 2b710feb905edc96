package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that kill their process. A process counts as dead once it can no longer reach its database. */
@Tag("slow")
@Tag("extended")
class DeathsTest extends StuckSagas {
    @RegisterExtension
    static final SagaDatabase DATABASE = h2();

    private final AtomicInteger deaths = new AtomicInteger();

    @Override
    SagaDatabase database() {
        return DATABASE;
    }

    private static DataSource until(AtomicBoolean isDead) {
        return until(isDead, DataSource.class, DATABASE.pool());
    }

    private static <T> T until(AtomicBoolean isDead, Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                DeathsTest.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (isDead.get() && method.getName().matches("prepareStatement|commit")) {
                        throw new SQLException("The process is dead");
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        return method.getName().equals("getConnection")
                                ? until(isDead, Connection.class, (Connection) result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** A healthy call takes longer than the killer, so it dies whenever they begin together. */
    private Saga<String> killing(AtomicBoolean isDead) {
        return empty.then(SagaStep.outside("render", DAY, (step, input) -> {
            Thread.sleep(input.equals("kills") ? 100 : 400);
            if (input.equals("kills") && !isDead.getAndSet(true)) {
                deaths.incrementAndGet();
            }
        }));
    }

    @Test
    void aStepThatKills_stopsAfterFiveDeaths_andTheOthersFinish() throws Exception {
        Sagas watcher = open(quick());
        List<String> healthy = List.of(id + 1, id + 2, id + 3);
        do {
            assertThat(deaths).hasValueLessThanOrEqualTo(5);
            AtomicBoolean isDead = new AtomicBoolean();
            Saga<String> saga = killing(isDead);
            Sagas process = open(EngineCases.builder(until(isDead)).lease(Duration.ofHours(1)), saga);
            if (deaths.get() == 0) {
                healthy.forEach(other -> process.start(saga, other, ""));
                process.start(saga, id, "kills");
            }
            if (!await(killer -> isDead.get() || killer.needsAttention()).needsAttention()) {
                process.close();
                DATABASE.execute("DELETE FROM coordkit_saga_process");
            }
        } while (!show().needsAttention());

        assertThat(deaths).hasValue(5);
        assertThat(show().lastError()).contains("5 processes have died");
        for (String other : healthy) {
            assertThat(watcher.find(other).orElseThrow().await(LONG).state()).isEqualTo(SagaState.COMPLETED);
        }
        settle(true);
        awaitEnd(SagaState.COMPLETED);
    }

    @Test
    void aPlannedClose_countsNoDeath() {
        AtomicInteger calls = new AtomicInteger();
        Saga<String> saga = empty.then(SagaStep.outside("hang", DAY, (step, input) -> {
            calls.incrementAndGet();
            gate.join();
        }));
        Sagas heir = open(quick());
        Sagas first = open(quick(), saga);
        first.start(saga, id, "");
        await(any -> calls.get() == 1);
        WorkGate.close(WorkGate.of(List.of(first)), Duration.ZERO);
        first.close();

        heir.register(saga);
        await(any -> calls.get() == 2);
        assertThat(((RowDetails) show()).row().notes).isEqualTo(StepNotes.NONE);
    }

    @Test
    void aSuspectThatHangs_losesItsTurn_andProgressClearsTheCount() throws SQLException {
        AtomicInteger calls = new AtomicInteger();
        Saga<String> saga = empty.then(SagaStep.outside("a", DAY, (step, input) -> {
            if (calls.incrementAndGet() == 1) {
                gate.join();
            }
        }));
        Sagas sagas = open(quick(), saga);
        for (String suspect : List.of(id + "-hangs", id)) {
            try (Connection connection = DATABASE.pool().getConnection()) {
                connection.setAutoCommit(false);
                sagas.start(connection, saga, suspect, "");
                Statements.on(connection).update("UPDATE coordkit_saga SET steps = 'a:OTd2:' WHERE id = ?", suspect);
                connection.commit();
            }
            Patiently.await("the first turn", LONG, () -> calls.get() > 0);
        }
        awaitEnd(SagaState.COMPLETED);
        assertThat(((RowDetails) show()).row().notes).isEqualTo(StepNotes.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallThatKillsItsParticipant_stopsAfterFiveDeaths(boolean isAction) {
        AtomicBoolean isRepaired = new AtomicBoolean();
        SagaEndpoint restarting = new ScriptedParticipant((call, acts) -> {
            AtomicBoolean isDead = new AtomicBoolean();
            GuardedSagaParticipant.Action<String, Void> work = (step, request) -> {
                if (acts == isAction && !isRepaired.get() && !isDead.getAndSet(true)) {
                    deaths.incrementAndGet();
                }
                return null;
            };
            try (SagaEndpoint bank = GuardedSagaParticipant.on(
                            until(isDead), BANK, work, (step, request, none) -> work.run(step, request))
                    .open()) {
                return acts ? bank.act(call) : bank.compensate(call).thenApply(TryReply::of);
            }
        });
        start(
                quick().participant("bank", restarting).callTimeout(LONG),
                empty.step(SagaStep.remote("pay", BANK, (step, input) -> input)).step(SagaDatabase.step("b")),
                "b");

        assertThat(awaitAttention().lastError()).contains("kills the participant's process");
        assertThat(deaths).hasValue(5);
        isRepaired.set(true);
        retry();
        awaitEnd(SagaState.COMPENSATED);
    }

    @Test
    void failuresOfAParticipantsDatabase_areNoDeaths() {
        AtomicBoolean isDown = new AtomicBoolean();
        AtomicInteger failures = new AtomicInteger(6);
        GuardedSagaParticipant.Action<String, Void> work = (step, request) -> {
            isDown.set(failures.getAndDecrement() > 0);
            return null;
        };
        SagaCall repeat =
                SagaCall.of(id, "pay", id, "order", "bank", Instant.now()).withRepeat(true);

        try (SagaEndpoint bank =
                GuardedSagaParticipant.irreversible(until(isDown), BANK, work).open()) {
            while (failures.get() > 0) {
                assertThat(bank.act(repeat)).failsWithin(LONG);
                isDown.set(false);
            }
            assertThat(bank.act(repeat)).succeedsWithin(LONG).returns(new BranchReply.Done(), TryReply::reply);
        }
    }
}
