package io.coordkit.outbox;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * An asynchronous {@link Destination} that returns a future, such as a message broker's client. The future, also called
 * the stage, completes when the receiver has acknowledged the message. No thread waits for it, so messages with many
 * different keys can be in flight at once. Messages with the same key are sent one by one, each after the previous one
 * was acknowledged.
 *
 * <p>One process works on up to 2,048 new messages at once, and on 2,048 more that have failed before. At most 16 of
 * them have the same key. Some keys may get no answer, for example because a Kafka partition is offline. After 3 s,
 * such a key stops counting towards the limit of 2,048, so that other keys continue. Each of the two limits exempts up
 * to 2,048 keys in this way.
 *
 * <p>If you set the outbox's {@code concurrency}, only that many futures are pending at once, and a thread waits for
 * each.
 *
 * <p>Set a timeout on the client that the destination calls, because the outbox cannot stop a send that has begun. If a
 * future is still pending after the outbox's {@code call-timeout}, the outbox only logs a warning. It gives up after
 * eight times the longer of {@code call-timeout} and {@code lease}. It then cancels the future, and retries the
 * message. Must be thread-safe.
 */
@FunctionalInterface
public interface AsyncDestination extends Destination {

    /**
     * Starts to deliver a message. The outbox calls this method on its own threads, never on the thread that completed
     * an earlier stage. So the method may block, for example while the client's buffer is full. Its thread is
     * interrupted only if the outbox is closed or gives up this attempt.
     *
     * @return a stage that must complete only when the receiver has safely taken the message, because the outbox then
     *     deletes it. If the stage fails, the message is retried later
     * @throws Exception if the delivery cannot start. The message is retried later
     */
    CompletionStage<?> send(Message message) throws Exception;

    /** Sends the message, and waits for its acknowledgement. The outbox calls {@link #send} instead. */
    @Override
    @SuppressWarnings("FunctionalInterfaceMethodChanged") // waiting is the purpose, and Destination warns of the trap
    default void deliver(Message message) throws Exception {
        try {
            send(message).toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
