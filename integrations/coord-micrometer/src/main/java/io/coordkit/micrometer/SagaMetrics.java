package io.coordkit.micrometer;

import io.coordkit.saga.SagaAdmin.Version;
import io.coordkit.saga.SagaEvent;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The metrics of sagas. Thread-safe. */
final class SagaMetrics {
    private static final int MAX_NAMES = 50;
    private static final int MAX_VERSIONS = 200;
    private static final int MAX_STEPS = 500;

    private final MeterRegistry registry;
    private final TagValues names = new TagValues(MAX_NAMES);
    private final TagValues versions = new TagValues(MAX_VERSIONS);
    private final TagValues steps = new TagValues(MAX_STEPS);
    private final Set<Tags> withGauges = ConcurrentHashMap.newKeySet();

    /** The last count. Several versions share the tag "other". */
    private volatile Map<Tags, List<Version>> open = Map.of();

    SagaMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    void on(SagaEvent event) {
        String name = names.of(event.saga().name());
        Tags tags = Tags.of("saga", name);
        if (event instanceof SagaEvent.Started) {
            registry.counter("coordkit.saga.started", tags).increment();
        } else if (event instanceof SagaEvent.StepCalled call) {
            String step = steps.admits(name + "/" + call.step()) ? call.step() : TagValues.OTHER;
            String kind = call.isCompensation() ? "compensation" : "action";
            registry.timer("coordkit.saga.step", tags.and("step", step, "call", kind, "outcome", call.outcome()))
                    .record(call.took());
        } else if (event instanceof SagaEvent.Aborted) {
            registry.counter(
                            "coordkit.saga.aborted",
                            tags.and("cause", event.saga().abortCause()))
                    .increment();
        } else if (event instanceof SagaEvent.Finished finished) {
            String outcome = event.saga().state().name().toLowerCase(Locale.ROOT);
            registry.timer("coordkit.saga.finish", tags.and("outcome", outcome)).record(finished.sinceStart());
        } else if (event instanceof SagaEvent.TakenOver) {
            registry.counter("coordkit.saga.takeovers", tags).increment();
        }
    }

    void on(SagaEvent.Counted count) {
        Map<Tags, List<Version>> counted = count.versions().stream().collect(Collectors.groupingBy(this::tags));
        open = counted;
        for (Tags tags : counted.keySet()) {
            if (withGauges.add(tags)) {
                gauge("coordkit.saga.open", tags, Version::open);
                gauge("coordkit.saga.attention", tags, Version::needingAttention);
                gauge("coordkit.saga.unregistered", tags, Version::withoutProcess);
            }
        }
    }

    private Tags tags(Version version) {
        String name = names.of(version.name());
        String number = String.valueOf(version.version());
        return Tags.of("saga", name, "version", versions.admits(name + "/" + number) ? number : TagValues.OTHER);
    }

    private void gauge(String name, Tags tags, ToLongFunction<Version> value) {
        Gauge.builder(name, () -> sum(tags, value)).tags(tags).register(registry);
    }

    private long sum(Tags tags, ToLongFunction<Version> value) {
        return open.getOrDefault(tags, List.of()).stream().mapToLong(value).sum();
    }
}
