package io.coordkit.outbox.internal;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Remedy;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.internal.ServerThreads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The destinations that a server offers to other services. Each has threads of its own, so a destination that hangs
 * delays no other one. The retry of a message whose call still runs gets the outcome of that call. Thread-safe.
 */
public final class ServedDestinations {
    private static final Logger log = LoggerFactory.getLogger(ServedDestinations.class);

    /** The latest attempt that waits for a running call. */
    private record Waiter(int attempt, CompletableFuture<Message> outcome) {}

    private final Map<String, Destination> served = new TreeMap<>();
    private final Map<List<String>, Waiter> running = new HashMap<>();
    private final ServerThreads threads = ServerThreads.forDestinations();
    private final Throttle warnings = Throttle.forWarnings();

    /** Closed by the framework in which the destinations run. */
    private final WorkGate gate = WorkGate.forStartedWork("The server of the destinations");

    /**
     * Serves these destinations by their names.
     *
     * @throws IllegalArgumentException if a name is malformed
     */
    public ServedDestinations(Map<String, ? extends Destination> destinations) {
        destinations.forEach((name, destination) ->
                served.put(MessageLimits.name("destination", name), Objects.requireNonNull(destination, name)));
        ApplicationFramework framework = ApplicationFramework.onClassPath();
        destinations.forEach((name, destination) ->
                framework.requireSynchronous("Destination '" + name + "'", destination, Destination.class));
    }

    /** Returns a sentence for the sender if the message's destination is not served here. */
    public Optional<String> unknown(Message message) {
        return served.containsKey(message.destination())
                ? Optional.empty()
                : Optional.of("no destination '" + LogText.excerpt(message.destination()) + "' is served here, only "
                        + served.keySet() + ". " + Remedy.SERVE_DESTINATION);
    }

    /** Delivers a message whose destination is not {@link #unknown}. The stage completes with that message. */
    public CompletionStage<Message> deliver(Message message, LogContext context) {
        Destination target = Objects.requireNonNull(served.get(message.destination()));
        List<String> key = List.of(message.destination(), message.id());
        Waiter waiter = new Waiter(message.attempt(), new CompletableFuture<>());
        Waiter earlier;
        synchronized (running) {
            earlier = running.get(key);
            if (earlier != null && earlier.attempt() >= waiter.attempt()) {
                return earlier.outcome();
            }
            running.put(key, waiter);
        }
        if (earlier == null) {
            boolean isRepeat = message.attempt() > 1;
            Supplier<Message> delivery =
                    () -> BudgetPermit.serve(message.destination(), () -> deliver(target, message));
            var _ = threads.call(message.destination(), isRepeat, () -> context.call(delivery))
                    .whenComplete((delivered, failure) -> end(key, message, failure));
        } else {
            dismiss(earlier, message);
        }
        return waiter.outcome();
    }

    /** Its sender has given up. Without an answer, the requests for a call that hangs would fill the memory. */
    private void dismiss(Waiter earlier, Message repeat) {
        if (warnings.tryPass()) {
            log.warn(
                    "{} is repeated while its earlier call still runs, and waits for that call. If the destination is"
                            + " slow, raise coordkit.outbox.call-timeout at the sender. If the call never returns,"
                            + " restart this process",
                    repeat);
        }
        earlier.outcome().completeExceptionally(new ParticipantBusyException("Its call still runs", null));
    }

    private void end(List<String> key, Message message, @Nullable Throwable failure) {
        Waiter last;
        synchronized (running) {
            last = Objects.requireNonNull(running.remove(key));
        }
        if (failure == null) {
            last.outcome().complete(message);
        } else {
            last.outcome().completeExceptionally(failure);
        }
    }

    private Message deliver(Destination destination, Message message) {
        WorkGate.Pass pass = gate.tryEnter().orElseThrow(() -> new ClosingException(message, "destination", null));
        try {
            return pass.run(() -> {
                AttachedStages.deliver(destination, message);
                SharedPool.answered();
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
