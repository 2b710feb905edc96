package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.StoredValues;
import io.coordkit.txn.internal.StoredValues.Expected;
import io.coordkit.txn.internal.StoredValues.Value;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of stop, check and resolution, and the calls that cross it. */
class SettlingTest extends StuckSagas {
    @RegisterExtension
    static final SagaDatabase DATABASE = h2();

    private final List<String> keys = new CopyOnWriteArrayList<>();
    private final List<String> undoneKeys = new CopyOnWriteArrayList<>();

    /** Its first call hangs, and succeeds when the gate opens. */
    private final SagaStep<String, Void> charge = SagaStep.outside(
            "charge",
            DAY,
            (step, input) -> {
                boolean isFirst = keys.isEmpty();
                keys.add(step.key());
                if (isFirst) {
                    gate.join();
                }
            },
            (step, input) -> undoneKeys.add(step.actionKey()));

    private final SagaStep<String, String> failing = SagaStep.local(
            "failing",
            Codec.text(),
            (step, input) -> {
                throw new IllegalStateException("never");
            },
            (step, input, result) -> SagaDatabase.record(step, "undo " + result));

    @Override
    SagaDatabase database() {
        return DATABASE;
    }

    private SagaRun startHanging(Saga<String> saga, String input) {
        SagaRun run = start(quick().maxAttempts(1), saga, input);
        await(any -> keys.size() == 1);
        return run;
    }

    @Test
    void settling_needsAStop_andACheckAfterTheLastSuccess() {
        startHanging(empty.step(charge), "");
        assertThatIllegalStateException()
                .isThrownBy(() -> admin().settle(id, show().revision(), false, "ann", "checked"))
                .withMessageContaining("Stop it first");
        stop();
        String checked = show().revision();

        gate.complete(true);
        await(saga -> saga.lastError().contains("has succeeded"));
        assertThat(admin().settle(id, checked, false, "ann", "checked")).isFalse();

        settle(true);
        awaitEnd(SagaState.COMPLETED);
        assertThat(keys).hasSize(1);
        assertThat(show().changes()).map(SagaDetails.Change::action).containsExactly("stop", "took-effect");
        assertThatIllegalStateException().isThrownBy(() -> admin().settle(id, show().revision(), false, "bob", "no"));
    }

    @Test
    void aStop_outlastsACancellation_andTheAbortOutlastsTheSettling() {
        SagaRun run = startHanging(empty.step(charge).deadline(Duration.ofDays(1)), "");
        stop();
        assertThat(DATABASE.number("SELECT due_ms FROM coordkit_saga WHERE id = '" + id + "'"))
                .isEqualTo(SagaRow.NEVER);
        assertThat(run.cancel("not wanted")).isTrue();
        assertThat(show().needsAttention()).isTrue();

        settle(true);
        awaitEnd(SagaState.COMPENSATED);
        assertThat(undoneKeys).isEqualTo(keys).hasSize(1);
    }

    @Test
    void anAbortedCallWithoutEffect_isNeitherRepeatedNorCompensated() throws SQLException {
        SagaRun run = startHanging(empty.step(SagaDatabase.step("a")).step(charge), "");
        stop();
        assertThat(run.cancel("not wanted")).isTrue();
        settle(false);
        awaitEnd(SagaState.COMPENSATED);
        assertThat(keys).hasSize(1);
        assertThat(undoneKeys).isEmpty();
        assertThat(DATABASE.effects(id)).containsExactly("a", "undo a");
    }

    @Test
    void aStoppedLocalStep_outlastsACancellation_soItsWorkByHandIsCompensated() throws SQLException {
        SagaRun run = start(quick().maxAttempts(1), empty.step(failing), "");
        awaitAttention();
        stop();
        assertThat(run.cancel("not wanted")).isTrue();

        assertThat(admin().settle(id, show().revision(), Codec.text().write("R7"), "ann", "by hand"))
                .isTrue();

        awaitEnd(SagaState.COMPENSATED);
        assertThat(DATABASE.effects(id)).containsExactly("undo R7");
    }

