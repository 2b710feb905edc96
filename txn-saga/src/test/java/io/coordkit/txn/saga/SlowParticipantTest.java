package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Participants that are busy, or need more than the call timeout. */
class SlowParticipantTest extends StuckSagas {
    @RegisterExtension
    static final SagaDatabase DATABASE = h2();

    private final Saga<String> saga = empty.step(SagaStep.remote("pay", BANK, (step, input) -> input));

    @Override
    SagaDatabase database() {
        return DATABASE;
    }

    @Test
    void aBusyParticipant_usesNoAttempts_butDoesNotHideASagaForEver() throws SQLException {
        AtomicInteger calls = new AtomicInteger();
        SagaEndpoint bank = new ScriptedParticipant((call, acts) -> {
            calls.incrementAndGet();
            return gate.isDone()
                    ? ScriptedParticipant.done()
                    : CompletableFuture.failedStage(new ParticipantBusyException("no capacity", null));
        });
        // If the waits kept doubling, 20 calls would take minutes.
        RetrySchedule waits = RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(1), Duration.ofHours(1));
        start(quick().participant("bank", bank).maxAttempts(1).retry(waits), saga, "");
        SagaDetails waiting = await(seen -> calls.get() >= 20 || seen.needsAttention());
        assertThat(waiting.attempts()).isZero();
        assertThat(waiting.lastError()).contains("'bank' is busy");

        DATABASE.execute(
                "UPDATE coordkit_saga SET steps = 'pay:RSb999:bank', epoch = epoch + 1 WHERE id = '" + id + "'");
        assertThat(awaitAttention().lastError()).contains("a row stays locked", "1000");
        gate.complete(true);
        retry();
        awaitEnd(SagaState.COMPLETED);
    }

    @Test
    void aCallThatBeginsAnewAtEachRepeat_getsMoreTime() {
        SagaEndpoint bank = new ScriptedParticipant((call, acts) -> new CompletableFuture<TryReply>()
                .completeOnTimeout(TryReply.of(new BranchReply.Done()), 300, TimeUnit.MILLISECONDS));
        start(
                quick().participant("bank", bank)
                        .callTimeout(Duration.ofMillis(100))
                        .maxAttempts(20),
                saga,
                "");
        awaitEnd(SagaState.COMPLETED);
    }
}
