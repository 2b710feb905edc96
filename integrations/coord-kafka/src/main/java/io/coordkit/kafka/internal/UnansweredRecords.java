package io.coordkit.kafka.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The records that wait in a producer. They show which partitions hang, long before {@code delivery.timeout.ms} does.
 * Thread-safe.
 */
final class UnansweredRecords {
    /** The outbox has up to 2,048 records on their way, and as many again that are overdue. Then it claims no more. */
    private static final int TOO_MANY = 3_000;

    /** Shorter than the time after which the outbox regards a record as overdue, and sends further ones. */
    private static final long OVERDUE = Duration.ofSeconds(2).toNanos();

    /** @param sent by {@link System#nanoTime} */
    record Waiting(@Nullable Integer partition, @Nullable String key, CompletableFuture<?> verdict, long sent) {}

    /** The records of each topic, oldest first, without those that were taken. */
    private final Map<String, Set<Waiting>> byTopic = new HashMap<>();

    private int count;

    /** Keeps the record until its verdict is complete. */
    synchronized void add(ProducerRecord<String, byte[]> record, CompletableFuture<?> verdict) {
        String topic = record.topic();
        count++;
        Waiting waiting = new Waiting(record.partition(), record.key(), verdict, System.nanoTime());
        byTopic.computeIfAbsent(topic, any -> new LinkedHashSet<>()).add(waiting);
        var _ = verdict.whenComplete((done, failure) -> answered(topic, waiting));
    }

    private synchronized void answered(String topic, Waiting waiting) {
        count--;
        forget(topic, waiting);
    }

    private void forget(String topic, Waiting waiting) {
        byTopic.computeIfPresent(topic, (same, records) -> {
            records.remove(waiting);
            return records.isEmpty() ? null : records;
        });
    }

    /** Whether the outbox will soon have no room for the records of healthy partitions. */
    synchronized boolean areTooMany() {
        return count >= TOO_MANY;
    }

    /**
     * Passes on the overdue records of a topic, each only once. Other threads wait meanwhile. They would otherwise find
     * neither these records nor their outages, and keep sending.
     */
    synchronized void takeOverdue(String topic, Consumer<Waiting> taker) {
        long now = System.nanoTime();
        List<Waiting> overdue = byTopic.getOrDefault(topic, Set.of()).stream()
                .takeWhile(record -> now - record.sent() >= OVERDUE)
                .toList();
        overdue.forEach(record -> forget(topic, record));
        overdue.forEach(taker);
    }
}
