package io.coordkit.kafka.internal;

import io.coordkit.txn.outbox.internal.ManagedDestination;
import java.time.Duration;

/** Gives a destination its producer, which is either the application's or an {@link OwnProducer}. */
interface ProducerSource extends ManagedDestination {

    /** Returns the producer for the next record. */
    WatchedProducer get();

    /** Closes what Coordkit has opened. Idempotent. */
    void close();

    /** The application's producer, which Coordkit can neither replace nor close. */
    record Given(WatchedProducer producer) implements ProducerSource {
        @Override
        public WatchedProducer get() {
            return producer;
        }

        @Override
        public Runnable attach(Duration lease) {
            producer.settings.warnIfRecordsOutlast(lease);
            return this::close;
        }

        @Override
        public void close() {}
    }
}
