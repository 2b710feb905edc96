package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaEvent;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStatus;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.spi.BranchReply;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class H2EngineTest extends WaitCases {
    @RegisterExtension
    static final SagaDatabase DATABASE = new SagaDatabase(() -> "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0");

    @Override
    SagaDatabase database() {
        return DATABASE;
    }

    @Test
    void localSteps_byDefault_useOnlyHalfOfASmallPool() throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        Saga<String> saga = Saga.named("small", 1, Codec.text()).then(SagaStep.local("note", (step, input) -> {
            threads.add(Thread.currentThread());
        }));
        try (HikariDataSource pool = DATABASE.pool(settings -> settings.setMaximumPoolSize(4));
                Sagas sagas = builder(pool).open().register(saga)) {
            for (int i = 0; i < 8; i++) {
                assertThat(sagas.start(saga, "small-" + i, "")
                                .await(Duration.ofMinutes(1))
                                .state())
                        .isEqualTo(SagaState.COMPLETED);
            }
        }

        assertThat(threads).hasSizeBetween(1, 2);
    }

    @Test
    void anExceptionWithABrokenMessage_countsAsAFailure() throws Exception {
        Saga<String> saga = Saga.named("broken", 1, Codec.text()).then(SagaStep.local("fail", (step, input) -> {
            throw new UnprintableException();
        }));
        try (Sagas sagas = builder(DATABASE.pool()).maxAttempts(1).open().register(saga)) {
            assertThat(sagas.start(saga, id, "").await(LONG).needsAttention()).isTrue();
            assertThat(sagas.admin().show(id).orElseThrow().lastError()).contains("UnprintableException");
        }
    }

    private static final class UnprintableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new IllegalStateException("the response is closed");
        }
    }

    @Test
    void aWaitingSaga_takesNoMemory() throws Exception {
        Saga<String> saga = Saga.named("waiting", 1, Codec.text()).then(SagaStep.local("fail", (step, input) -> {
            throw new IllegalStateException("not yet");
        }));
        Queue<WeakReference<SagaStatus>> rows = new ConcurrentLinkedQueue<>();
        try (Sagas sagas = builder(DATABASE.pool())
                .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofHours(1), Duration.ofHours(1)))
                .observer(event -> {
                    if (event instanceof SagaEvent ofSaga) {
                        rows.add(new WeakReference<>(ofSaga.saga()));
                    }
                })
                .open()
                .register(saga)) {
            sagas.start(saga, id, "").await(Duration.ofMillis(1));
            Patiently.await(
                    "the failure",
                    LONG,
                    () -> sagas.admin().show(id).orElseThrow().attempts() == 1 && rows.size() == 2);
            Patiently.await("that the rows of the start and of the call are garbage", LONG, () -> {
                System.gc();
                return rows.stream().allMatch(row -> row.get() == null);
            });
            SagaRun run = sagas.find(id).orElseThrow();
            assertThat(run.status().state()).isEqualTo(SagaState.RUNNING);
            assertThat(sagas.admin()
                            .abandon(id, sagas.admin().show(id).orElseThrow().revision(), "ann", "done"))
                    .isTrue();
        }
    }

    @Test
    void repeatsAndTheDeadline_needNoPoll() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        Saga<String> saga = Saga.named("unpolled", 1, Codec.text())
                .step(SagaStep.local(
                        "fail",
                        (step, input) -> {
                            if (calls.incrementAndGet() < 3) {
                                throw new IllegalStateException("not yet");
                            }
                        },
                        (step, input) -> {}));
        Saga<String> late = Saga.named("late", 1, Codec.text())
                .step(SagaStep.local(
                        "fail",
                        (step, input) -> {
                            throw new IllegalStateException("never");
                        },
                        (step, input) -> {}))
                .deadline(Duration.ofMillis(300));
        SqlSagas.Builder builder = builder(DATABASE.pool()).pollInterval(Duration.ofHours(1));
        try (Sagas sagas = builder.open().register(saga)) {
            assertThat(sagas.start(saga, id, "").await(LONG).state()).isEqualTo(SagaState.COMPLETED);
        }
        try (Sagas sagas = builder.maxAttempts(1).open().register(late)) {
            SagaRun run = sagas.start(late, id + "-2", "");
            Patiently.await(
                    "the deadline", LONG, () -> run.status().abortCause().equals("deadline"));
        }
    }

    @Test
    void aTechnicalRefusalOfAnOutsideCall_isRepeated_becauseTheCallMayHaveTakenEffect() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        Saga<String> saga = Saga.named("technical", 1, Codec.text())
                .step(SagaDatabase.step("a"))
                .pivot(SagaStep.outside("ship", KeyGuarantee.repeatsAnswers(Duration.ofDays(1)), (step, input) -> {
                    if (calls.incrementAndGet() == 1) {
                        throw new RefusedException(BranchReply.Code.WRONG_STATE, "This is no answer of the service");
                    }
                }));
        try (Sagas sagas = open(saga)) {
            assertThat(sagas.start(saga, id, "").await(LONG).state()).isEqualTo(SagaState.COMPLETED);
        }
        assertThat(calls).hasValue(2);
        assertThat(DATABASE.effects(id)).containsExactly("a");
    }

    /** An operator has checked only the first stop. After the second one, a retry could repeat an effect. */
    @Test
    void theRevisionOfOneStop_doesNotFitTheNextStopAtThatStep() throws Exception {
        Saga<String> saga = Saga.named("twice", 1, Codec.text()).then(SagaDatabase.step("a"));
        try (Sagas sagas = open(saga)) {
            SagaRun run = sagas.start(saga, id, "a");
            assertThat(run.await(LONG).needsAttention()).isTrue();
            String seen = sagas.admin().show(id).orElseThrow().revision();
            assertThat(sagas.admin().retry(id, seen, "ann", "checked")).isTrue();
            assertThat(run.await(LONG).needsAttention()).isTrue();
            assertThat(sagas.admin().retry(id, seen, "bob", "checked")).isFalse();
        }
    }

    @Test
    void coordkit_opensSagasFromSettings_andClosesThem() throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of("coordkit.sagas.database", DATABASE.url()));
        Stream.of(
                        "lease=PT20S",
                        "poll-interval=PT0.1S",
                        "call-timeout=PT1S",
                        "retention=P1D",
                        "retry-first=PT0.01S",
                        "retry-max=PT1S",
                        "max-attempts=2",
                        "threads=2",
                        "permits=2",
                        "schema=public")
                .map(setting -> setting.split("=", 2))
                .forEach(setting -> settings.put("coordkit.sagas." + setting[0], setting[1]));
        Saga<String> saga = Saga.named("settings", 1, Codec.text())
                .step(SagaStep.local(
                        "fail",
                        (step, input) -> {
                            throw new IllegalStateException("never");
                        },
                        (step, input) -> {}));
        Sagas sagas;
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings))) {
            sagas = kit.sagas().register(saga);
            SagaRun run = sagas.start(saga, id, "");
            assertThat(run.await(LONG).needsAttention()).isTrue();
            assertThat(sagas.admin().show(id).orElseThrow().attempts()).isEqualTo(2);
            assertThat(run.cancel("done")).isTrue();
        }
        assertThatIllegalStateException().isThrownBy(() -> sagas.find(id));
    }

    @ParameterizedTest
    @CsvSource({"lease, PT0.1S, lease must be", "thread, 2, coordkit.sagas.threads", "participants.a, ftp://a, ftp"})
    void aBadSetting_isRefused(String key, String value, String message) {
        CoordkitConfig config = CoordkitConfig.fromMap(
                Map.of("coordkit.sagas.database", DATABASE.url(), "coordkit.sagas." + key, value));
        assertThatThrownBy(() -> Coordkit.open(config))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }
}
