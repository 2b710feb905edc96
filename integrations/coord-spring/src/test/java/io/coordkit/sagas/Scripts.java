package io.coordkit.sagas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Codec;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.annotation.Bean;

/** A saga and a destination that do what a test has told them. Both need the bean that runs them. */
class Scripts {
    private final Map<String, Runnable> scripts = new ConcurrentHashMap<>();
    private final Set<String> begun = ConcurrentHashMap.newKeySet();

    Scripts(Outbox outbox, Sagas sagas) {
        Objects.requireNonNull(outbox);
        Objects.requireNonNull(sagas);
    }

    /** @param cue the text of a message, or a saga's ID and the name of an action or a compensation */
    void on(String cue, Runnable script) {
        scripts.put(cue, script);
    }

    boolean hasBegun(String cue) {
        return begun.contains(cue);
    }

    private void run(String cue) {
        begun.add(cue);
        scripts.getOrDefault(cue, () -> {}).run();
    }

    @Bean
    Destination mail() {
        return message -> run(new String(message.bytes(), UTF_8));
    }

    @Bean
    Saga<String> checkout() {
        return Saga.named("checkout", 1, Codec.text())
                .step(SagaStep.<String>local(
                        "reserve",
                        (step, input) -> run(step.sagaId() + " reserve"),
                        (step, input) -> run(step.sagaId() + " release")))
                .pivot(SagaStep.<String>local("ship", (step, input) -> run(step.sagaId() + " ship")));
    }
}
