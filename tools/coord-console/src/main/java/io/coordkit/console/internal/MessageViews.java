package io.coordkit.console.internal;

import io.coordkit.internal.Runbook;
import io.coordkit.internal.SecretMasking;
import io.coordkit.outbox.OutboxAdmin.Backlog;
import io.coordkit.outbox.OutboxAdmin.Entry;
import io.coordkit.outbox.OutboxAdmin.Skipped;
import io.coordkit.outbox.OutboxAdmin.Waiting;
import io.coordkit.outbox.internal.StoppedMessages;
import io.coordkit.txn.internal.TxnCommands;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Turns messages into rows and details. Texts from destinations lose their passwords here. */
final class MessageViews {
    static final List<String> COLUMNS = List.of("id", "destination", "key", "state", "age", "failures");
    static final List<String> OF_BACKLOG = List.of("destination", "messages", "blocked", "oldest");

    private MessageViews() {}

    /** By the clock of this machine, because the outbox does not tell the time of its database. */
    static Duration age(Entry message) {
        return Duration.ofMillis(
                Math.max(0, Duration.between(message.created(), Instant.now()).toMillis()));
    }

    static SectionRow row(Entry message) {
        RowCells cells = new RowCells()
                .put("id", message.id())
                .put("destination", message.destination())
                .putIfPresent("key", message.key())
                .put("state", state(message))
                .put("age", age(message))
                .put("failures", message.failures());
        List<String> actions = !(message instanceof Waiting)
                ? List.of()
                : isBlocked(message)
                        ? List.of(MessageSection.RETRY, MessageSection.SKIP)
                        : List.of(MessageSection.SKIP);
        String attention = isBlocked(message)
                ? "The delivery to '" + message.destination() + "' has failed: "
                        + SecretMasking.hide(message.lastError())
                : "";
        return new SectionRow(
                message.id(),
                Integer.toString(message.failures()),
                cells.toMap(),
                actions,
                attention,
                message.created());
    }

    private static boolean isBlocked(Entry message) {
        return message instanceof Waiting && message.failures() > 0;
    }

    private static String state(Entry message) {
        if (!(message instanceof Waiting waiting)) {
            return "skipped";
        }
        return waiting.isBeingDelivered() ? "delivering" : isBlocked(message) ? "blocked" : "waiting";
    }

    static SectionRow row(Backlog backlog) {
        RowCells cells = new RowCells()
                .put("destination", backlog.destination())
                .put("messages", backlog.messages())
                .put("blocked", backlog.blocked())
                .put("oldest", backlog.oldestAge());
        String attention = backlog.blocked() == 0 && backlog.oldestAge().compareTo(StoppedMessages.LONG_WAIT) > 0
                ? "Messages wait for more than " + StoppedMessages.LONG_WAIT.toMinutes()
                        + " minutes, and none has failed. Check that a process delivers to this destination, and keeps"
                        + " up. " + Runbook.BACKLOG.see()
                : "";
        return new SectionRow(
                backlog.destination(),
                "",
                cells.toMap(),
                List.of(),
                attention,
                Instant.now().minus(backlog.oldestAge()));
    }

    static ItemDetail detail(Entry message) {
        RowCells facts = new RowCells().put("created", message.created());
        if (message instanceof Waiting waiting) {
            facts.put("payload bytes", waiting.size());
            if (!isStopped(waiting)) {
                facts.put(waiting.isBeingDelivered() ? "claimed until" : "next attempt", waiting.nextAttempt());
            }
            facts.put("what to do", advice(waiting));
            if (isBlocked(waiting) && !isStopped(waiting)) {
                facts.put("if it is too slow", "Raise coordkit.outbox.call-timeout at the sender")
                        .put(
                                "if the call never ends",
                                "Restart the process in which the call runs, because a skip does not end the call."
                                        + " That sender or receiver has a warning in its log");
            }
        } else if (message instanceof Skipped skipped) {
            facts.put("last error", SecretMasking.hide(skipped.lastError()))
                    .put("skipped", skipped.skipped())
                    .put("operator", skipped.who())
                    .put("reason", SecretMasking.hide(skipped.why()));
        }
        return new ItemDetail(
                row(message),
                facts.toMap(),
                List.of(),
                isBlocked(message) ? Runbook.MESSAGE : message instanceof Waiting ? Runbook.BACKLOG : null);
    }

    private static boolean isStopped(Waiting message) {
        return message.nextAttempt().equals(StoppedMessages.NEXT_ATTEMPT);
    }

    private static String advice(Waiting message) {
        if (isStopped(message)) {
            return StoppedMessages.advice(message.id());
        }
        return isBlocked(message)
                ? "Repair the destination, and the message is repeated by itself. If it can never be delivered, run: "
                        + TxnCommands.message("skip", message.id(), "--reason TEXT")
                : "Nothing, while a process delivers to this destination. Earlier messages of its key come first";
    }
}
