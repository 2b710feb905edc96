package io.coordkit.outbox.internal;

import java.util.Map;

/**
 * A framework's settings for Kafka. The framework passes them among the hidden clients.
 *
 * @param ofProducer by Kafka's own keys; empty if the application has none
 */
public record KafkaSettings(Map<String, Object> ofProducer) {
    /** The name of that client. */
    public static final String CLIENT = "coordkit.kafka";

    /** Leaves out the values, which include passwords. */
    @Override
    public String toString() {
        return "KafkaSettings" + ofProducer.keySet();
    }
}
