package io.coordkit.txn.http;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.internal.ServedDestinations;
import io.coordkit.txn.internal.ServerFailures;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes each message to the destination that it names. Never blocks. Thread-safe. */
final class MessageDispatcher {
    private static final Logger log = LoggerFactory.getLogger(TxnHandler.class);

    private final ServedDestinations destinations;
    private final ServerFailures failures = new ServerFailures(log, "Its sender repeats it");

    MessageDispatcher(Map<String, ? extends Destination> destinations) {
        this.destinations = new ServedDestinations(destinations);
    }

    CompletionStage<HttpAnswer> deliver(ReceivedRequest request, byte[] body) {
        var message = request.delivery(body);
        Optional<String> unknown = destinations.unknown(message);
        if (unknown.isPresent()) {
            return CompletableFuture.completedStage(HttpAnswer.error(404, unknown.get()));
        }
        LogContext context = request.context(message.id());
        UnaryOperator<HttpAnswer> repeat = answer ->
                answer.with(HttpProtocol.OPERATION, HttpProtocol.DELIVER).with(HttpProtocol.MESSAGE_ID, message.id());
        return destinations
                .deliver(message, context)
                .thenApply(delivered -> repeat.apply(HttpAnswer.done()))
                .exceptionally(failure -> {
                    Throwable cause = Causes.unwrap(failure);
                    context.run(() -> failures.report(message, cause));
                    return BranchCallDispatcher.unanswered("destination", cause, repeat);
                });
    }
}
