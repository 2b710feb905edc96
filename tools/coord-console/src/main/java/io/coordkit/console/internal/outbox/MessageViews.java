package io.coordkit.console.internal.outbox;

import io.coordkit.console.internal.section.Guide;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.RowCells;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.console.internal.section.Timeline;
import io.coordkit.console.internal.section.Timeline.Bar;
import io.coordkit.console.internal.section.Timeline.Lane;
import io.coordkit.console.internal.section.Timeline.Mark;
import io.coordkit.console.internal.section.Timeline.Tone;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.outbox.OutboxAdmin.Backlog;
import io.coordkit.outbox.OutboxAdmin.Entry;
import io.coordkit.outbox.OutboxAdmin.Skipped;
import io.coordkit.outbox.OutboxAdmin.Waiting;
import io.coordkit.outbox.internal.StoppedMessages;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.FailureDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Turns messages into rows and details. Texts from destinations lose their passwords here. */
final class MessageViews {
    static final List<String> COLUMNS = List.of("id", "destination", "key", "state", "age", "failures");
    static final List<String> OF_BACKLOG = List.of("destination", "messages", "blocked", "oldest");

    private static final int SHOWN_BEHIND = 10;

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
        return new SectionRow(message.id(), revision(message), cells.toMap(), actions, attention, message.created());
    }

    /** Stays the same while the same failure is repeated. It is never a plain number. */
    static String revision(Entry message) {
        boolean isHalted = message instanceof Waiting waiting && !MessageAdvice.isRepeated(waiting);
        return (isHalted ? 2 : Math.min(message.failures(), 1)) + "." + FailureDigest.of(message.lastError());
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
                        + " up. A process gets a destination from Coordkit.on(...).destination(...), or in Spring from a"
                        + " bean or a setting. " + Runbook.BACKLOG.see()
                : "";
        return new SectionRow(
                backlog.destination(),
                "",
                cells.toMap(),
                List.of(),
                attention,
                Instant.now().minus(backlog.oldestAge()));
    }

    /**
     * @param blocking see {@link MessagePages#blocking}
     * @param behind see {@link MessagePages#behind}
     */
    static ItemDetail detail(Entry message, Optional<Waiting> blocking, List<Waiting> behind) {
        RowCells facts = new RowCells().put("created", message.created());
        if (message instanceof Waiting waiting) {
            facts.put("revision", revision(waiting)).put("payload bytes", waiting.size());
            if (MessageAdvice.isRepeated(waiting)) {
                facts.put(waiting.isBeingDelivered() ? "claimed until" : "next attempt", waiting.nextAttempt());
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
                List.of(new ItemDetail.Part(
                        "next in line",
                        List.of("id", "age"),
                        behind.stream()
                                .limit(SHOWN_BEHIND)
                                .map(later -> row(later).cells())
                                .toList())),
                isBlocked(message) ? Runbook.MESSAGE : message instanceof Waiting ? Runbook.BACKLOG : null,
                new Guide(
                        cause(message) + waiting(behind.size()),
                        SecretMasking.hide(message.lastError()),
                        timeline(message),
                        MessageAdvice.of(message, blocking)));
    }

    private static String cause(Entry message) {
        if (message instanceof AttentionCause.Item item && !item.cause().isEmpty()) {
            return item.cause();
        }
        return "The message to '" + message.destination() + "' is "
                + state(message).replace("delivering", "being delivered");
    }

    private static String waiting(int later) {
        return switch (later) {
            case 0 -> "";
            case 1 -> ", and 1 later message waits behind it";
            case SectionQuery.MAX_ROWS -> ", and " + later + " or more later messages wait behind it";
            default -> ", and " + later + " later messages wait behind it";
        };
    }

    private static Timeline timeline(Entry message) {
        Tone tone = switch (state(message)) {
            case "skipped" -> Tone.UNDONE;
            case "delivering" -> Tone.RUNNING;
            case "blocked" -> Tone.FAILED;
            default -> Tone.OPEN;
        };
        Lane lane = new Lane(
                message.destination(),
                Timeline.withFailures(message.key().map(key -> "key " + key).orElse(""), message.failures()),
                state(message),
                "",
                List.of(new Bar("written", Tone.DONE, 0), new Bar("delivery", tone, 1, 3)));
        return new Timeline(
                new Mark("Written", message.created()),
                message instanceof Skipped skipped ? new Mark("Skipped", skipped.skipped()) : Mark.NOW,
                List.of(lane));
    }
}
