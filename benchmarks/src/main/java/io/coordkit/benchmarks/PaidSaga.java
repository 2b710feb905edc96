package io.coordkit.benchmarks;

import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.time.Duration;
import java.util.function.Consumer;

/** A saga that waits for a payment, and then adds 1 to a balance in a local step. Thread-safe. */
final class PaidSaga implements SignalTable.Receiver {
    static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());
    static final String PAYMENT = "payment-1";
    static final Duration TIMEOUT = Duration.ofDays(1);

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Sagas sagas;
    private final Saga<String> definition;

    /** @param atNextStep gets the saga's ID when the step after the signal begins */
    PaidSaga(Sagas sagas, Consumer<String> atNextStep) {
        this.sagas = sagas;
        this.definition = Saga.named("checkout", 1, Codec.text())
                .step(SagaStep.<String, String>signal(PAID, TIMEOUT, (step, order, payment) -> {}))
                .then(SagaStep.<String>local("credit", (step, order) -> {
                    atNextStep.accept(step.sagaId());
                    Bank.update(step.connection(), Bank.CREDIT, Bank.anyAccount());
                }));
        sagas.register(definition);
    }

    @Override
    public void start(String id) {
        sagas.start(definition, id, id);
    }

    @Override
    public void awaitWaiting(String id) {
        Patiently.await(
                "the wait of saga " + id,
                LIMIT,
                () -> sagas.admin().show(id).flatMap(SagaDetails::waitsFor).isPresent());
    }

    @Override
    public void awaitEnd(String id) throws InterruptedException {
        SagaState end = sagas.find(id).orElseThrow().await(LIMIT).state();
        if (!end.equals(SagaState.COMPLETED)) {
            throw new IllegalStateException("Saga " + id + " is " + end + ". The measurement is not valid");
        }
    }
}
