package io.coordkit.outbox.internal;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.spi.DestinationProvider;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Sends each message through a transport, and waits for its acknowledgement. Thread-safe. */
public final class RemoteDestination implements DestinationProvider.Remote {
    private final Function<Message, CompletionStage<?>> transport;
    private final Runnable onClose;

    /**
     * Creates a destination that does not connect yet.
     *
     * @param transport its stage ends within the call's timeout, and succeeds only after an acknowledgement
     */
    public RemoteDestination(Function<Message, CompletionStage<?>> transport, Runnable onClose) {
        this.transport = transport;
        this.onClose = onClose;
    }

    @Override
    public void deliver(Message message) throws Exception {
        CompletableFuture<?> acknowledged = transport.apply(message).toCompletableFuture();
        try {
            acknowledged.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            acknowledged.cancel(false); // after an interrupt
        }
    }

    /** Returns the trace to send: that of the current thread, or else that in which the message was written. */
    public static String trace(Message message) {
        String current = LogContext.currentTrace();
        return current.isEmpty() ? message.traceparent() : current;
    }

    @Override
    public void close() {
        onClose.run();
    }
}
