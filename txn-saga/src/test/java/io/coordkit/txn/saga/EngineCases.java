package io.coordkit.txn.saga;

import static io.coordkit.txn.saga.SagaDatabase.record;
import static io.coordkit.txn.saga.SagaDatabase.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** What the engine must do on each database, beyond the rules of the kit. */
abstract class EngineCases {
    static final Duration LONG = Duration.ofMinutes(2);
    static final Saga<String> THREE =
            Saga.named("three", 1, Codec.text()).step(step("a")).step(step("b")).step(step("c"));

    final String id = UUID.randomUUID().toString();

    abstract SagaDatabase database();

    static SqlSagas.Builder builder(DataSource source) {
        return SqlSagas.builder(source).pollInterval(Duration.ofMillis(100));
    }

    Sagas open(Saga<?>... definitions) {
        return builder(database().pool()).open().register(definitions);
    }

    @Test
    void localSteps_goForwardsAndBackwards_withOneWriteEach() throws Exception {
        try (Sagas sagas = open(THREE)) {
            assertThat(sagas.start(THREE, id, "").await(LONG).state()).isEqualTo(SagaState.COMPLETED);
            assertThat(sagas.start(THREE, id + "-2", "c").await(LONG).state()).isEqualTo(SagaState.COMPENSATED);
            assertThat(sagas.start(THREE, id, "").isNew()).isFalse();
        }
        assertThat(database().effects(id)).containsExactly("a", "b", "c");
        assertThat(database().number("SELECT epoch FROM coordkit_saga WHERE id = '" + id + "'"))
                .as("writes of the saga's row")
                .isEqualTo(4);
        assertThat(database().effects(id + "-2")).containsExactly("a", "b", "undo b", "undo a");
    }

    @Test
    void moreDefinitionsThanOneStatementReads_areAllScanned() throws Exception {
        List<Saga<String>> definitions = IntStream.range(0, 60)
                .mapToObj(i -> Saga.named("many-" + i, 1, Codec.text()).step(step("a")))
                .toList();
        try (Sagas sagas = open(definitions.toArray(Saga<?>[]::new));
                Connection connection = database().pool().getConnection()) {
            connection.setAutoCommit(false);
            for (Saga<String> saga : definitions) {
                sagas.start(connection, saga, id + saga.name(), "");
            }
            connection.commit();
            for (Saga<String> saga : definitions) {
                assertThat(sagas.find(id + saga.name())
                                .orElseThrow()
                                .await(LONG)
                                .state())
                        .isEqualTo(SagaState.COMPLETED);
            }
        }
    }

    @Test
    void aLocalStep_startsAnotherSagaInItsOwnTransaction() throws Exception {
        try (Sagas sagas = open(THREE)) {
            Saga<String> parent = Saga.named("parent", 1, Codec.text()).pivot(SagaStep.local("start", (step, input) -> {
                sagas.start(step.connection(), THREE, step.sagaId() + "-child", "");
                if (!input.isEmpty()) {
                    throw new RefusedException(input);
                }
            }));
            sagas.register(parent);
            assertThat(sagas.start(parent, id, "").await(LONG).state()).isEqualTo(SagaState.COMPLETED);
            assertThat(sagas.find(id + "-child").orElseThrow().await(LONG).state())
                    .isEqualTo(SagaState.COMPLETED);
            assertThat(sagas.start(parent, id + "-2", "no").await(LONG).state()).isEqualTo(SagaState.COMPENSATED);
            assertThat(sagas.find(id + "-2-child")).isEmpty();
        }
    }

