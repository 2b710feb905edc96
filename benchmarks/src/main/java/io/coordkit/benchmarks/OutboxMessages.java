package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.benchmarks.Traffic.Payment;
import io.coordkit.outbox.Outbox;

/** Sends messages through Coordkit's outbox. Thread-safe. */
final class OutboxMessages {
    private OutboxMessages() {}

    /**
     * Adds a destination to the outbox, and returns the work that sends to it.
     *
     * @param hasKeys whether the account is the key of a message
     */
    static Workers through(Outbox outbox, Bank bank, Traffic traffic, boolean hasKeys) {
        String destination = hasKeys ? "ordered" : "unordered";
        outbox.deliverTo(destination, message -> {
            Payment payment = message.read(Payment.CODEC);
            bank.commit(connection -> traffic.receive(connection, payment));
        });
        return sending(outbox, destination, traffic, hasKeys);
    }

    /** Returns the work that sends to a destination. */
    static Workers sending(Outbox outbox, String destination, Traffic traffic, boolean hasKeys) {
        return traffic.repeating(payment -> outbox.inTransaction(connection -> {
            String key = hasKeys ? Integer.toString(payment.account()) : null;
            traffic.send(connection, payment, same -> outbox.send(same, destination, key, Payment.CODEC, payment));
            return payment;
        }));
    }
}
