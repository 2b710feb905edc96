package io.coordkit.txn.saga;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.Patiently;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A finished saga stays stored until its participants know of its end. The log says what to do. */
@Isolated
class UnconfirmedEndsTest extends StuckSagas {
    @RegisterExtension
    static final SagaDatabase DATABASE = h2();

    private final ByteArrayOutputStream logged = new ByteArrayOutputStream();
    private final PrintStream stderr = System.err;

    @Override
    SagaDatabase database() {
        return DATABASE;
    }

    @AfterEach
    void restoreStderr() {
        System.setErr(stderr);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aParticipantThatFailsOrIsUnknown_isReported_andItsReturnFreesTheRows(boolean isKnown) throws SQLException {
        System.setErr(new PrintStream(logged, true, UTF_8));
        try (SagaEndpoint real = GuardedSagaParticipant.irreversible(DATABASE.pool(), BANK, (step, request) -> null)
                .open()) {
            DATABASE.execute("DELETE FROM coordkit_saga_guard");
            SagaEndpoint bank = confirmingAfterTheGate(real);
            Saga<String> saga = empty.pivot(SagaStep.remote("pay", BANK, (step, input) -> input));
            Sagas first = open(quick().participant("bank", bank), saga);
            first.start(saga, id, "");
            awaitWarning("Restore the participant");
            DATABASE.execute("UPDATE coordkit_saga SET due_ms = 1");
            if (!isKnown) {
                first.close();
                open(quick().lease(Duration.ofSeconds(1)));
                awaitWarning("Start a process that has all these participants");
                open(quick().participant("bank", bank));
            }
            assertThat(DATABASE.number("SELECT COUNT(*) FROM coordkit_saga")).isOne();

            gate.complete(true);
            Patiently.await("the purge", LONG, () -> DATABASE.number("SELECT COUNT(*) FROM coordkit_saga") == 0);
            assertThat(DATABASE.number("SELECT COUNT(ended_ms) FROM coordkit_saga_guard"))
                    .isOne();
        }
    }

    private SagaEndpoint confirmingAfterTheGate(SagaEndpoint real) {
        return (SagaEndpoint) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SagaEndpoint.class},
                (proxy, method, arguments) -> method.getName().equals("forget") && !gate.isDone()
                        ? CompletableFuture.failedStage(new IOException("down"))
                        : method.invoke(real, arguments));
    }

    private void awaitWarning(String advice) {
        Patiently.await(advice, LONG, () -> logged.toString(UTF_8).contains("[bank] know of their end. " + advice));
    }
}
