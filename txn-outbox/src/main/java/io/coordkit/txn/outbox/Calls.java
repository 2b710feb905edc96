package io.coordkit.txn.outbox;

import io.coordkit.internal.LogContext;
import io.coordkit.internal.LogText;
import io.coordkit.internal.Secrets;
import io.coordkit.internal.WorkGate;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls one destination, on threads that no other destination uses. Thread-safe. */
final class Calls {
    private static final int MOST_ERROR_CHARACTERS = 300;
    private static final int MOST_CAUSES = 20;
    private static final long BETWEEN_WARNINGS = Duration.ofSeconds(10).toNanos();
    private static final Logger log = LoggerFactory.getLogger(Calls.class);

    private final String name;
    private final Destination destination;
    private final SenderParts parts;
    private final ThreadPoolExecutor pool;
    private final AtomicLong lastWarning = new AtomicLong(System.nanoTime() - BETWEEN_WARNINGS);

    Calls(String name, Destination destination, SenderParts parts) {
        this.name = name;
        this.destination = destination;
        this.parts = parts;
        this.pool = parts.threads().chores("coordkit-outbox-" + name + "-call", parts.concurrency());
    }

    /** Delivers the batch on another thread, and then runs the action. */
    void start(Batch batch, Runnable afterwards) {
        pool.execute(() -> {
            try {
                parts.gate()
                        .tryEnter()
                        .ifPresent(pass -> pass.run(() -> {
                            deliver(batch);
                            return true;
                        }));
            } finally {
                batch.end(null);
                afterwards.run();
            }
        });
    }

    private void deliver(Batch batch) {
        while (parts.isRunning()) {
            Stored next = batch.begin(System.nanoTime(), parts.lease());
            if (next == null) {
                return;
            } else if (next.traceparent().isEmpty()) {
                deliver(batch, next);
            } else {
                new LogContext(next.id(), next.traceparent()).run(() -> deliver(batch, next));
            }
        }
    }

    private void deliver(Batch batch, Stored stored) {
        long began = System.nanoTime();
        try {
            byte[] body = stored.body() != null
                    ? stored.body()
                    : parts.claims().body(batch.claim, stored.number()).orElse(null);
            if (body == null) {
                batch.end(null);
                return;
            }
            Message message = Message.of(stored.id(), name, stored.key().text().orElse(null), body)
                    .withAttempt(stored.failures() + 1)
                    .withTraceparent(stored.traceparent());
            parts.framework().call(name, () -> {
                destination.deliver(message);
                WorkGate.requireNotExpired();
                return true;
            });
        } catch (Exception | Error e) { // the user's code may throw anything, and this must block only its key
            if (parts.gate().hasExpiredWork()) { // the close has probably caused the failure, so it counts no attempt
                batch.end(null);
                return;
            }
            Throwable failure = LogText.printable(e);
            String error = describe(failure);
            if (batch.end(error)) {
                failed(stored, error, failure);
            }
            return;
        }
        if (batch.succeeded()) {
            Thread.interrupted(); // the destination's own interrupt must not fail the next message
            long now = System.nanoTime();
            Duration sinceSent = Duration.ofMillis(Math.max(0, stored.readMillis() - stored.createdMillis()))
                    .plusNanos(now - batch.claimed);
            parts.observer()
                    .on(new Events.MessageDelivered(
                            name, stored.id(), stored.failures() + 1, Duration.ofNanos(now - began), sinceSent));
        }
    }

    private static String describe(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; depth < MOST_CAUSES && root.getCause() != null; depth++) {
            root = root.getCause();
        }
        String outer = failure.toString();
        String text = LogText.brief(Secrets.hide(outer.contains(root.toString()) ? outer : outer + "; cause: " + root));
        return text.substring(0, Math.min(text.length(), MOST_ERROR_CHARACTERS));
    }

    /** Ends the batch if its call has exceeded the time limit. */
    void limit(Batch batch, long now) {
        String error = "No answer within " + parts.callTimeout();
        batch.abortCallBefore(now - parts.callTimeout().toNanos(), error)
                .ifPresent(stored -> failed(stored, error, null));
    }

    /** Warns if the call of an aborted batch still runs a second after its time limit. */
    void reportStuck(Batch batch, long now) {
        batch.reportCallBefore(now - parts.callTimeout().plusSeconds(1).toNanos())
                .ifPresent(stored -> log.warn(
                        "The call for message {} to '{}' ignores its interrupt. Until it returns, this process delivers"
                                + " nothing for its key, and lacks one of the destination's {} threads. Give the"
                                + " destination's own client a time limit. If the call never returns, restart the process",
                        stored.id(),
                        name,
                        parts.concurrency()));
    }

    private void failed(Stored stored, String error, @Nullable Throwable cause) {
        int attempt = stored.failures() + 1;
        parts.observer().on(new Events.MessageFailed(name, stored.id(), attempt, error));
        long now = System.nanoTime();
        long last = lastWarning.get();
        if (now - last >= BETWEEN_WARNINGS && lastWarning.compareAndSet(last, now)) {
            log.warn(
                    "Message {} to '{}' failed in attempt {}: {}. It will be repeated, and later messages of its key"
                            + " wait. If it keeps failing, repair the destination. See: {}",
                    stored.id(),
                    name,
                    attempt,
                    error,
                    TxnCommands.message("show", stored.id()),
                    cause == null ? null : Secrets.hide(cause));
        } else {
            log.debug("Message {} to '{}' failed in attempt {}: {}", stored.id(), name, attempt, error);
        }
    }

    void close() {
        pool.shutdown();
    }
}
