package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class MariaDbEngineTest extends WaitCases {
    @RegisterExtension
    static final SagaDatabase DATABASE =
            new SagaDatabase(() -> Servers.shared().mariaDb().createDatabase("saga_engine"));

    @Override
    SagaDatabase database() {
        return DATABASE;
    }

    @BeforeAll
    static void createProcedure() throws SQLException {
        DATABASE.execute("CREATE PROCEDURE commit_early() COMMIT");
    }

    /** The first attempt of the second step commits in the middle. It then throws, as a deadlock would do. */
    private static Saga<String> committingEarly(String name) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return Saga.named(name, 1, Codec.text())
                .step(SagaDatabase.step("a"))
                .step(SagaStep.local(
                        "b",
                        (step, input) -> {
                            SagaDatabase.record(step, "b");
                            if (isFirst.getAndSet(false)) {
                                try (Statement statement = step.connection().createStatement()) {
                                    statement.execute("CALL commit_early()");
                                } catch (SQLException e) {
                                    throw new SQLException("Deadlock found", "40001", 1213);
                                }
                            }
                        },
                        (step, input) -> SagaDatabase.record(step, "undo b")));
    }

    @Test
    void aStepThatHasCommittedInTheMiddle_isRepeatedOnlyByAnOperator() throws Exception {
        Saga<String> saga = committingEarly("repeated");
        try (Sagas sagas = open(saga)) {
            SagaRun run = sagas.start(saga, id, "");
            assertThat(run.await(LONG).needsAttention()).isTrue();
            assertThat(DATABASE.effects(id)).containsExactly("a", "b");
            repairAndRetry(sagas);
            assertThat(run.await(LONG).state()).isEqualTo(SagaState.COMPLETED);
            assertThat(DATABASE.effects(id)).containsExactly("a", "b");
        }
    }

    @Test
    void aCancelledStepInDoubt_stillNeedsItsOperator() throws Exception {
        Saga<String> saga = committingEarly("cancelled");
        try (Sagas sagas = open(saga)) {
            SagaRun run = sagas.start(saga, id, "");
            assertThat(run.await(LONG).needsAttention()).isTrue();
            Optional<Instant> since = sagas.admin().show(id).orElseThrow().attentionSince();
            assertThat(run.cancel("not wanted")).isTrue();
            assertThat(sagas.admin().show(id).orElseThrow().attentionSince()).isEqualTo(since);
            repairAndRetry(sagas);
            assertThat(run.await(LONG).state()).isEqualTo(SagaState.COMPENSATED);
            assertThat(DATABASE.effects(id)).containsExactly("a", "undo a");
        }
    }

    private void repairAndRetry(Sagas sagas) throws SQLException {
        SagaDetails details = sagas.admin().show(id).orElseThrow();
        assertThat(details.step()).contains("b");
        assertThat(details.isRetrySafe()).isFalse();
        assertThat(details.lastError()).contains("No compensation runs");
        DATABASE.execute("DELETE FROM effect WHERE saga = '" + id + "' AND what = 'b'");
        assertThat(sagas.admin().retry(id, details.revision(), "ann", "repaired"))
                .isTrue();
    }
}
