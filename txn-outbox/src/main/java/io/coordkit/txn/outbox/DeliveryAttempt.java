package io.coordkit.txn.outbox;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.logging.LogText;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.AttachedStages;
import io.coordkit.outbox.internal.MessageHeaders;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One attempt for one message: calls the destination, and records its answer in the batch. Used by one thread at a time. */
final class DeliveryAttempt {

    /** What all deliveries to one destination share. */
    record Target(String name, Destination destination, SenderParts parts, DeliveryFailureReports reports) {
        boolean isAsync() {
            return destination instanceof AsyncDestination;
        }

        /** Whether no thread waits for an answer. If the user has set a limit, the number of threads enforces it. */
        boolean freesThreads() {
            return isAsync() && !parts.isConcurrencySet();
        }
    }

    /** Completes with the failure, if there is one. */
    private final CompletableFuture<Optional<Throwable>> answer = new CompletableFuture<>();

    private final Target target;
    private final SenderParts parts;
    private final MessageBatch batch;
    private final StoredMessage stored;
    private final Duration limit;
    private final long began = System.nanoTime();
    private @Nullable CompletionStage<?> stage;

    DeliveryAttempt(Target target, MessageBatch batch, StoredMessage stored) {
        this.target = target;
        this.parts = target.parts();
        this.batch = batch;
        this.stored = stored;
        this.limit = parts.timeouts().after(stored.lastError());
    }

    /** Calls the destination, and returns whether it has answered. Only an {@link AsyncDestination} answers later. */
    boolean call() {
        try {
            Optional<Message> message = read(); // first, because a tracer of the pool may clear the MDC
            if (message.isPresent()) {
                inTrace(() -> sendOrFail(message.get()));
            } else {
                batch.end(null); // the claim is lost, and the batch now ignores the answer
                answered(null);
            }
        } catch (RuntimeException | Error e) { // such as a lack of memory for the content
            answered(e);
        }
        return answer.isDone();
    }

    private void sendOrFail(Message message) {
        try {
            send(message);
        } catch (Exception | Error e) { // the user's code may throw anything, and this must block only its key
            answered(e);
        }
    }

    private Optional<Message> read() {
        return Optional.ofNullable(stored.body())
                .or(() -> parts.claims().body(batch.claim, stored.number()))
                .map(body -> Message.of(
                                stored.id(), target.name(), stored.key().text().orElse(null), body)
                        .withAttempt(stored.failures() + 1)
                        .withHeaders(MessageHeaders.decode(stored.headers()))
                        .withTraceparent(stored.traceparent()));
    }

    private void send(Message message) throws Exception {
        if (target.destination() instanceof AsyncDestination async) {
            stage = inContext(message, () -> AttachedStages.send(async, message));
            var unused =
                    stage.whenComplete((result, failure) -> answered(failure == null ? null : Causes.unwrap(failure)));
            unused = batch.givenUp.thenRun(() -> answered(new TimeoutException()));
            if (!target.freesThreads()) {
                answer.get();
            }
        } else {
            inContext(message, () -> CallLimit.announce(limit, () -> deliver(message)));
            answered(null);
        }
    }

    private <T> T inContext(Message message, WorkGate.Work<T, Exception> code) throws Exception {
        return parts.framework()
                .call(target.name(), () -> parts.hookOf(target.destination()).run(message, code));
    }

    private boolean deliver(Message message) throws Exception {
        AttachedStages.deliver(target.destination(), message);
        WorkGate.requireNotExpired();
        return true;
    }

    private void answered(@Nullable Throwable failure) {
        answer.complete(Optional.ofNullable(failure));
    }

    /** The action may run on a thread of the destination, so it must not block. */
    void whenAnswered(Runnable action) {
        var _ = answer.thenRun(action);
    }

    /** Records the answer, which must have arrived. */
    void finish() {
        inTrace(() -> answer.join().ifPresentOrElse(this::failed, this::succeeded));
    }

    private void succeeded() {
        long now = System.nanoTime();
        Duration took = Duration.ofNanos(now - began);
        if (batch.succeeded()) {
            SharedPool.answered();
            Thread.interrupted(); // the destination's own interrupt must not fail the next message
            Duration sinceSent = Duration.ofMillis(Math.max(0, stored.readMillis() - stored.createdMillis()))
                    .plusNanos(now - batch.claimed);
            parts.observer()
                    .on(new OutboxEvents.MessageDelivered(
                            target.name(), stored.id(), stored.failures() + 1, took, sinceSent));
        } else if (batch.error().isPresent()) {
            target.reports().returnedLate(stored, took);
        }
    }

    /** Lets a client that supports this end its request, so that the retry does not run beside it. */
    private void cancelStage() {
        try {
            if (stage != null) {
                stage.toCompletableFuture().cancel(true);
            }
        } catch (UnsupportedOperationException e) {
            // This kind of stage cannot be cancelled.
        }
    }

    private void failed(Throwable thrown) {
        if (batch.error().isPresent()) { // given up; the interrupt can arrive before givenUp completes
            cancelStage();
        }
        if (parts.gate().hasExpiredWork()) { // the close has probably caused the failure, so it counts no attempt
            batch.end(null);
            return;
        }
        // A transport has the same timeout, and may notice its end before the sender does.
        boolean isLate = !target.isAsync() && System.nanoTime() - began >= limit.toNanos();
        Throwable failure = LogText.printable(thrown);
        String error = isLate ? DeliveryTimeouts.error(limit) : DeliveryFailureReports.describe(failure);
        if (!batch.end(error)) {
            return;
        }
        if (isLate) {
            target.reports().timedOut(stored, error);
        } else {
            target.reports().failed(stored, error, failure);
        }
    }

    private void inTrace(Runnable task) {
        if (stored.traceparent().isEmpty()) {
            task.run();
        } else {
            new LogContext(stored.id(), stored.traceparent()).run(task);
        }
    }
}
