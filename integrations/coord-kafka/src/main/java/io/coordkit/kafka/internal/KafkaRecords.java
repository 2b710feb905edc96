package io.coordkit.kafka.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.kafka.MessageToRecord;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.outbox.internal.RemoteDestination;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/** The format of the records that Coordkit writes. */
public final class KafkaRecords {
    /** The same name as in HTTP. */
    public static final String ID_HEADER = "coordkit-message-id";

    private KafkaRecords() {}

    /** Returns the function that keeps the key and the bytes. */
    public static MessageToRecord toTopic(String topic) {
        if (!topic.matches("(?!\\.\\.?$)[\\w.-]{1,249}")) {
            throw new ConfigurationException("The name of a Kafka topic must be 1 to 249 ASCII letters, digits, dots,"
                    + " hyphens or underscores, was '" + LogText.brief(LogText.excerpt(topic)) + "'");
        }
        return message -> new ProducerRecord<>(topic, message.key().orElse(null), message.bytes());
    }

    /** Returns a copy of the function's record with all headers. The function may share its own between records. */
    static ProducerRecord<String, byte[]> of(Message message, MessageToRecord function) throws Exception {
        ProducerRecord<String, byte[]> chosen = Objects.requireNonNull(
                function.apply(message),
                "The function has returned null instead of a record. For a tombstone, return a record without a value");
        ProducerRecord<String, byte[]> record = new ProducerRecord<>(
                chosen.topic(), chosen.partition(), chosen.timestamp(), chosen.key(), chosen.value());
        Headers headers = record.headers();
        headers.add(ID_HEADER, message.id().getBytes(UTF_8));
        String trace = RemoteDestination.trace(message);
        if (!trace.isEmpty()) {
            headers.add("traceparent", trace.getBytes(UTF_8));
        }
        for (Header header : chosen.headers()) {
            if (!MessageHeaders.isReserved(header.key())) {
                headers.add(header);
            }
        }
        message.headers().forEach((name, value) -> {
            if (headers.lastHeader(name) == null) {
                headers.add(name, value.getBytes(UTF_8));
            }
        });
        return record;
    }

    /** Empty for a record of another producer. */
    public static Optional<String> id(ConsumerRecord<?, ?> record) {
        return Optional.ofNullable(record.headers().lastHeader(ID_HEADER))
                .map(Header::value)
                .map(id -> new String(id, UTF_8));
    }
}
