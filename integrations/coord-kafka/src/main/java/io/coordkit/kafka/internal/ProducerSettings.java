package io.coordkit.kafka.internal;

import static org.apache.kafka.clients.producer.ProducerConfig.ACKS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.BOOTSTRAP_SERVERS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.CLIENT_ID_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.LINGER_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.MAX_BLOCK_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.MAX_REQUEST_SIZE_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.PARTITIONER_CLASS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.TRANSACTIONAL_ID_CONFIG;
import static org.apache.kafka.clients.producer.ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.outbox.Message;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checked settings of a producer. With them, Kafka does not lose or change an acknowledged record. Immutable. */
final class ProducerSettings {
    private static final long MIN_DELIVERY_MILLIS = 5_000;
    private static final Map<String, Class<?>> SERIALIZERS = Map.of(
            KEY_SERIALIZER_CLASS_CONFIG, StringSerializer.class,
            VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);

    private static final Logger log = LoggerFactory.getLogger(ProducerSettings.class);

    private final Map<String, Object> values;
    private final String subject;
    private final Duration answerLimit;

    /** @param topic only for messages; null if a function chooses it */
    private ProducerSettings(Map<?, ?> given, @Nullable String topic, @Nullable Duration leaseIfOwn) {
        values = copy(given);
        subject = "The settings of the " + (topic == null ? "Kafka producer" : "producer for the topic '" + topic + "'")
                + " have ";
        requireDurable();
        try {
            if (leaseIfOwn != null) {
                addDefaults(leaseIfOwn);
                var _ = new ProducerConfig(values);
            }
            // The producer's thread can wait for a connection, and then expires its records late.
            answerLimit = deliveryTimeout()
                    .plusMillis(millis(REQUEST_TIMEOUT_MS_CONFIG))
                    .plusSeconds(1);
        } catch (ConfigException e) {
            throw new ConfigurationException(subject + "a wrong value: " + e.getMessage(), e);
        }
    }

    /** For a producer that the application has opened. */
    static ProducerSettings ofApplication(Producer<?, ?> producer, Map<?, ?> given, @Nullable String topic) {
        ProducerSettings settings = new ProducerSettings(given, topic, null);
        SERIALIZERS.forEach((key, right) -> settings.requireUnchangedBytes(producer, key, right));
        return settings;
    }

    /** For a producer that Coordkit opens. */
    static ProducerSettings withDefaults(Map<?, ?> given, @Nullable String topic, Duration lease) {
        return new ProducerSettings(given, topic, lease);
    }

    /** Copies the settings of another producer. Its ID gets an ending, because equal IDs would clash in JMX. */
    static Map<String, Object> copyForOutbox(Map<?, ?> settings, String ending) {
        Map<String, Object> copy = copy(settings);
        copy.computeIfPresent(CLIENT_ID_CONFIG, (key, id) -> id + "-outbox" + ending);
        return copy;
    }

    private static Map<String, Object> copy(Map<?, ?> settings) {
        Map<String, Object> copy = new HashMap<>();
        settings.forEach((key, value) -> copy.put(String.valueOf(key), value));
        return copy;
    }

    private void requireDurable() {
        if (values.get(BOOTSTRAP_SERVERS_CONFIG) == null) {
            throw new ConfigurationException(subject + "no bootstrap.servers. Pass all settings of the producer");
        }
        String acks = text(ACKS_CONFIG); // by default 1 before Kafka 3.0
        if (!acks.equalsIgnoreCase("all") && !acks.equals("-1")) {
            throw new ConfigurationException(subject + "acks=" + LogText.brief(LogText.excerpt(acks))
                    + ", so Kafka could lose a message after the outbox has deleted it. Set acks=all");
        }
        if (values.get(TRANSACTIONAL_ID_CONFIG) != null) {
            throw new ConfigurationException(
                    subject + "a transactional.id, so a record could be aborted after the outbox"
                            + " has deleted its message. Use a producer without transactions");
        }
    }

