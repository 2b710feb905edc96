package io.coordkit.outbox;

import io.coordkit.observe.CoordEvent;
import java.time.Duration;

/** An event in the life of a message. Later versions may add kinds of events. */
public interface OutboxEvent extends CoordEvent {

    /** The name of the destination. */
    String destination();

    /** A caller has written a message. Its transaction is still open, and may be rolled back. */
    interface Sent extends OutboxEvent {
        /** The {@link Message#id}. */
        String id();
    }

    /** A destination has acknowledged a message. */
    interface Delivered extends OutboxEvent {
        /** The {@link Message#id}. */
        String id();

        /** The {@link Message#attempt}. */
        int attempt();

        /** How long the destination took. */
        Duration took();

        /** The time from {@link Outbox#send} until the acknowledgement. */
        Duration sinceSent();
    }

    /**
     * An attempt to deliver a message has failed. The message will be retried, and later messages with its key wait
     * until it succeeds.
     */
    interface Failed extends OutboxEvent {
        /** The {@link Message#id}. */
        String id();

        /** The {@link Message#attempt}. */
        int attempt();

        /** One line about the failure. */
        String error();
    }

    /**
     * The undelivered messages of a destination, called its backlog, were counted. Each process reports the
     * destinations that it delivers to, and all others that have a backlog. It does so about every 10 s, and less often
     * while the backlog is very large. The numbers cover all processes, so do not add them up. When all messages have
     * been delivered, the event reports zeros.
     */
    interface BacklogMeasured extends OutboxEvent, OutboxAdmin.Backlog {
        @Override
        String destination();
    }
}
