package io.coordkit.txn.outbox;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.outbox.internal.StoppedMessages;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the failed deliveries to one destination, in the log and as events. Thread-safe. */
final class DeliveryFailureReports {
    private static final int MAX_ERROR_CHARACTERS = 300;
    private static final String MORE_TIME = "If the destination needs more time, raise coordkit.outbox.call-timeout";
    private static final Logger log = LoggerFactory.getLogger(DestinationCalls.class);

    private final String name;
    private final SenderParts parts;
    private final Throttle failures = Throttle.forWarnings();
    private final Throttle lateReturns = Throttle.forWarnings();
    private final StackTraces traces = new StackTraces();

    DeliveryFailureReports(String name, SenderParts parts) {
        this.name = name;
        this.parts = parts;
    }

    /** Returns the error that is stored for a failure. */
    static String describe(Throwable failure) {
        String text = LogText.brief(FailureText.of(failure));
        return text.substring(0, Math.min(text.length(), MAX_ERROR_CHARACTERS));
    }

    void failed(StoredMessage stored, String error, Throwable cause) {
        report(stored, error, "If it keeps failing, repair the destination", cause);
    }

    void timedOut(StoredMessage stored, String error) {
        report(
                stored,
                error,
                "The repeat may take " + LogText.duration(parts.timeouts().after(error)) + ". " + MORE_TIME,
                null);
    }

    void givenUp(StoredMessage stored, String error) {
        report(stored, error, "Give the destination's client a time limit. " + MORE_TIME, null);
    }

    private void report(StoredMessage stored, String error, String advice, @Nullable Throwable cause) {
        int attempt = stored.failures() + 1;
        parts.observer().on(new OutboxEvents.MessageFailed(name, stored.id(), attempt, error));
        if (failures.tryPass()) {
            log.warn(
                    "Message {} to '{}' failed in attempt {}: {}. It will be repeated, and later messages of its key"
                            + " wait. {}. {}, or run: {}",
                    stored.id(),
                    name,
                    attempt,
                    error,
                    advice,
                    Runbook.MESSAGE.see(),
                    TxnCommands.message("show", stored.id()),
                    cause == null ? null : traces.ifDue(cause));
        } else {
            log.debug("Message {} to '{}' failed in attempt {}: {}", stored.id(), name, attempt, error);
        }
    }

    void returnedLate(StoredMessage stored, Duration took) {
        if (lateReturns.tryPass()) {
            log.warn(
                    "The call for message {} to '{}' returned late, after {} ms. It was interrupted, so it does not"
                            + " count. Each repeat gets twice the time, up to {}. {}",
                    stored.id(),
                    name,
                    took.toMillis(),
                    LogText.duration(parts.timeouts().longest()),
                    MORE_TIME);
        }
    }

    void stuck(StoredMessage stored) {
        log.warn(
                "The call for message {} to '{}' ignores its interrupt. Until it returns, this process delivers"
                        + " nothing for its key, and lacks one of the destination's threads. Give the destination's"
                        + " own client a time limit. If the call never returns, restart the process",
                stored.id(),
                name);
    }

    void unanswered(StoredMessage stored) {
        if (lateReturns.tryPass()) {
            log.warn(
                    "Message {} to '{}' is not acknowledged after {}. It is not lost. Its key waits until the"
                            + " destination's client succeeds or gives up, at most for {}. Check that the"
                            + " destination is reachable, and that its client has a time limit",
                    stored.id(),
                    name,
                    LogText.duration(parts.timeouts().after(stored.lastError())),
                    LogText.duration(parts.stageLimit()));
        }
    }

    void stopped(StoredMessage stored) {
        parts.observer()
                .on(new OutboxEvents.MessageFailed(name, stored.id(), stored.failures() + 1, DeliveryCrashes.ERROR));
        log.error(
                "Message {} to '{}' needs attention: {}. It is not repeated, and later messages of its key wait."
                        + " {}. {}",
                stored.id(),
                name,
                DeliveryCrashes.ERROR,
                Runbook.MESSAGE.see(),
                StoppedMessages.advice(stored.id()));
    }
}
