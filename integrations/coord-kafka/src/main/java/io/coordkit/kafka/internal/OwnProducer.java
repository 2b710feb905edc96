package io.coordkit.kafka.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.OutboxSetting;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Throttle;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A producer that Coordkit opens from settings. It opens at the first message, because its constructor fails while the
 * names of the brokers do not resolve. The application must start without Kafka.
 *
 * <p>After a failed record, the producer is replaced if it is broken, or if its settings have changed. Thread-safe.
 */
final class OwnProducer implements ProducerSource {
    private static final long BETWEEN_CHECKS = Duration.ofSeconds(1).toNanos();
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);
    private static final Logger log = LoggerFactory.getLogger(OwnProducer.class);

    private final Supplier<Map<String, Object>> source;
    private final @Nullable String topic;
    private final Threads threads = Threads.ofOpener();
    private final Throttle replacements = Throttle.forWarnings();
    private final Throttle wrongSettings = Throttle.forWarnings();
    private final AtomicReference<@Nullable WatchedProducer> current = new AtomicReference<>();
    private final AtomicInteger outboxes = new AtomicInteger();
    private volatile boolean isClosed;

    /** Guards the fields below. A close does not take it, because a login can hold it for long. */
    private final Lock lock = new ReentrantLock();

    private Duration lease = OutboxSetting.LEASE.get(Settings.NONE);
    private Map<String, Object> given;
    private ProducerSettings settings;
    private long lastCheck = System.nanoTime();

    /** @param source is asked again after failures */
    OwnProducer(Supplier<Map<String, Object>> source, @Nullable String topic) {
        this.source = source;
        this.topic = topic;
        this.given = source.get();
        this.settings = ProducerSettings.withDefaults(given, topic, lease);
    }

    @Override
    public Runnable attach(Duration ofOutbox) {
        lock.lock();
        try {
            if (outboxes.getAndIncrement() == 0 && !lease.equals(ofOutbox)) {
                lease = ofOutbox;
                settings = ProducerSettings.withDefaults(given, topic, lease);
            }
            isClosed = false;
            settings.warnIfRecordsOutlast(ofOutbox);
        } finally {
            lock.unlock();
        }
        return () -> {
            if (outboxes.decrementAndGet() == 0) {
                close();
            }
        };
    }

    @Override
    public WatchedProducer get() {
        lock.lock();
        try {
            requireOpen();
            if (System.nanoTime() - lastCheck >= BETWEEN_CHECKS) {
                lastCheck = System.nanoTime();
                check();
            }
            WatchedProducer producer = current.get();
            if (producer == null) {
                producer = new WatchedProducer(new KafkaProducer<>(settings.values()), settings);
                current.set(producer);
                requireOpen();
            }
            return producer;
        } catch (KafkaException e) {
            throw withoutPassword(e);
        } finally {
            lock.unlock();
        }
    }

    private void requireOpen() {
        if (isClosed) {
            discard();
            throw new IllegalStateException("The outbox is closed");
        }
    }

    private void check() {
        WatchedProducer producer = current.get();
        if (producer == null) {
            readSettings();
        } else if (producer.takeFailure()) {
            Optional<String> reason = readSettings() ? Optional.of("its settings have changed") : producer.defect();
            if (reason.isPresent()) {
                if (replacements.tryPass()) {
                    log.warn("A Kafka producer is replaced, because {}. Its messages will be repeated", reason.get());
                }
                discard();
            }
        }
    }

    /** Returns whether the settings have changed. */
    private boolean readSettings() {
        try {
            Map<String, Object> now = source.get();
            if (!now.equals(given)) {
                settings = ProducerSettings.withDefaults(now, topic, lease);
                given = now;
                return true;
            }
        } catch (ConfigurationException e) {
            if (wrongSettings.tryPass()) {
                log.warn("A Kafka producer keeps its earlier settings. {}", e.getMessage());
            }
        }
        return false;
    }

    /** Kafka quotes the word at which it cannot parse a login, and that is often a part of the password. */
    private static RuntimeException withoutPassword(KafkaException failure) {
        if (Causes.chain(failure)
                .anyMatch(cause -> String.valueOf(cause.getMessage()).endsWith("' in JAAS config"))) {
            return new ConfigurationException("sasl.jaas.config is malformed. Put its values into double quotes");
        }
        return failure;
    }

    /** The outbox has already waited for acknowledgements. Records without one are still in its table. */
    @Override
    public void close() {
        isClosed = true;
        discard();
    }

    /** Closes the producer on another thread, because a silent broker can delay that. */
    private void discard() {
        WatchedProducer producer = current.getAndSet(null);
        if (producer == null) {
            return;
        }
        Duration wait = producer.isAnswering() ? CLOSE_WAIT : Duration.ofMillis(100);
        try {
            Uninterruptibly.get(
                    CompletableFuture.runAsync(producer::close, task -> threads.start("coordkit-kafka-close", task)),
                    wait);
        } catch (ExecutionException | TimeoutException e) {
            log.debug("A Kafka producer has not closed within {}", LogText.duration(wait), e);
        }
    }
}
