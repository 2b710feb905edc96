package io.coordkit.kafka.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The topics and partitions for which a producer has waited in vain. Only one record at a time tries each of them again,
 * and the others fail at once. They would otherwise use up the threads, the producer's buffer and the outbox's claims,
 * which healthy partitions need. Thread-safe.
 */
final class UnavailablePartitions {
    /** Kafka's number for a partition that is not chosen yet. */
    private static final int WHOLE_TOPIC = -1;

    /** A function can name any number of topics. */
    private static final int MOST = 10_000;

    /** Repeats come in bursts. After a recovery, they should not all fail while the first one is on its way. */
    private static final long WAIT_FOR_PROBE = Duration.ofMillis(250).toNanos();

    /** A probe can block its thread, so probes pause. First attempts pause longer, which leaves the probes to repeats. */
    private static final long PAUSE_OF_REPEATS = Duration.ofSeconds(1).toNanos();

    private static final long PAUSE_OF_FIRST = Duration.ofSeconds(5).toNanos();

    /** The probe is the verdict of the last record that was let through. Times are by {@link System#nanoTime}. */
    private record Outage(Exception failure, long failed, CompletableFuture<?> probe, long probed) {
        Outage probedIfDue(CompletableFuture<?> verdict, boolean isRepeat) {
            long now = System.nanoTime();
            return probe.isDone() && now - failed >= (isRepeat ? PAUSE_OF_REPEATS : PAUSE_OF_FIRST)
                    ? new Outage(failure, failed, verdict, now)
                    : this;
        }
    }

    private final Map<TopicPartition, Outage> outages = new ConcurrentHashMap<>();
    private final Producer<String, byte[]> producer;
    private final boolean hashesKeys;

    UnavailablePartitions(Producer<String, byte[]> producer, boolean hashesKeys) {
        this.producer = producer;
        this.hashesKeys = hashesKeys;
    }

    void add(String topic, @Nullable Integer partition, Exception failure) {
        if (outages.size() >= MOST) {
            outages.clear();
        }
        long now = System.nanoTime();
        outages.merge(
                new TopicPartition(topic, partition == null ? WHOLE_TOPIC : partition),
                new Outage(failure, now, CompletableFuture.failedFuture(failure), now),
                (known, added) -> new Outage(failure, now, known.probe(), known.probed()));
    }

    /**
     * Returns the failure of a record that must not be sent. Like a send, it can wait for the topic's metadata, and throw.
     *
     * @param verdict the caller must complete it in any case
     */
    Optional<Exception> refusal(ProducerRecord<String, byte[]> record, boolean isRepeat, CompletableFuture<?> verdict)
            throws InterruptedException {
        if (outages.isEmpty()) {
            return Optional.empty();
        }
        TopicPartition topic = new TopicPartition(record.topic(), WHOLE_TOPIC);
        Optional<Exception> ofTopic = refusal(topic, isRepeat, verdict);
        if (ofTopic.isPresent()) {
            return ofTopic;
        }
        int count = producer.partitionsFor(record.topic()).size();
        outages.remove(topic);
        Integer partition = record.partition();
        if (partition == null && hashesKeys && record.key() != null && count > 0) {
            partition = Utils.toPositive(Utils.murmur2(record.key().getBytes(UTF_8))) % count;
        }
        return partition == null
                ? Optional.empty()
                : refusal(new TopicPartition(record.topic(), partition), isRepeat, verdict);
    }

    private Optional<Exception> refusal(TopicPartition place, boolean isRepeat, CompletableFuture<?> verdict)
            throws InterruptedException {
        Outage outage = outages.computeIfPresent(place, (same, known) -> known.probedIfDue(verdict, isRepeat));
        if (outage == null) {
            return Optional.empty();
        }
        if (outage.probe() == verdict) {
            var unused = verdict.thenRun(() -> outages.remove(place));
            return Optional.empty();
        }
        try {
            outage.probe().get(outage.probed() + WAIT_FOR_PROBE - System.nanoTime(), TimeUnit.NANOSECONDS);
            return Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.ofNullable(outages.get(place)).map(Outage::failure);
        }
    }
}