    @Test
    void aPivotWithoutEffect_staysBegun() {
        SqlSagas.Builder oneCall = quick().permits(1);
        SagaRun run = start(oneCall, empty.pivot(charge), "");
        await(any -> keys.size() == 1);
        stop();
        settle(false);
        assertThat(run.cancel("too late")).isFalse();
    }

    @Test
    void aSuccessAfterTheSettling_needsAttention_evenAfterACancellation() {
        SagaRun run = startHanging(empty.step(charge).step(failing), "");
        stop();
        settle(false);
        awaitAttention();
        gate.complete(true);
        await(saga -> saga.lastError().contains(keys.get(0)));
        assertThat(run.cancel("not wanted")).isTrue();
        assertThat(show().lastError()).contains("after an operator settled it");
        assertThatIllegalStateException().isThrownBy(this::retry);
        assertThatIllegalStateException().isThrownBy(() -> settle(true));

        settle(false);
        assertThat(show().lastError()).contains("had stopped before");
        retry();
        awaitEnd(SagaState.COMPENSATED);
        assertThat(keys).doesNotHaveDuplicates();
        assertThat(undoneKeys).containsExactly(keys.get(1));
    }

    @Test
    void aLocalActionByHand_needsAReadableResult_whichItsCompensationGets() throws SQLException {
        SagaRun run = start(quick().maxAttempts(1), empty.step(failing), "");
        try (SagaAdmin tool = quick().openAdmin()) {
            assertThat(((StoredValues) tool).expectedResult(id)).isEmpty();
            tool.settle(id, awaitAttention().revision(), true, "ann", "checked");
            assertThat(awaitAttention().lastError()).contains("none was given");
            tool.settle(id, show().revision(), Codec.text().write("R7\n"), "ann", "from a file");
            assertThat(awaitAttention().lastError()).contains("line break", "Expected: plain text");
        }
        assertThat(run.cancel("not wanted")).isTrue();

        assertThat(admin().settle(id, show().revision(), Codec.text().write("R7"), "ann", "by hand"))
                .isTrue();
        awaitEnd(SagaState.COMPENSATED);
        assertThat(DATABASE.effects(id)).containsExactly("undo R7");
    }

    @Test
    void aNeedlessResult_doesNotKeepTheSagaFromCompleting() {
        startHanging(empty.step(charge), "");
        stop();

        assertThat(admin().settle(id, show().revision(), Codec.text().write("R7"), "ann", "charged"))
                .isTrue();

        awaitEnd(SagaState.COMPLETED);
        assertThat(keys).hasSize(1);
    }

    @Test
    void anAdminWithTheDefinition_refusesAWrongResultAtOnce_andShowsTheData() {
        start(quick().maxAttempts(1), empty.step(failing).step(charge), "trip");
        String revision = awaitAttention().revision();
        StoredValues stored = (StoredValues) admin();
        byte[] receipt = Codec.text().write("R7");

        assertThat(stored.expectedResult(id)).contains(new Expected("plain text in UTF-8"));
        assertThatIllegalArgumentException().isThrownBy(() -> settle(true)).withMessageContaining("none was given");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> admin().settle(id, revision, new byte[0], "ann", "by hand"))
                .withMessageContaining("is empty");
        assertThat(admin().settle(id, revision, receipt, "ann", "by hand")).isTrue();

        await(any -> keys.size() == 1);
        stop();
        assertThat(stored.expectedResult(id)).contains(new Expected(""));
        assertThat(stored.values(id))
                .containsExactly(
                        new Value("input", Payload.of(Codec.text().write("trip"))),
                        new Value("result of failing", Payload.of(receipt)));
        assertThat(stored.values("other")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResultThatIsTooLargeOrMissing_isCompensated(boolean isLarge) {
        SagaStep<String, byte[]> label = SagaStep.outside(
                "label",
                DAY,
                Codec.bytes(),
                (step, input) -> isLarge ? new byte[Payload.MAX_BYTES + 1] : null,
                (step, input, result) -> undoneKeys.add(step.actionKey()));
        SagaRun run = start(quick().maxAttempts(1), empty.step(label), "");
        assertThat(awaitAttention().lastError()).contains("has taken effect");
        assertThat(run.cancel("unusable")).isTrue();
        awaitEnd(SagaState.COMPENSATED);
        assertThat(undoneKeys).hasSize(1);
    }
}
