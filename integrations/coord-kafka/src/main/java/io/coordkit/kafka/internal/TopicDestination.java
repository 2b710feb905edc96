package io.coordkit.kafka.internal;

import io.coordkit.internal.health.HealthSource;
import io.coordkit.kafka.MessageToRecord;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.AttachedStages;
import io.coordkit.outbox.spi.DestinationProvider;
import io.coordkit.txn.outbox.internal.ManagedDestination;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Sends each message as a record, and passes on the producer's verdict. Thread-safe. */
public class TopicDestination implements AsyncDestination, ManagedDestination, HealthSource, AutoCloseable {
    private final ProducerSource producer;
    private final MessageToRecord records;

    private TopicDestination(MessageToRecord records, ProducerSource producer) {
        this.producer = producer;
        this.records = Objects.requireNonNull(records, "records");
    }

    /** Only this kind counts as remote. It runs no function of the application, so the outbox leaves out the hook. */
    static final class FromUri extends TopicDestination implements DestinationProvider.Remote {
        FromUri(Supplier<Map<String, Object>> settings, String topic) {
            super(KafkaRecords.toTopic(topic), new OwnProducer(settings, topic));
        }
    }

    /** Uses the application's producer. The topic is only for error messages. */
    public static TopicDestination onProducer(
            Producer<String, byte[]> producer, Map<?, ?> settings, @Nullable String topic, MessageToRecord records) {
        Objects.requireNonNull(producer, "producer");
        WatchedProducer watched =
                new WatchedProducer(producer, ProducerSettings.ofApplication(producer, settings, topic));
        return new TopicDestination(records, new ProducerSource.Given(watched));
    }

    /** Opens a producer at the first message. */
    public static TopicDestination withOwnProducer(Map<?, ?> settings, MessageToRecord records) {
        Map<String, Object> copy = ProducerSettings.copyForOutbox(settings, "");
        return new TopicDestination(records, new OwnProducer(() -> copy, null));
    }

    @Override
    public CompletionStage<?> send(Message message) throws Exception {
        ProducerRecord<String, byte[]> record = KafkaRecords.of(message, records);
        return AttachedStages.attach(producer.get().send(record, message.attempt() > 1));
    }

    @Override
    public Runnable attach(Duration lease) {
        return producer.attach(lease);
    }

    /** Coordkit replaces its own producer, so only the application's can stay broken. */
    @Override
    public List<String> problems() {
        return producer instanceof ProducerSource.Given given
                        && given.producer().isDead()
                ? List.of("the application's Kafka producer is closed, or its thread has died. Restart the process")
                : List.of();
    }

    @Override
    public void close() {
        producer.close();
    }
}
