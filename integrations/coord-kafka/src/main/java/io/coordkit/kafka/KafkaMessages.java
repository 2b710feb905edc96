package io.coordkit.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.kafka.internal.KafkaRecords;
import io.coordkit.kafka.internal.TopicDestination;
import io.coordkit.outbox.AsyncDestination;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;

/**
 * The Kafka integration of the outbox, which publishes messages to Kafka, and reads the message ID from a Kafka record.
 * A consumer passes this ID to its inbox, which deduplicates the messages.
 *
 * <p>A record has the key, the bytes and the headers of its message, unless a {@link MessageToRecord} chooses others.
 * The header {@code coordkit-message-id} has the ID, and {@code traceparent} the trace, if there is one. The outbox
 * deletes a message only after the broker's acknowledgement. Delivery is at-least-once: a topic can get a message
 * twice, also after later messages of its key.
 *
 * <p>You can also configure a Kafka destination without this class, by the setting
 * {@code coordkit.outbox.destinations.<name>}. Its value is {@code kafka://host:9092,host2:9092/topic}, or
 * {@code kafka:topic} for Spring Boot's Kafka settings. Either may end with {@code ?config=} and a properties file for
 * the producer. Thread-safe.
 *
 * <p>Records for an offline partition or a missing topic could fill the producer's buffer. So after the first timeout,
 * or once 3,000 records wait in the producer, only one record at a time is sent to that partition or topic. The others
 * fail at once, and are retried later. Messages for healthy partitions can wait until that first timeout if a topic is
 * missing or the buffer is full, and for a few seconds if thousands of keys wait.
 *
 * <p>If you pass your own producer, a wrong serializer is rejected only if the settings that you pass name it, and the
 * producer is not wrapped. Otherwise it causes a warning.
 */
public final class KafkaMessages {
    private KafkaMessages() {}

    /**
     * Returns a destination that sends to a topic. It never closes the producer, which the application may use for other
     * records too. Close the outbox before the producer.
     *
     * @param producer has a {@code StringSerializer} for keys, and a {@code ByteArraySerializer} for values
     * @param settings the map or the properties from which the producer was created. Coordkit must check them, and
     *     cannot read them from the producer
     * @throws io.coordkit.ConfigurationException if {@code acks} is not {@code all}, if {@code transactional.id} is set,
     *     if a serializer takes any object, as those for JSON do, or if the name of the topic is malformed
     */
    public static AsyncDestination destination(Producer<String, byte[]> producer, Map<?, ?> settings, String topic) {
        return TopicDestination.onProducer(producer, settings, topic, KafkaRecords.toTopic(topic));
    }

    /** As {@link #destination(Producer, Map, String)}, with a function that makes each record. */
    public static AsyncDestination destination(
            Producer<String, byte[]> producer, Map<?, ?> settings, MessageToRecord records) {
        return TopicDestination.onProducer(producer, settings, null, records);
    }

    /**
     * Returns a destination with a producer of its own, and a function that makes each record. The producer opens at
     * the first message, is replaced if it breaks, and closes with the outbox.
     *
     * <p>Pass the returned object directly to the outbox, without a wrapper or a lambda around it. Otherwise the
     * producer is never closed. It would also derive its timeouts from the default lease, instead of the lease of your
     * outbox.
     *
     * @param settings those of Kafka's producer, with {@code bootstrap.servers}. They are copied. Settings for
     *     serializers are ignored
     * @throws io.coordkit.ConfigurationException if {@code acks} is not {@code all}, if {@code transactional.id} is set,
     *     or if a setting is malformed
     */
    public static AsyncDestination destination(Map<?, ?> settings, MessageToRecord records) {
        return TopicDestination.withOwnProducer(settings, records);
    }

    /**
     * Returns the ID of a record's message, for {@link io.coordkit.outbox.Inbox}. The offset cannot serve as an ID,
     * because a duplicate has another one.
     *
     * @throws IllegalArgumentException if the record has no such ID
     */
    public static String id(ConsumerRecord<?, ?> record) {
        return KafkaRecords.id(record)
                .orElseThrow(() -> new IllegalArgumentException(
                        "The record at offset " + record.offset() + " of " + record.topic() + "-"
                                + record.partition() + " has no header " + KafkaRecords.ID_HEADER
                                + ", so its duplicates cannot be found. If the topic has records that come from no outbox,"
                                + " call KafkaMessages.idOrPosition instead"));
    }

    /**
     * As {@link #id}, for a topic that also has records of other producers. Such a record gets an ID from its topic,
     * partition, offset and timestamp. An inbox then notices if it is read twice, but not if it was sent twice.
     */
    public static String idOrPosition(ConsumerRecord<?, ?> record) {
        // Offsets begin again in a topic that is created again. The name of a topic can be too long for an id.
        return KafkaRecords.id(record)
                .orElseGet(() -> UUID.nameUUIDFromBytes(record.topic().getBytes(UTF_8)) + "/" + record.partition() + "/"
                        + record.offset() + "/" + record.timestamp());
    }
}