    @Test
    void aLongStepThatHoldsTheOnlyConnection_isTakenOverOnce() throws Exception {
        List<CountDownLatch> gates = List.of(new CountDownLatch(1), new CountDownLatch(1));
        AtomicInteger calls = new AtomicInteger();
        Saga<String> saga = Saga.named("long", 1, Codec.text())
                .step(SagaStep.local(
                        "long",
                        (step, input) -> {
                            record(step, "long");
                            gates.get(Math.min(calls.getAndIncrement(), 1)).await();
                        },
                        (step, input) -> {}));
        try (HikariDataSource one = database().pool(pool -> pool.setMaximumPoolSize(1));
                HikariDataSource other = database().pool(pool -> pool.setMaximumPoolSize(1));
                Sagas first = builder(one).lease(Duration.ofSeconds(1)).open().register(saga);
                Sagas second = builder(other).lease(Duration.ofSeconds(1)).open();
                Sagas watcher = open()) {
            SagaRun run = watcher.find(first.start(saga, id, "").id()).orElseThrow();
            Patiently.await("the first call", LONG, () -> calls.get() == 1);
            second.register(saga);
            Patiently.await("the takeover", LONG, () -> calls.get() == 2);
            gates.get(0).countDown();
            String living = "SELECT COUNT(*) FROM coordkit_saga s JOIN coordkit_saga_process p ON p.owner = s.owner"
                    + " WHERE s.id = '" + id + "' AND p.until_ms > ";
            Patiently.await(
                    "the end of the second lease",
                    LONG,
                    () -> database().number(living + System.currentTimeMillis()) == 0);
            assertThat(run.await(Duration.ofMillis(500)).state()).isEqualTo(SagaState.RUNNING);
            gates.get(1).countDown();
            assertThat(run.await(LONG).state()).isEqualTo(SagaState.COMPLETED);
        }
        assertThat(calls).hasValue(2);
        assertThat(database().effects(id)).containsExactly("long");
    }

    @Test
    void moreSagasThanPermits_allFinishOnOneConnectionWithoutAutoCommit() throws Exception {
        try (HikariDataSource tiny = database().pool(pool -> {
                    pool.setMaximumPoolSize(1);
                    pool.setAutoCommit(false);
                    pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
                });
                Sagas sagas = builder(tiny)
                        .threads(1)
                        .pollInterval(Duration.ofHours(1))
                        .open();
                Connection connection = database().pool().getConnection()) {
            Saga<String> saga =
                    Saga.named("backlog", 1, Codec.text()).step(step("a")).step(step("b"));
            sagas.register(saga);
            connection.setAutoCommit(false);
            List<SagaRun> runs = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                runs.add(sagas.start(connection, saga, id + i, ""));
            }
            connection.commit();
            for (SagaRun run : runs) {
                assertThat(run.await(LONG).state()).isEqualTo(SagaState.COMPLETED);
                assertThat(database().effects(run.id())).containsExactly("a", "b");
            }
        }
    }

    @Test
    void afterAReopen_oneSagaContinuesAndAnotherIsCancelled() throws Exception {
        AtomicBoolean isUp = new AtomicBoolean();
        SagaStep<String, String> first = SagaStep.local(
                "first",
                Codec.text(),
                (step, input) -> input + "!",
                (step, input, result) -> record(step, "undo " + result));
        Saga<String> saga = Saga.named("reopened", 1, Codec.text())
                .step(first)
                .step(SagaStep.local(
                        "second",
                        (step, input) -> {
                            record(step, step.result(first));
                            if (!isUp.get()) {
                                throw new IllegalStateException("down");
                            }
                        },
                        (step, input) -> {}));
        try (Sagas sagas = open(saga)) {
            for (SagaRun run : new SagaRun[] {sagas.start(saga, id, "x"), sagas.start(saga, id + "-2", "y")}) {
                while (run.result(first).isEmpty()) {
                    run.await(Duration.ofMillis(10));
                }
            }
        }
        try (Sagas sagas = open(saga)) {
            SagaRun cancelled = sagas.find(id + "-2").orElseThrow();
            assertThat(cancelled.cancel("not wanted")).isTrue();
            assertThat(cancelled.await(LONG).state()).isEqualTo(SagaState.COMPENSATED);
            isUp.set(true);
            assertThat(sagas.find(id).orElseThrow().await(LONG).state()).isEqualTo(SagaState.COMPLETED);
            assertThat(sagas.admin().show(id).orElseThrow().finished()).isPresent();
            assertThat(sagas.admin().versions())
                    .noneMatch(version -> version.name().equals("reopened"));
        }
        assertThat(database().effects(id)).containsExactly("x!");
        assertThat(database().effects(id + "-2")).containsExactly("undo y!");
    }
}
