package io.coordkit.outbox;

/**
 * Receives the messages of an {@link Outbox}. Several threads call it at the same time, for different keys.
 *
 * <p>A lambda that returns a future fits this interface too, but nothing waits for that future, and messages get lost.
 * Pass such a lambda to {@link io.coordkit.CoordkitSetup#asyncDestination} or {@link Outbox#deliverToAsync}. Only the
 * stages of the module {@code coord-kafka} are awaited here too.
 */
@FunctionalInterface
public interface Destination {

    /**
     * Delivers a message. Return only when the message is safe, because the outbox then deletes it. The thread is
     * interrupted if the call exceeds its time limit. The message is then repeated with more time, even if the call
     * returns normally.
     *
     * @throws Exception to have the message repeated later. Until then, the later messages of its key wait
     */
    void deliver(Message message) throws Exception;
}
