package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.RefusedException;
import java.sql.SQLException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A participant is asked to compensate an action for which it has no guard row. */
@CoordkitServers
@Tag("extended")
class MovedParticipantTest extends StuckSagas {
    @RegisterExtension
    static final SagaDatabase DATABASE = new SagaDatabase(() -> Servers.shared()
            .postgreSql()
            .createDatabase("moved_" + UUID.randomUUID().toString().substring(0, 8)));

    private final AtomicInteger refunds = new AtomicInteger();

    @Override
    SagaDatabase database() {
        return DATABASE;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPaidSaga_needsAttention_untilItsRowIsMovedOrItIsSettled(boolean movesRow) throws SQLException {
        try (SagaEndpoint bank = bank((step, request) -> null)) {
            startWith(bank);
            await(saga -> saga.step().orElse("").equals("ship"));
            DATABASE.execute("DROP TABLE IF EXISTS former; CREATE TABLE former AS TABLE coordkit_saga_guard;"
                    + " DELETE FROM coordkit_saga_guard");
            gate.complete(true);

            SagaDetails stopped =
                    await(saga -> saga.needsAttention() || saga.state().isFinished());
            assertThat(stopped.lastError())
                    .contains("guard row is missing", "and retry", "mark the compensation as done");
            assertThat(stopped.isRetrySafe())
                    .as("an operator may be refunding by hand")
                    .isFalse();
            if (movesRow) {
                DATABASE.execute("INSERT INTO coordkit_saga_guard TABLE former");
                retry();
            } else {
                settle(true);
            }
            awaitEnd(SagaState.COMPENSATED);
            assertThat(refunds).hasValue(movesRow ? 1 : 0);
        }
    }

    @Test
    void anActionThatAnOperatorHasSettled_needsNoRow() {
        gate.complete(true);
        try (SagaEndpoint bank = bank((step, request) -> {
            throw new SQLException("The action always fails");
        })) {
            startWith(bank);
            awaitAttention();
            settle(true);
            assertThat(awaitAttention().lastError()).contains("Undo what was done by hand");
        }
    }

    private SagaEndpoint bank(GuardedSagaParticipant.Action<String, Void> pay) {
        return GuardedSagaParticipant.on(DATABASE.pool(), BANK, pay, (step, request, none) -> refunds.incrementAndGet())
                .open();
    }

    private void startWith(SagaEndpoint bank) {
        SagaStep<String, Void> ship = SagaStep.local(
                "ship",
                (step, input) -> {
                    gate.join();
                    throw new RefusedException("Sold out");
                },
                (step, input) -> {});
        start(
                quick().participant("bank", bank).maxAttempts(2),
                empty.step(SagaStep.remote("pay", BANK, (step, input) -> input)).step(ship),
                "");
    }
}
