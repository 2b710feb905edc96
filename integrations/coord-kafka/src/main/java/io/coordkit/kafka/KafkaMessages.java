package io.coordkit.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.kafka.internal.TopicDestination;
import io.coordkit.outbox.AsyncDestination;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.header.Header;

/**
 * Delivers the messages of an outbox to Kafka, and finds their ids for a consumer's inbox.
 *
 * <p>A record has the key and the bytes of its message. The header {@code coordkit-message-id} has the id, and
 * {@code traceparent} the trace, if there is one. The outbox deletes a message only after the broker's acknowledgement.
 * A topic can get a message twice, also after later messages of its key.
 *
 * <p>The setting {@code coordkit.outbox.destinations.<name>} needs no code. Its value is
 * {@code kafka://host:9092,host2:9092/topic}, or {@code kafka:topic} for Spring Boot's Kafka settings. Either may end with
 * {@code ?config=} and a properties file for the producer. Thread-safe.
 */
public final class KafkaMessages {
    private KafkaMessages() {}

    /**
     * Returns a destination that sends to a topic. It never closes the producer, which the application may use for other
     * records too. Close the outbox before the producer.
     *
     * @param producer has a {@code StringSerializer} for keys, and a {@code ByteArraySerializer} for values
     * @param settings the map or the properties from which the producer was created. A producer does not show them
     * @throws io.coordkit.ConfigurationException if {@code acks} is not {@code all}, if {@code transactional.id} is set,
     *     or if the name of the topic is malformed
     */
    public static AsyncDestination destination(Producer<String, byte[]> producer, Map<?, ?> settings, String topic) {
        Objects.requireNonNull(producer, "producer");
        return new TopicDestination(topic, settings, () -> producer, () -> {});
    }

    /**
     * Returns the id of a record's message, for {@link io.coordkit.outbox.Inbox}. The offset cannot serve as an id,
     * because a duplicate has another one.
     *
     * @throws IllegalArgumentException if the record has no such id
     */
    public static String id(ConsumerRecord<?, ?> record) {
        Header header = record.headers().lastHeader(TopicDestination.ID_HEADER);
        if (header == null || header.value() == null) {
            throw new IllegalArgumentException("The record at offset " + record.offset() + " of " + record.topic() + "-"
                    + record.partition() + " has no header " + TopicDestination.ID_HEADER
                    + ", so its duplicates cannot be"
                    + " found. Send it through an outbox, or let its producer put a unique id into that header");
        }
        return new String(header.value(), UTF_8);
    }
}
