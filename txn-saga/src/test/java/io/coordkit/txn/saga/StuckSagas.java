package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.core.RetrySchedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;

/** What tests of failing sagas share. The ID also names the definition, so that tests leave each other alone. */
abstract class StuckSagas {
    static final Duration LONG = Duration.ofMinutes(1);
    static final KeyGuarantee DAY = KeyGuarantee.repeatsAnswers(Duration.ofDays(1));
    static final ParticipantType<String, Void> BANK = ParticipantType.of("bank", Codec.text());

    final String id = UUID.randomUUID().toString();
    final Saga<String> empty = Saga.named(id, 1, Codec.text());
    final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    private final List<Sagas> opened = new ArrayList<>();

    abstract SagaDatabase database();

    @AfterEach
    final void closeAll() {
        gate.complete(true);
        opened.forEach(Sagas::close);
    }

    final SqlSagas.Builder quick() {
        return EngineCases.builder(database().pool())
                .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(10), Duration.ofMillis(50)));
    }

    final Sagas open(SqlSagas.Builder builder, Saga<?>... definitions) {
        Sagas sagas = builder.open();
        opened.add(sagas);
        return sagas.register(definitions);
    }

    final SagaRun start(SqlSagas.Builder builder, Saga<String> saga, String input) {
        return open(builder, saga).start(saga, id, input);
    }

    /** The admin of the process that was opened first. */
    final SagaAdmin admin() {
        return opened.get(0).admin();
    }

    final SagaDetails show() {
        return admin().show(id).orElseThrow();
    }

    final SagaDetails await(Predicate<SagaDetails> condition) {
        Patiently.await("a change of " + show(), LONG, () -> condition.test(show()));
        return show();
    }

    final SagaDetails awaitAttention() {
        return await(SagaDetails::needsAttention);
    }

    final void awaitEnd(SagaState expected) {
        assertThat(await(saga -> saga.state().isFinished() || saga.needsAttention())
                        .state())
                .isEqualTo(expected);
    }

    final void stop() {
        assertThat(admin().stop(id, show().revision(), "ann", "to check")).isTrue();
    }

    final void retry() {
        assertThat(admin().retry(id, awaitAttention().revision(), "ann", "repaired"))
                .isTrue();
    }

    final void settle(boolean tookEffect) {
        assertThat(admin().settle(id, awaitAttention().revision(), tookEffect, "ann", "checked"))
                .isTrue();
    }

    static SagaDatabase h2() {
        return new SagaDatabase(() -> "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0");
    }
}
