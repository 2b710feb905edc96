package io.coordkit.txn.outbox;

import io.coordkit.outbox.OutboxEvent;
import java.time.Duration;

/** The events of an outbox. */
final class OutboxEvents {
    private OutboxEvents() {}

    record MessageSent(String destination, String id) implements OutboxEvent.Sent {}

    record MessageDelivered(String destination, String id, int attempt, Duration took, Duration sinceSent)
            implements OutboxEvent.Delivered {}

    record MessageFailed(String destination, String id, int attempt, String error) implements OutboxEvent.Failed {}

    record MessageBacklog(String destination, long messages, long blocked, Duration oldestAge)
            implements OutboxEvent.BacklogMeasured {}
}
