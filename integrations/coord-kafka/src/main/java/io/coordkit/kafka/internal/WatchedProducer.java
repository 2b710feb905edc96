package io.coordkit.kafka.internal;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One producer. Gives each record a verdict in a limited time, and notices if the producer is broken. Thread-safe. */
final class WatchedProducer {
    private static final Logger log = LoggerFactory.getLogger(WatchedProducer.class);

    final ProducerSettings settings;

    private final Producer<String, byte[]> producer;
    private final UnavailablePartitions unavailable;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final AtomicBoolean hasNewFailure = new AtomicBoolean();
    private volatile boolean isAnswering;
    private volatile boolean isDead;
    private volatile @Nullable String defect;

    WatchedProducer(Producer<String, byte[]> producer, ProducerSettings settings) {
        this.producer = producer;
        this.settings = settings;
        this.unavailable = new UnavailablePartitions(producer, settings.hashesKeys());
    }

    /** The result succeeds after the broker's acknowledgement. */
    CompletionStage<Boolean> send(ProducerRecord<String, byte[]> record, boolean isRepeat) throws InterruptedException {
        CompletableFuture<Boolean> verdict = new CompletableFuture<>();
        try {
            unavailable
                    .refusal(record, isRepeat, verdict)
                    .ifPresentOrElse(verdict::completeExceptionally, () -> begin(record, verdict));
        } catch (KafkaException | IllegalStateException e) {
            // Failures of a single record have classes of their own.
            if (e.getClass() == KafkaException.class || e instanceof IllegalStateException) {
                defect = "it takes no more records";
                isDead = e instanceof IllegalStateException;
            }
            verdict.completeExceptionally(failed(record.topic(), null, e));
        } finally {
            var _ = SharedTimer.failAfter(settings.answerLimit(), verdict);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        var _ = verdict.whenComplete((done, failure) -> {
            if (failure == null) {
                result.complete(true);
            } else {
                result.completeExceptionally(
                        failure instanceof java.util.concurrent.TimeoutException ? unanswered() : failure);
            }
        });
        return result;
    }

    private void begin(ProducerRecord<String, byte[]> record, CompletableFuture<Boolean> verdict) {
        String topic = record.topic();
        int size = record.value() == null ? -1 : record.value().length;
        var _ = producer.send(record, (position, failure) -> {
            isDead = false;
            if (failure == null) {
                acknowledged(size, position);
                verdict.complete(true);
            } else {
                verdict.completeExceptionally(failed(topic, position == null ? null : position.partition(), failure));
            }
        });
        unavailable.sent(record, verdict);
    }

    /** The settings do not show a serializer that was passed to the producer's constructor. */
    private void acknowledged(int size, @Nullable RecordMetadata position) {
        isAnswering = true;
        if (position != null && position.serializedValueSize() != size && !hasWarned.getAndSet(true)) {
            log.warn(
                    "The producer has changed a message of {} bytes, and written {} bytes to the topic '{}'."
                            + " If that is not intended, give it a ByteArraySerializer",
                    size,
                    position.serializedValueSize(),
                    position.topic());
        }
    }

    private Exception unanswered() {
        defect = "it has not answered for " + LogText.duration(settings.answerLimit());
        isDead = true;
        noteFailure();
        return new KafkaException("The producer has not answered within delivery.timeout.ms, so its thread has probably"
                + " died. Coordkit replaces its own producer. If you have passed this one, restart the process");
    }

    private Exception failed(String topic, @Nullable Integer partition, Exception failure) {
        Exception explained = explained(topic, failure);
        if (failure instanceof AuthenticationException) {
            defect = "its login has failed";
        } else if (isTopicMissing(failure)
                || (failure instanceof TimeoutException && !(failure instanceof BufferExhaustedException))) {
            unavailable.add(topic, partition, explained);
        }
        noteFailure();
        return explained;
    }

    private void noteFailure() {
        isAnswering = false;
        hasNewFailure.set(true);
    }

    private static boolean isTopicMissing(Exception failure) {
        return failure instanceof UnknownTopicOrPartitionException
                || failure.getCause() instanceof UnknownTopicOrPartitionException;
    }

    /** Kafka's own message for a missing topic reads like that for a broker that is down. */
    private static Exception explained(String topic, Exception failure) {
        String text;
        if (isTopicMissing(failure)) {
            text = "The topic '%s' does not exist. Create it";
        } else if (failure instanceof AuthorizationException) {
            text = "The account may not write to the topic '%s'. Grant it WRITE";
        } else if (failure instanceof RecordTooLargeException) {
            text = "The record is too large for '%s'. Skip it, or raise max.message.bytes, max.request.size or"
                    + " buffer.memory";
        } else if (failure instanceof TimeoutException) {
            text = "Kafka has not answered in time. Check the brokers, security.protocol, and the topic '%s'";
        } else {
            return failure;
        }
        return new KafkaException(text.formatted(topic), failure);
    }

    /** Whether a record has failed since the last call. */
    boolean takeFailure() {
        return hasNewFailure.getAndSet(false);
    }

    /**
     * Returns why the producer is broken. A timeout alone is no reason, because the broker can reject late duplicates
     * only while the producer stays the same. But a login that fails on a later connection shows only as a timeout.
     */
    Optional<String> defect() {
        boolean wasRefused = producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().matches("failed-(re)?authentication-total"))
                .anyMatch(metric -> metric.metricValue() instanceof Number count && count.longValue() > 0);
        return Optional.ofNullable(wasRefused ? "its login has failed" : defect);
    }

    /** Whether the producer was closed or has left a record without a verdict, and has given no verdict since. */
    boolean isDead() {
        return isDead;
    }

    /** Whether the last verdict was an acknowledgement. */
    boolean isAnswering() {
        return isAnswering;
    }

    /** Fails the open records. If a broker is silent, this can take {@code request.timeout.ms}. */
    void close() {
        producer.close(Duration.ZERO);
    }
}
