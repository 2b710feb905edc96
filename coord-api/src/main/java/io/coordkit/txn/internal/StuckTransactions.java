package io.coordkit.txn.internal;

import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.internal.AttentionCause.Kind;
import io.coordkit.txn.spi.BranchReply.Code;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Transactions that need an operator, and whose notes have the same shape. Immutable.
 *
 * <p>The shape is the {@link StuckNote} without the texts of its errors. So a log has few shapes, and its database can
 * count them. {@link #of} and the SQL of the log apply the same replacements, in the order of these constants.
 *
 * @param shape or {@link #UNREADABLE}, or {@link #DIVERGED}, or empty for a note of another form
 */
public record StuckTransactions(String shape, long count, AttentionCause.Example oldest) {
    public static final String UNREADABLE = "unreadable";
    public static final String DIVERGED = "diverged";

    /** The beginning of the gid of an entry that only reports a branch which has ended against its decision. */
    public static final String REPORT = "coordkit:diverged:";

    /** Replaces {@link StuckNote#NEXT_BRANCH}. */
    public static final String SEPARATOR = "\u0001";

    /** Replaces {@link StuckNote#END_OF_NAME}, so that the next colon is the beginning of an error. */
    public static final String PLAIN_END_OF_NAME = ") ";

    /** A regular expression whose matches are removed. */
    public static final String ERROR = ": [^" + SEPARATOR + "]*";

    private static final Pattern BRANCH = Pattern.compile("(?:branch )?\\S+ \\((\\S+)\\) \\d+ attempts, last (.*)");
    private static final int PAGE = 10_000;

    /** Returns the group with only this entry, which must need an operator. */
    public static StuckTransactions of(TxnEntry entry) {
        String note = entry.status().note();
        String shape = "";
        if (!entry.unreadable().isEmpty()) {
            shape = UNREADABLE;
        } else if (entry.gid().startsWith(REPORT)) {
            shape = DIVERGED;
        } else if (note.startsWith(StuckNote.FIRST_BRANCH)) {
            shape = note.replace(StuckNote.NEXT_BRANCH, SEPARATOR)
                    .replace(StuckNote.END_OF_NAME, PLAIN_END_OF_NAME)
                    .replaceAll(ERROR, "");
        }
        return new StuckTransactions(
                shape, 1, new AttentionCause.Example(entry.gid(), entry.status().decided(), note));
    }

    /** Counts the entries of a log that has them in memory. */
    static List<StuckTransactions> scan(LogAccess log) {
        Map<String, StuckTransactions> byShape = new LinkedHashMap<>();
        Instant ever = log.now().plus(Duration.ofDays(36_500));
        for (TxnState state : List.of(TxnState.COMMITTING, TxnState.ABORTING)) {
            List<TxnEntry> page = log.scan(new LogAccess.Scan(state, true, ever, LogPosition.START, PAGE));
            while (!page.isEmpty()) {
                page.stream()
                        .map(StuckTransactions::of)
                        .forEach(one -> byShape.merge(one.shape, one, StuckTransactions::plus));
                LogPosition last = LogPosition.of(page.get(page.size() - 1).status());
                page = page.size() < PAGE ? List.of() : log.scan(new LogAccess.Scan(state, true, ever, last, PAGE));
            }
        }
        return List.copyOf(byShape.values());
    }

    private StuckTransactions plus(StuckTransactions other) {
        AttentionCause.Example older = other.oldest.since().isBefore(oldest.since()) ? other.oldest : oldest;
        return new StuckTransactions(shape, count + other.count, older);
    }

    /** Returns at least one cause. A transaction that waits for two participants is counted for both. */
    public List<AttentionCause> causes() {
        List<AttentionCause> causes = new ArrayList<>();
        for (String part : shape.split(SEPARATOR, -1)) {
            Matcher branch = BRANCH.matcher(part);
            if (branch.matches()) {
                causes.add(cause(branch.group(1), branch.group(2)));
            }
        }
        return causes.isEmpty()
                ? List.of(withoutParticipant())
                : causes.stream().distinct().toList();
    }

    private AttentionCause cause(String participant, String answer) {
        String name = "Participant '" + participant + "' ";
        AttentionCause.Example example = new AttentionCause.Example(oldest.id(), oldest.since(), errorOf(participant));
        if (answer.startsWith(StuckNote.UNREGISTERED)) {
            return new AttentionCause(
                    name + "is not registered at the coordinator", Kind.REPAIR, participant, count, example);
        }
        if (!answer.matches("[A-Z_]+")) {
            return new AttentionCause(
                    name + "has not acknowledged the decision", Kind.REPAIR, participant, count, example);
        }
        Kind kind = answer.equals(Code.HEURISTIC.name()) ? Kind.CHECK : Kind.REPAIR;
        return new AttentionCause(name + "refuses the decision with " + answer, kind, participant, count, example);
    }

    /** Returns the last error of this participant in the oldest note. */
    private String errorOf(String participant) {
        return StuckNote.branches(oldest.error()).stream()
                .filter(branch -> branch.participant().equals(participant))
                .map(TxnDetails.Branch::lastResult)
                .findFirst()
                .orElse(oldest.error());
    }

    private AttentionCause withoutParticipant() {
        return switch (shape) {
            case UNREADABLE ->
                new AttentionCause("This version cannot read the log's entry", Kind.CHECK, "", count, oldest);
            case DIVERGED ->
                new AttentionCause("A branch has ended against the decision", Kind.CHECK, "", count, oldest);
            default -> new AttentionCause("The coordinator has given up", Kind.REPAIR, "", count, oldest);
        };
    }
}
