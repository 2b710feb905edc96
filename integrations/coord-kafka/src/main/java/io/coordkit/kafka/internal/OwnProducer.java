package io.coordkit.kafka.internal;

import io.coordkit.ConfigurationException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * A producer that Coordkit opens from settings. It opens at the first message, because its constructor fails while the
 * names of the brokers do not resolve. The application must start without Kafka. Thread-safe.
 */
final class OwnProducer {
    private final Map<String, Object> settings;
    private final Lock lock = new ReentrantLock();
    private @Nullable Producer<String, byte[]> producer;
    private boolean isClosed;

    OwnProducer(Map<String, Object> settings) {
        this.settings = settings;
    }

    Producer<String, byte[]> get() {
        lock.lock();
        try {
            if (isClosed) {
                throw new IllegalStateException("The outbox is closed");
            }
            if (producer == null) {
                producer = new KafkaProducer<>(settings);
            }
            return producer;
        } catch (KafkaException e) {
            throw withoutPassword(e);
        } finally {
            lock.unlock();
        }
    }

    /** Kafka quotes the word at which it cannot parse a login, and that is often a part of the password. */
    private static RuntimeException withoutPassword(KafkaException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).endsWith("' in JAAS config")) {
                return new ConfigurationException("sasl.jaas.config is malformed. Put its values into double quotes");
            }
        }
        return failure;
    }

    /** The outbox has already waited for acknowledgements. Records without one are still in its table. */
    void close() {
        lock.lock();
        try {
            isClosed = true;
            if (producer != null) {
                producer.close(Duration.ZERO);
            }
        } finally {
            lock.unlock();
        }
    }
}
