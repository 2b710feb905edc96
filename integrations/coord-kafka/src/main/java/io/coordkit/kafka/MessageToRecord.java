package io.coordkit.kafka;

import io.coordkit.outbox.Message;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Converts a message of an outbox to a Kafka record. It chooses the record's topic, partition, key, value and headers.
 * A record without a value is a tombstone, Kafka's marker for a deleted key.
 *
 * <p><b>Order.</b> The key of the <i>message</i> decides in which order records are written. Consumers see that order
 * only within one partition. So records keep their order if they have the same message key, topic and record key.
 *
 * <p>Must be thread-safe.
 */
@FunctionalInterface
public interface MessageToRecord {

    /**
     * Returns the record, which should be the same in each attempt. Coordkit adds those {@linkplain Message#headers
     * headers of the message} that the record lacks. It replaces {@code traceparent} and all {@code coordkit-} headers
     * with its own.
     *
     * @throws Exception to have the message retried later. Until then, the later messages of its key wait
     */
    ProducerRecord<String, byte[]> apply(Message message) throws Exception;
}
