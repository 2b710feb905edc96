package io.coordkit.micrometer;

import io.coordkit.outbox.OutboxAdmin.Backlog;
import io.coordkit.outbox.OutboxEvent;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** The metrics of messages. Thread-safe. */
final class OutboxMetrics {
    private static final int MAX_DESTINATIONS = 50;

    private final MeterRegistry registry;
    private final TagValues destinations = new TagValues(MAX_DESTINATIONS);

    /** The backlogs that are not empty, by their tags and destinations. Several destinations share the tag "other". */
    private final Map<Tags, Map<String, Backlog>> backlogs = new ConcurrentHashMap<>();

    OutboxMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    void on(OutboxEvent event) {
        Tags tags = Tags.of("destination", destinations.of(event.destination()));
        if (event instanceof OutboxEvent.Sent) {
            registry.counter("coordkit.outbox.sent", tags).increment();
        } else if (event instanceof OutboxEvent.Delivered delivered) {
            registry.timer("coordkit.outbox.deliver", tags).record(delivered.took());
            registry.timer("coordkit.outbox.delay", tags).record(delivered.sinceSent());
        } else if (event instanceof OutboxEvent.Failed) {
            registry.counter("coordkit.outbox.failed", tags).increment();
        } else if (event instanceof OutboxEvent.BacklogMeasured backlog) {
            backlogs.computeIfAbsent(tags, this::newGauges)
                    .compute(backlog.destination(), (name, old) -> backlog.messages() == 0 ? null : backlog);
        }
    }

    private Map<String, Backlog> newGauges(Tags tags) {
        Map<String, Backlog> latest = new ConcurrentHashMap<>();
        Gauge.builder(
                        "coordkit.outbox.backlog",
                        () -> values(latest, Backlog::messages).sum())
                .tags(tags)
                .register(registry);
        Gauge.builder(
                        "coordkit.outbox.blocked",
                        () -> values(latest, Backlog::blocked).sum())
                .tags(tags)
                .register(registry);
        TimeGauge.builder("coordkit.outbox.oldest", () -> oldestMillis(latest), TimeUnit.MILLISECONDS)
                .tags(tags)
                .register(registry);
        registry.counter("coordkit.outbox.failed", tags); // exists before the first failure
        return latest;
    }

    private static long oldestMillis(Map<String, Backlog> latest) {
        return values(latest, backlog -> backlog.oldestAge().toMillis()).max().orElse(0);
    }

    private static LongStream values(Map<String, Backlog> latest, ToLongFunction<Backlog> value) {
        return latest.values().stream().mapToLong(value);
    }
}
