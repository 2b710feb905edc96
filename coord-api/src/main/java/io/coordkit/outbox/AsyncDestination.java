package io.coordkit.outbox;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * A {@link Destination} that acknowledges later, such as the client of a broker. No thread waits for the
 * acknowledgement, so many keys are in flight at once. The next message of a key is sent only after the acknowledgement
 * of the one before.
 *
 * <p>A process claims up to 2,048 messages for first attempts, and as many for repeats. Each key has up to 16 of these.
 *
 * <p>The destination needs a time limit of its own. The outbox cannot take a message back from it, so the outbox keeps
 * its claim until the stage completes. At its {@code call-timeout}, it only warns. Must be thread-safe.
 */
@FunctionalInterface
public interface AsyncDestination extends Destination {

    /**
     * Begins a delivery. The outbox calls this method on its own threads, and never from the completion of a stage. It
     * may block while the destination has no room, and is interrupted only by a close.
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
