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
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The topics and partitions for which a producer has waited in vain. Only one record at a time tries each of them again,
 * and the others fail at once. They would otherwise use up the threads, the producer's buffer and the outbox's claims,
 * which healthy partitions need.
 *
 * <p>If too many records wait, a partition with an overdue record counts as unavailable before its first timeout. The
 * waiting records are not given up, because the producer could still write them after later records of their keys.
 * Thread-safe.
 */
final class UnavailablePartitions {
    /** Kafka's number for a partition that is not chosen yet. */
    private static final int WHOLE_TOPIC = -1;

    /** A function can name any number of topics. */
    private static final int MAX_ENTRIES = 10_000;

    /** Retries come in bursts. After a recovery, they should not all fail while the first one is on its way. */
    private static final long WAIT_FOR_PROBE = Duration.ofMillis(250).toNanos();

    /**
     * A probe can block its thread, so probes pause. First attempts pause longer, which leaves the probes to retries.
     */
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
    private final UnansweredRecords unanswered = new UnansweredRecords();
    private final Producer<String, byte[]> producer;
    private final boolean hashesKeys;

    UnavailablePartitions(Producer<String, byte[]> producer, boolean hashesKeys) {
        this.producer = producer;
        this.hashesKeys = hashesKeys;
    }

    /** Notes a record that the producer has accepted. */
    void sent(ProducerRecord<String, byte[]> record, CompletableFuture<?> verdict) {
        unanswered.add(record, verdict);
    }

    void add(String topic, @Nullable Integer partition, Exception failure) {
        if (outages.size() >= MAX_ENTRIES) {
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
        boolean isCrowded = unanswered.areTooMany();
        if (outages.isEmpty() && !isCrowded) {
            return Optional.empty();
        }
        TopicPartition topic = new TopicPartition(record.topic(), WHOLE_TOPIC);
        Optional<Exception> ofTopic = refusal(topic, isRepeat, verdict);
        if (ofTopic.isPresent()) {
            return ofTopic;
        }
        int count = producer.partitionsFor(record.topic()).size();
        outages.remove(topic);
        if (isCrowded) {
            unanswered.takeOverdue(record.topic(), overdue -> addOverdue(record.topic(), count, overdue));
        }
        Integer partition = partitionOf(record.partition(), record.key(), count);
        return partition == null
                ? Optional.empty()
                : refusal(new TopicPartition(record.topic(), partition), isRepeat, verdict);
    }

    /** Null if only the producer knows the partition. */
    private @Nullable Integer partitionOf(@Nullable Integer chosen, @Nullable String key, int count) {
        if (chosen == null && hashesKeys && key != null && count > 0) {
            return Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % count;
        }
        return chosen;
    }

    /** The overdue record is the partition's probe, so its acknowledgement ends the outage. */
    private void addOverdue(String topic, int count, UnansweredRecords.Waiting overdue) {
        Integer number = partitionOf(overdue.partition(), overdue.key(), count);
        if (number == null) {
            return;
        }
        TopicPartition partition = new TopicPartition(topic, number);
        outages.computeIfAbsent(partition, any -> {
            Exception failure = new KafkaException("Kafka has not answered earlier records for partition " + number
                    + " of the topic '" + topic + "'. Check the broker of that partition");
            return new Outage(failure, overdue.sent(), overdue.verdict(), overdue.sent());
        });
        var _ = overdue.verdict().thenRun(() -> outages.remove(partition));
    }

    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private Optional<Exception> refusal(TopicPartition partition, boolean isRepeat, CompletableFuture<?> verdict)
            throws InterruptedException {
        Outage outage = outages.computeIfPresent(partition, (same, known) -> known.probedIfDue(verdict, isRepeat));
        if (outage == null) {
            return Optional.empty();
        }
        if (outage.probe() == verdict) {
            var _ = verdict.thenRun(() -> outages.remove(partition));
            return Optional.empty();
        }
        try {
            outage.probe().get(outage.probed() + WAIT_FOR_PROBE - System.nanoTime(), TimeUnit.NANOSECONDS);
            return Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.ofNullable(outages.get(partition)).map(Outage::failure);
        }
    }
}
