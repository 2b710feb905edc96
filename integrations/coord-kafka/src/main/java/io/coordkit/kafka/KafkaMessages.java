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
 *
 * <h2>Choosing the record</h2>
 *
 * <ul>
 *   <li>{@code destination} copies the producer's settings once, so a new password needs a restart.
 *   <li>Pass its result to Coordkit without a wrapper. Otherwise Coordkit can neither close the producer nor choose
 *       safe timeouts for it.
 *   <li>A mapping function runs at each attempt, inside your {@code StepHook}. If it throws, the outbox retries. Its
 *       headers win over the message's, but it cannot set Coordkit's two headers.
 *   <li>Kafka keeps the order only within a partition. So messages with one outbox key stay in order only with the same
 *       topic and record key, and only while you add no partitions and the partitioner uses the key.
 *   <li>Record keys are UTF-8 strings. Spring's {@code JsonDeserializer} needs the header {@code __TypeId__}, or
 *       {@code spring.json.value.default.type}.
 * </ul>
 *
 * <h2>Your own producer</h2>
 *
 * <p>Coordkit neither replaces nor closes your producer. Close Coordkit first. Then close the producer with a timeout,
 * or it blocks on unsent records while Kafka is down; Spring closes a producer bean without one. The producer needs
 * {@code StringSerializer} for keys and {@code ByteArraySerializer} for values, because the message is already encoded.
 * A {@code transactional.id}, or {@code acks} other than {@code all}, is rejected, because a record could be lost after
 * the outbox has deleted its message.
 *
 * <h2>Compacted topics</h2>
 *
 * <p>A compacted topic keeps the last record of each key, so a late duplicate can restore an old value. A producer must
 * therefore stop retrying before another process takes over its messages, after {@code coordkit.outbox.lease}.
 * Coordkit's producer has a {@code delivery.timeout.ms} of half the lease (5 s to 2 minutes), and a
 * {@code request.timeout.ms} of two thirds of that (at most 30 s). Set both yourself on your own producer.
 *
 * <p>An old record can still arrive last after a long GC pause or network delay. Put a version number into each value,
 * so that consumers recognise an old one. To repair the topic itself, resend the current value.
 *
 * <h2>Moving an existing topic to the outbox</h2>
 *
 * <ol>
 *   <li>Deploy the consumer with {@code idOrPosition}, in the same consumer group. Do not reset its offsets: the inbox
 *       does not know the records that were consumed earlier. Nor can it detect an event that an old sender wrote
 *       twice.
 *   <li>Change each sender to {@code outbox.send}, with the same key, bytes and headers. Records of old and new senders
 *       are not ordered relative to each other.
 *   <li>When no old record is left, use {@code id}. A compacted topic may keep old records for ever.
 * </ol>
 *
 * <h2>Throughput</h2>
 *
 * <ul>
 *   <li>Leave {@code coordkit.outbox.concurrency} unset, because it limits the unacknowledged records.
 *   <li>The next record of a key is sent when the previous one is acknowledged. With a {@code linger.ms} of 5, one key
 *       gets fewer than 200 messages a second.
 *   <li>Keep {@code batch.size} below the topic's {@code max.message.bytes}. Otherwise {@code kafka-clients} 3.9
 *       retries an oversized batch until {@code delivery.timeout.ms}, and all its keys wait.
 *   <li>Create each topic before you send to it. An attempt for a missing topic blocks one of the destination's three
 *       threads for {@code max.block.ms}.
 *   <li>With a custom partitioner, messages for healthy partitions wait too, once thousands of keys wait for an offline
 *       one or {@code buffer.memory} is full.
 * </ul>
 *
 * <h2>Failed deliveries</h2>
 *
 * <ul>
 *   <li>If the topic does not exist, or the account lacks an ACL, create the topic, or grant {@code WRITE} on it.
 *   <li>Correct a wrong password or producer setting in the URI's {@code config} file. If the setting is elsewhere,
 *       restart.
 *   <li>A compacted topic rejects a message without a key. Skip that message; until then, others in its batch fail too.
 *   <li>If a record is too large, raise {@code max.request.size} and the topic's {@code max.message.bytes}, or skip the
 *       message.
 *   <li>If the producer's thread has died, look for an {@code OutOfMemoryError}. Coordkit replaces its own producer,
 *       but yours needs a restart.
 * </ul>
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
        // Offsets begin again in a topic that is created again. The name of a topic can be too long for an ID.
        return KafkaRecords.id(record)
                .orElseGet(() -> UUID.nameUUIDFromBytes(record.topic().getBytes(UTF_8)) + "/" + record.partition() + "/"
                        + record.offset() + "/" + record.timestamp());
    }
}
