package io.coordkit.kafka;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Counts the real producers that have its settings, and their records. */
public final class ObservedProducers {
    final List<Map<String, ?>> producers = new CopyOnWriteArrayList<>();
    final AtomicInteger records = new AtomicInteger();
    final AtomicBoolean killsThread = new AtomicBoolean();

    /** Runs inside the real producer. */
    public static final class Interceptor implements ProducerInterceptor<String, byte[]> {
        private ObservedProducers observed = new ObservedProducers();

        @Override
        public void configure(Map<String, ?> settings) {
            observed = (ObservedProducers) Objects.requireNonNull(settings.get("observed"));
            observed.producers.add(settings);
        }

        @Override
        public ProducerRecord<String, byte[]> onSend(ProducerRecord<String, byte[]> record) {
            observed.records.incrementAndGet();
            return record;
        }

        @Override
        public void onAcknowledgement(RecordMetadata position, Exception failure) {
            if (failure == null && observed.killsThread.getAndSet(false)) {
                throw new OutOfMemoryError("planted by the test");
            }
        }

        @Override
        public void close() {}
    }

    /** Returns the settings of such a producer, with a further one. */
    Map<String, Object> settings(String key, int value) {
        return Map.of(
                "bootstrap.servers",
                OnBroker.broker.address(),
                "interceptor.classes",
                Interceptor.class.getName(),
                "observed",
                this,
                key,
                value);
    }
}