    /** An application that wants a second encoding leaves its serializer out of the settings. */
    private void requireUnchangedBytes(Producer<?, ?> producer, String key, Class<?> right) {
        Optional<Class<?>> named = serializer(key).filter(ProducerSerializers::encodesAgain);
        if (named.isEmpty()) {
            return;
        }
        String fault = subject + key + "=" + named.get().getName() + ", which would encode each message a second time";
        Optional<Class<?>> inUse = ProducerSerializers.inUse(producer, key);
        if (inUse.isEmpty()) {
            log.warn("{}. Make sure that the producer uses a {} instead", fault, right.getSimpleName());
        } else if (ProducerSerializers.encodesAgain(inUse.get())) {
            throw new ConfigurationException(fault + ". Set it to " + right.getSimpleName()
                    + ", or pass only the settings to KafkaMessages.destination, with a function");
        }
    }

    private Optional<Class<?>> serializer(String key) {
        try {
            return Optional.ofNullable((Class<?>) ConfigDef.parseType(key, values.get(key), ConfigDef.Type.CLASS));
        } catch (ConfigException absent) { // so the producer does not use it
            return Optional.empty();
        }
    }

    private void addDefaults(Duration lease) {
        values.putAll(SERIALIZERS);
        // With Kafka's defaults, a missing topic shows only after a minute, and the largest message does not fit.
        values.putIfAbsent(MAX_BLOCK_MS_CONFIG, 5_000);
        values.putIfAbsent(MAX_REQUEST_SIZE_CONFIG, 2 * Message.MAX_BYTES);
        // The producer must give a record up before another process can claim its message, and send later ones.
        long delivery = millis(DELIVERY_TIMEOUT_MS_CONFIG);
        if (!values.containsKey(DELIVERY_TIMEOUT_MS_CONFIG)) {
            delivery = Math.min(delivery, Math.max(MIN_DELIVERY_MILLIS, lease.toMillis() / 2));
        }
        long linger = millis(LINGER_MS_CONFIG);
        long request = Math.min(millis(REQUEST_TIMEOUT_MS_CONFIG), Math.max(1_000, (delivery - linger) * 2 / 3));
        values.putIfAbsent(REQUEST_TIMEOUT_MS_CONFIG, Long.toString(request));
        long least = Math.min(Integer.MAX_VALUE, linger + millis(REQUEST_TIMEOUT_MS_CONFIG)); // as Kafka demands
        values.putIfAbsent(DELIVERY_TIMEOUT_MS_CONFIG, Long.toString(Math.max(delivery, least)));
    }

    private String text(String key) {
        Object value = values.get(key);
        return String.valueOf(
                        value == null
                                ? ProducerConfig.configDef().defaultValues().get(key)
                                : value)
                .strip();
    }

    private long millis(String key) {
        return Math.min(Integer.MAX_VALUE, (Long) ConfigDef.parseType(key, text(key), ConfigDef.Type.LONG));
    }

    private Duration deliveryTimeout() {
        return Duration.ofMillis(Math.max(
                millis(DELIVERY_TIMEOUT_MS_CONFIG), millis(LINGER_MS_CONFIG) + millis(REQUEST_TIMEOUT_MS_CONFIG)));
    }

    void warnIfRecordsOutlast(Duration lease) {
        if (deliveryTimeout().compareTo(lease) >= 0) {
            log.warn(
                    "{}a delivery.timeout.ms of {}, but coordkit.outbox.lease is {} ms. After a network failure, a"
                            + " duplicate can follow later records of its key, and a compacted topic then keeps the old value."
                            + " Make the lease twice as long as that timeout",
                    subject,
                    deliveryTimeout().toMillis(),
                    lease.toMillis());
        }
    }

    Map<String, Object> values() {
        return Collections.unmodifiableMap(values);
    }

    /** A producer that has neither acknowledged nor failed a record after this time is broken. */
    Duration answerLimit() {
        return answerLimit;
    }

    /** Whether Kafka's own hash of the key chooses the partition. */
    boolean hashesKeys() {
        return values.get(PARTITIONER_CLASS_CONFIG) == null && !Boolean.parseBoolean(text("partitioner.ignore.keys"));
    }
}
