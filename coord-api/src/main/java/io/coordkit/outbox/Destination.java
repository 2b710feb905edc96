package io.coordkit.outbox;

/**
 * The target to which a transactional outbox ({@link Outbox}) delivers messages. Several threads call it at the same
 * time, for different keys.
 *
 * <p>Take care with a client that returns a future. A lambda such as {@code message -> client.sendAsync(message)}
 * compiles as a {@code Destination}, but its future is dropped. The outbox deletes the message at once, so the message
 * is lost if the future fails. Pass such a lambda to {@link io.coordkit.CoordkitSetup#asyncDestination} or
 * {@link Outbox#deliverToAsync} instead. The destinations of the module {@code coord-kafka} are an exception: the
 * outbox waits for them even inside such a lambda.
 */
@FunctionalInterface
public interface Destination {

    /**
     * Delivers a message. Return only when the receiver has stored or processed the message, because the outbox then
     * deletes it. The thread is interrupted if the call exceeds its timeout. The message is then retried with a longer
     * timeout, even if the call returns normally.
     *
     * @throws Exception to have the message retried later. Until then, the later messages of its key wait
     */
    void deliver(Message message) throws Exception;
}
