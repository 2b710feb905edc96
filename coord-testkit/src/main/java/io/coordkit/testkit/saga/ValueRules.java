package io.coordkit.testkit.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of {@link SagaContract} for inputs and results. */
abstract class ValueRules extends SagaFixture {
    private static final Codec<String> UNREADABLE = Codec.of(Codec.text()::write, bytes -> {
        throw new IOException("This codec only writes");
    });

    /** A later format, which reads an earlier text without an error, but without its first character. */
    private static final Codec<String> PREFIXED = Codec.of(
            text -> Codec.text().write("#" + text),
            bytes -> Codec.text().read(bytes).substring(1));

    @Test
    final void G18_anUnreadableInput_startsNothing() {
        Saga<String> saga = Saga.named(id, 1, UNREADABLE).step(steps.local("a"));
        Sagas sagas = process(saga);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> sagas.start(saga, id, "input"))
                .withMessageContaining("java.lang.String");
        assertThat(sagas.find(id)).isEmpty();
    }

    @Test
    final void G18_anUnreadableResult_rollsALocalStepBack() throws Exception {
        runUntilAttention(saga(1).pivot(SagaStep.local("a", UNREADABLE, (step, input) -> {
            steps.write(step.connection(), id, "a");
            return "A";
        })));
        assertThat(effects(id)).isEmpty();
    }

    @Test
    final void G18_aRemoteStepWithAnUnreadableResult_needsAttention_andCanBeUndone() throws Exception {
        var type = ParticipantType.of(id, Codec.text(), UNREADABLE);
        cancel(runUntilAttention(saga(1).step(SagaStep.remote("a", type, (step, input) -> "request"))));
        assertThat(steps.calls).containsExactly("a", "undo a");
    }

    @Test
    final void G18_anOutsideCallWithAnUnreadableResult_needsAttention_andCanBeUndone() throws Exception {
        cancel(runUntilAttention(saga(1).step(SagaStep.outside(
                "a",
                KeyGuarantee.repeatsAnswers(Duration.ofDays(1)),
                UNREADABLE,
                (step, input) -> steps.call("a"),
                (step, input, result) -> steps.call(step.key().equals(step.actionKey()) ? "a" : "undo " + result)))));
        assertThat(steps.calls).containsExactly("a", "a", "undo A");
    }

    private SagaRun runUntilAttention(Saga<String> saga) throws InterruptedException {
        SagaRun run = process(saga, "max-attempts", "1").start(saga, id, "");
        awaitAttention(run, SagaState.RUNNING, "a");
        return run;
    }

    private void cancel(SagaRun run) throws InterruptedException {
        assertThat(run.cancel("The result is unusable")).isTrue();
        awaitEnd(run, SagaState.COMPENSATED);
    }

    @Test
    final void G19_aResult_isReadOnlyAsItsOwnVersionReadsIt() throws Exception {
        SagaStep<String, String> first = SagaStep.local("a", Codec.text(), (step, input) -> "15");
        SagaStep<String, String> changed = SagaStep.local("a", PREFIXED, (step, input) -> "15");
        SagaStep<String, String> sameFormat = steps.local("a");
        Saga<String> old =
                saga(1).then(first).then(SagaStep.local("b", (step, input) -> steps.call(step.result(changed))));
        Sagas sagas = process(old, "max-attempts", "1").register(saga(2).then(changed), saga(3).then(sameFormat));
        SagaRun run = sagas.start(old, id, "");
        awaitAttention(run, SagaState.RUNNING, "b");

        assertThat(steps.calls).isEmpty();
        assertThat(run.result(first)).hasValue("15");
        assertThat(run.result(sameFormat)).hasValue("15");
        SagaRun withoutItsVersion = find(process(saga(3).then(sameFormat)), id);
        assertThatIllegalStateException().isThrownBy(() -> withoutItsVersion.result(sameFormat));
        for (SagaRun handle : List.of(run, withoutItsVersion, find(bystander(), id))) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> handle.result(changed))
                    .withMessageContaining("version 1");
        }
    }

    @Test
    final void G19_aRepeatedStart_isComparedByTheStoredVersion() throws Exception {
        Saga<String> old = saga(1).step(steps.local("a"));
        Saga<String> current = Saga.named(id, 2, PREFIXED).step(steps.local("a"));
        awaitEnd(process(old).start(old, id, "#1"), SagaState.COMPLETED);

        Sagas upgraded = process(current);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> upgraded.start(current, id, "#1"))
                .withMessageContaining("version 1")
                .withMessageNotContaining("its own id");
        upgraded.register(old);
        assertThat(upgraded.start(current, id, "#1").isNew()).isFalse();
        assertThatIllegalArgumentException()
                .as("another input with the stored bytes")
                .isThrownBy(() -> upgraded.start(current, id, "1"));
    }

    @Test
    final void G19_anInputWithAnAddedPart_repeatsTheStart() throws Exception {
        record Order(String product, String coupon) {}
        Codec<String> products =
                Codec.of(Codec.text()::write, bytes -> Codec.text().read(bytes).replaceAll(",.*", ""));
        Codec<Order> orders = Codec.of(
                order -> Codec.text().write(order.product() + "," + order.coupon()),
                bytes -> new Order(products.read(bytes), ""));
        SagaStep<Object, Void> step = SagaStep.local("a", (context, input) -> {});
        Saga<String> old = Saga.named(id, 1, products).then(step);
        Saga<Order> current = Saga.named(id, 2, orders).then(step);
        Sagas sagas = process(old).register(current);
        awaitEnd(sagas.start(old, id, "lamp"), SagaState.COMPLETED);

        assertThat(sagas.start(current, id, new Order("lamp", "")).isNew()).isFalse();
        assertThatIllegalArgumentException().isThrownBy(() -> sagas.start(current, id, new Order("desk", "")));
    }
}
