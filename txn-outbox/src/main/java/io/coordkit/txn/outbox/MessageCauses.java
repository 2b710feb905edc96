package io.coordkit.txn.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.sql.Statements;
import io.coordkit.outbox.internal.StoppedMessages;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.AttentionCause.Kind;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Lets the database count the messages that have failed, and those that no sender takes. It reads them once. */
record MessageCauses(OutboxSql outbox) {
    private static final int UNTRIED = 0;
    private static final int FAILED = 1;
    private static final int STOPPED = 2;

    private record Group(String destination, int state, long count, AttentionCause.Example oldest, Instant now) {}

    List<AttentionCause> count(Statements sql) throws SQLException {
        String states = "SELECT destination, seq, created_ms, CASE WHEN failures = 0 THEN " + UNTRIED
                + " WHEN due_ms = " + StoppedMessages.NEXT_ATTEMPT.toEpochMilli() + " THEN " + STOPPED + " ELSE "
                + FAILED + " END AS state FROM " + outbox.messages;
        String groups = "SELECT destination, state, COUNT(*) AS items, MIN(created_ms) AS oldest_ms,"
                + " MIN(seq) AS first_seq FROM (" + states + ") s GROUP BY destination, state";
        List<Group> found = sql.list(
                MessageCauses::group,
                "SELECT g.destination, g.state, g.items, m.id, g.oldest_ms, m.last_error, " + outbox.now + " FROM ("
                        + groups + ") g JOIN " + outbox.messages + " m ON m.seq = g.first_seq ORDER BY g.state");
        Map<String, List<Group>> byDestination = found.stream().collect(Collectors.groupingBy(Group::destination));
        return byDestination.values().stream()
                .flatMap(each -> causes(each).stream())
                .toList();
    }

    private static Group group(ResultSet row) throws SQLException {
        byte[] error = row.getBytes(6);
        return new Group(
                row.getString(1),
                row.getInt(2),
                row.getLong(3),
                new AttentionCause.Example(
                        row.getString(4),
                        Instant.ofEpochMilli(row.getLong(5)),
                        error == null ? "" : new String(error, UTF_8)),
                Instant.ofEpochMilli(row.getLong(7)));
    }

    /** @param groups those of one destination, in the order of their states */
    private static List<AttentionCause> causes(List<Group> groups) {
        Group first = groups.get(0);
        String destination = first.destination();
        if (groups.size() == 1 && first.state() == UNTRIED) {
            String text = "No process delivers to '" + destination + "', or it does not keep up";
            return first.oldest().since().plus(StoppedMessages.LONG_WAIT).isBefore(first.now())
                    ? List.of(new AttentionCause(text, Kind.PROCESS, destination, first.count(), first.oldest()))
                    : List.of();
        }
        List<AttentionCause> causes = new ArrayList<>();
        long untried = 0;
        for (Group group : groups) {
            if (group.state() == UNTRIED) {
                untried = group.count();
            } else {
                boolean isStopped = group.state() == STOPPED;
                Kind kind = isStopped ? Kind.CHECK : Kind.REPAIR;
                causes.add(new AttentionCause(
                        text(destination, isStopped), kind, destination, group.count(), group.oldest(), untried));
                untried = 0;
            }
        }
        return causes;
    }

    /** Returns the cause of a message that has failed. */
    static String text(String destination, boolean isStopped) {
        return "The delivery to '" + destination + (isStopped ? "' seems to kill its process" : "' has failed");
    }
}
