package io.coordkit.outbox;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * A {@link Destination} that acknowledges later, such as the client of a broker. No thread waits for the
 * acknowledgement, so many keys are in flight at once. The next message of a key is sent only after the acknowledgement
 * of the one before.
 *
 * <p>A process claims up to 2,048 messages for first attempts, and as many for repeats. Each key has up to 16 of these.
 * Each kind has as many further places for keys that have had no answer for 3 s. If the outbox's {@code concurrency} is
 * set, it limits the open stages instead, and a thread waits for each.
 *
 * <p>The destination needs a time limit of its own, because the outbox cannot take a message back from it. At its
 * {@code call-timeout}, the outbox only warns. After eight times that time or its {@code lease}, whichever is longer, it
 * cancels the stage and repeats the message. Must be thread-safe.
 */
@FunctionalInterface
public interface AsyncDestination extends Destination {

    /**
     * Begins a delivery. The outbox calls this method on its own threads, and never from the completion of a stage. It
     * may block while the destination has no room, and is interrupted only by a close or when the outbox gives up.
     *
     * @return completes when the message is safe, because the outbox then deletes it. If the stage fails, the message is
     *     repeated later
     * @throws Exception with the same effect as a failed stage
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
