package io.coordkit.txn.saga;

import static io.coordkit.txn.saga.SagaDatabase.record;
import static io.coordkit.txn.saga.SagaDatabase.step;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.txn.Codec;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** What a deploy changes in a checkout that waits for a payment of 1900 cents. */
@SuppressWarnings("ImmutableEnumChecker") // a build never changes
enum CheckoutChange {
    ADD_STEP(steps("ship"), steps("ship", "mail")),
    RENAME_STEP(steps("ship"), steps("send")),
    REMOVE_STEP(steps("ship", "mail"), steps("ship")),
    ADD_SIGNAL(signals("paid"), signals("paid", "packed")),
    RENAME_SIGNAL(signals("paid"), signals("settled")),
    REMOVE_SIGNAL(signals("paid", "packed"), signals("paid")),
    ADD_PROPERTY(steps("ship"), value(new Wide("p", 1900, true), Wide::cents)),
    REMOVE_PROPERTY(value(new Wide("p", 1900, true), Wide::cents), steps("ship")),
    RENAME_PRIMITIVE(steps("ship"), value(new Amount("p", 1900), Amount::amount)),
    RENAME_WITH_ALIAS(steps("ship"), value(new Alias("p", 1900, false), Alias::amount)),
    CHANGE_TYPE(
            steps("ship"),
            value(new Nested("p", List.of(1900L)), paid -> paid.cents().get(0))),
    RENAME_OBJECT(
            value(new BoxedCents("p", 1900L), BoxedCents::cents),
            value(new BoxedAmount("p", 1900L), BoxedAmount::amount)),
    RENAME_REQUIRED(
            value(new RequiredCents("p", 1900L), RequiredCents::cents),
            value(new RequiredAmount("p", 1900L), RequiredAmount::amount));

    final Build<?> before;
    final Build<?> after;

    CheckoutChange(Build<?> before, Build<?> after) {
        this.before = before;
        this.after = after;
    }

    record Cents(String id, long cents) {}

    record Wide(String id, long cents, boolean express) {}

    record Amount(String id, long amount) {}

    record Alias(String id, @JsonAlias("cents") long amount, boolean express) {}

    record Nested(String id, List<Long> cents) {}

    record BoxedCents(String id, Long cents) {}

    record BoxedAmount(String id, Long amount) {}

    record RequiredCents(
            String id, @JsonProperty(required = true) Long cents) {}

    record RequiredAmount(
            String id, @JsonProperty(required = true) Long amount) {}

    /** The code of a shop and its webhook. The first signal is the payment, and the first step after the signals uses it. */
    record Build<P>(List<String> signals, List<String> steps, Codec<P> codec, P payment, Function<P, Long> cents) {
        Saga<String> saga(String name, int version) {
            SagaStep<String, P> paid = SagaStep.signal(
                    SagaSignal.named(signals.get(0), codec),
                    Duration.ofDays(1),
                    (step, order, value) -> record(step, "refunded " + cents.apply(value)));
            Saga<String> saga = Saga.named(name, version, Codec.text()).step(paid);
            for (String signal : signals.subList(1, signals.size())) {
                saga = saga.step(SagaStep.signal(
                        SagaSignal.named(signal, codec), Duration.ofDays(1), (step, order, value) -> {}));
            }
            saga = saga.pivot(SagaStep.local(
                    steps.get(0), (step, order) -> record(step, "shipped " + cents.apply(step.result(paid)))));
            for (String later : steps.subList(1, steps.size())) {
                saga = saga.then(step(later));
            }
            return saga;
        }

        Build<P> withSignals(String... others) {
            return new Build<>(List.of(others), steps, codec, payment, cents);
        }

        SignalOutcome send(Sagas sagas, String id, String signal) {
            return sagas.signal(id, SagaSignal.named(signal, codec), payment);
        }

        byte[] typedPayment() {
            return codec.write(payment);
        }
    }

    private static Build<Cents> steps(String... steps) {
        return build(List.of("paid"), List.of(steps), new Cents("p", 1900), Cents::cents);
    }

    private static Build<Cents> signals(String... signals) {
        return build(List.of(signals), List.of("ship"), new Cents("p", 1900), Cents::cents);
    }

    private static <P> Build<P> value(P payment, Function<P, Long> cents) {
        return build(List.of("paid"), List.of("ship"), payment, cents);
    }

    @SuppressWarnings("unchecked") // a record is final
    private static <P> Build<P> build(List<String> signals, List<String> steps, P payment, Function<P, Long> cents) {
        return new Build<>(signals, steps, JacksonCodecs.of((Class<P>) payment.getClass()), payment, cents);
    }
}
