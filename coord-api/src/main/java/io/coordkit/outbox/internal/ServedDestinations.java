package io.coordkit.outbox.internal;

import io.coordkit.internal.Framework;
import io.coordkit.internal.LogContext;
import io.coordkit.internal.Threads;
import io.coordkit.internal.WorkGate;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.txn.ParticipantBusyException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The destinations that a server offers to other services. Each has threads of its own, so a destination that hangs
 * delays no other one. The threads exist only while there is work. Thread-safe.
 */
public final class ServedDestinations {
    private static final int THREADS = 32;
    private static final int QUEUE = 200;

    private record Served(Destination destination, Executor threads) {}

    private final Map<String, Served> served = new TreeMap<>();

    /** Closed by the framework in which the destinations run. */
    private final WorkGate gate = WorkGate.forStartedWork("The server of the destinations");

    /**
     * Serves these destinations by their names.
     *
     * @throws IllegalArgumentException if a name is malformed
     */
    public ServedDestinations(Map<String, ? extends Destination> destinations) {
        Threads threads = Threads.ofOpener();
        destinations.forEach((name, destination) -> served.put(
                MessageLimits.name("destination", name),
                new Served(
                        Objects.requireNonNull(destination, name),
                        threads.pool("coordkit-destination", THREADS, QUEUE))));
        Framework framework = Framework.onClassPath();
        destinations.forEach((name, destination) ->
                framework.requireSynchronous("Destination '" + name + "'", destination, Destination.class));
    }

    /** Returns a sentence for the sender if the message's destination is not served here. */
    public Optional<String> unknown(Message message) {
        return served.containsKey(message.destination())
                ? Optional.empty()
                : Optional.of("no destination '" + message.destination() + "' is served here, only " + served.keySet());
    }

    /** Delivers a message whose destination is not {@link #unknown}. The stage completes with that message. */
    public CompletionStage<Message> deliver(Message message, LogContext context) {
        Served target = Objects.requireNonNull(served.get(message.destination()));
        try {
            return CompletableFuture.supplyAsync(
                    () -> context.call(() -> deliver(target.destination(), message)), target.threads());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedStage(
                    new ParticipantBusyException(message + ": too many messages are waiting", e));
        }
    }

    private Message deliver(Destination destination, Message message) {
        try {
            return gate.enter().run(() -> {
                destination.deliver(message);
                WorkGate.requireNotExpired();
                return message;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        } catch (Exception e) { // a destination may throw anything
            throw new CompletionException(e);
        }
    }
}
