package io.coordkit.txn.internal;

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
import java.util.stream.Stream;

/**
 * Transactions that need an operator, and whose notes have the same shape. Immutable.
 *
 * <p>A coordinator that gives up writes a note such as {@code branch 2 (stock): 9 attempts, last no answer: timed out;
 * branch 3 ...}. The shape is that note without the texts of its errors. So a log has few shapes, and its database can
 * count them. {@link #of} and the SQL of the log apply the same replacements, in the order of these constants.
 *
 * @param shape or {@link #UNREADABLE}, or {@link #DIVERGED}, or empty for a note of another form
 */
public record StuckTransactions(String shape, long count, AttentionCause.Example oldest) {
    public static final String UNREADABLE = "unreadable";
    public static final String DIVERGED = "diverged";

    /** The beginning of the gid of an entry that only reports a branch which has ended against its decision. */
    public static final String REPORT = "coordkit:diverged:";

    /** The beginning of each note that has a shape. */
    public static final String FIRST_BRANCH = "branch ";

    /** Is replaced by {@link #SEPARATOR}. */
    public static final String NEXT_BRANCH = "; branch ";

    public static final String SEPARATOR = "\u0001";

    /** Is replaced by {@link #PLAIN_END_OF_NAME}, so that the next colon is the beginning of an error. */
    public static final String END_OF_NAME = "): ";

    public static final String PLAIN_END_OF_NAME = ") ";

    /** A regular expression whose matches are removed. */
    public static final String ERROR = ": [^" + SEPARATOR + "]*";

    private static final Pattern BRANCH = Pattern.compile("(?:branch )?\\S+ \\((\\S+)\\) \\d+ attempts, last (.*)");
    private static final int PAGE = 10_000;

    /** Returns the part of a note about one branch that has not acknowledged the decision. */
    public static String noteOf(String branch, String participant, long attempts, String lastResult) {
        return FIRST_BRANCH + branch + " (" + participant + END_OF_NAME + attempts + " attempts, last " + lastResult;
    }

    /** Returns the group with only this entry, which must need an operator. */
    public static StuckTransactions of(TxnEntry entry) {
        String note = entry.status().note();
        String shape = "";
        if (!entry.unreadable().isEmpty()) {
            shape = UNREADABLE;
        } else if (entry.gid().startsWith(REPORT)) {
            shape = DIVERGED;
        } else if (note.startsWith(FIRST_BRANCH)) {
            shape = note.replace(NEXT_BRANCH, SEPARATOR)
                    .replace(END_OF_NAME, PLAIN_END_OF_NAME)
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
        if (answer.startsWith("no participant")) {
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

    /** Returns the part of the oldest note that is about this participant. */
    private String errorOf(String participant) {
        String label = " (" + participant + END_OF_NAME;
        return Stream.of(oldest.error().split(NEXT_BRANCH, -1))
                .filter(part -> part.contains(label))
                .map(part -> part.substring(part.indexOf(label) + label.length()))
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
