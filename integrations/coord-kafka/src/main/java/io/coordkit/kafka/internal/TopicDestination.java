package io.coordkit.kafka.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.producer.ProducerConfig.ACKS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.BOOTSTRAP_SERVERS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.TRANSACTIONAL_ID_CONFIG;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.LogText;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.RemoteDestination;
import io.coordkit.outbox.spi.DestinationProvider;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Sends each message as a record to one topic, and passes on the producer's verdict. Thread-safe. */
public final class TopicDestination implements AsyncDestination, DestinationProvider.Remote {
    /** The same name as in HTTP. */
    public static final String ID_HEADER = "coordkit-message-id";

    private static final long REUSE = Duration.ofSeconds(1).toNanos();

    /** The producer has waited for the topic in vain, until that {@link System#nanoTime}. */
    private record Blockage(Exception failure, long end) {}

    private final String topic;
    private final Supplier<Producer<String, byte[]>> producer;
    private final Runnable onClose;
    private volatile @Nullable Blockage blockage;

    /** Refuses settings with which an acknowledged record could still be lost. */
    public TopicDestination(
            String topic, Map<?, ?> settings, Supplier<Producer<String, byte[]>> producer, Runnable onClose) {
        if (!topic.matches("(?!\\.\\.?$)[\\w.-]{1,249}")) {
            throw new ConfigurationException("The name of a Kafka topic must be 1 to 249 ASCII letters, digits, dots,"
                    + " hyphens or underscores, was '" + LogText.brief(topic) + "'");
        }
        this.topic = topic;
        this.producer = producer;
        this.onClose = onClose;
        requireDurable(settings);
    }

    private void requireDurable(Map<?, ?> settings) {
        String subject = "The settings of the producer for the topic '" + topic + "' have ";
        if (settings.get(BOOTSTRAP_SERVERS_CONFIG) == null) {
            throw new ConfigurationException(
                    subject + "no bootstrap.servers. Pass all settings from which the producer was created");
        }
        Object byDefault = ProducerConfig.configDef().defaultValues().get(ACKS_CONFIG); // 1 before Kafka 3.0
        String acks = Objects.toString(settings.get(ACKS_CONFIG), String.valueOf(byDefault))
                .strip();
        if (!acks.equalsIgnoreCase("all") && !acks.equals("-1")) {
            throw new ConfigurationException(subject + "acks=" + LogText.brief(acks)
                    + ", so Kafka could lose a message after the outbox has deleted it. Set acks=all");
        }
        if (settings.get(TRANSACTIONAL_ID_CONFIG) != null) {
            throw new ConfigurationException(
                    subject + "a transactional.id, so a record could be aborted after the outbox"
                            + " has deleted its message. Use a producer without transactions");
        }
    }

    @Override
    public CompletionStage<?> send(Message message) {
        Blockage last = blockage;
        if (last != null && System.nanoTime() - last.end() < REUSE) {
            // Otherwise each message would block a thread for max.block.ms, and only a few would show the cause.
            return CompletableFuture.failedStage(last.failure());
        }
        ProducerRecord<String, byte[]> record =
                new ProducerRecord<>(topic, message.key().orElse(null), message.bytes());
        record.headers().add(ID_HEADER, message.id().getBytes(UTF_8));
        String trace = RemoteDestination.trace(message);
        if (!trace.isEmpty()) {
            record.headers().add("traceparent", trace.getBytes(UTF_8));
        }
        CompletableFuture<Boolean> verdict = new CompletableFuture<>();
        var unused = producer.get().send(record, (position, failure) -> {
            if (failure == null) {
                verdict.complete(true);
                return;
            }
            Exception explained = explained(failure);
            if (isTopicMissing(failure)) {
                blockage = new Blockage(explained, System.nanoTime());
            }
            verdict.completeExceptionally(explained);
        });
        return verdict;
    }

    private static boolean isTopicMissing(Exception failure) {
        return failure instanceof UnknownTopicOrPartitionException
                || failure.getCause() instanceof UnknownTopicOrPartitionException;
    }

    /** Kafka's own message for a missing topic reads like that for a broker that is down. */
    private Exception explained(Exception failure) {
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

    @Override
    public void close() {
        onClose.run();
    }
}
