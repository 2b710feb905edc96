package io.coordkit.spring.internal;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.logging.LogContext;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.MDC;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Observes deliveries or steps that have a stored trace, so that the spans of their code belong to the request that began
 * the work. Thread-safe.
 */
public final class CallTraces {
    public static final String DELIVERY = "coordkit.outbox.call";
    public static final String STEP = "coordkit.saga.call";
    public static final String PARTICIPANT = "coordkit.participant.call";

    private final String name;
    private final Supplier<ObservationRegistry> observations;

    /** @param name that of the observations */
    public CallTraces(String name, BeanFactory beans) {
        this.name = name;
        this.observations = SingletonSupplier.of(
                () -> beans.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP));
    }

    /** Runs the work in a span that has the name of its target. */
    public <T, E extends Exception> T call(String target, WorkGate.Work<T, E> work) throws E {
        String trace = LogContext.currentTrace();
        if (trace.isEmpty()) {
            return work.run();
        }
        ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get, Kind.CONSUMER);
        context.setCarrier(Map.of("traceparent", trace));
        Map<String, String> logged = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
        try {
            return Observation.createNotStarted(name, () -> context, observations.get())
                    .contextualName(target)
                    .<T, E>observeChecked(work::run);
        } finally {
            logged.forEach(MDC::put); // A tracer removes its IDs, but later log lines need them.
        }
    }
}
