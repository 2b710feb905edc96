package io.coordkit.txn.internal;

import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.TxnLog;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes and reads the note that a coordinator stores about failed calls. An example is {@code branch 1
 * (stock): 9 attempts, last error: disk full; branch 2 (bank): 1 attempts, last HEURISTIC: lost}.
 *
 * <p>Notes are stored, and the tools of release 8 take capitals after "last" for the code of a refusal. So a failure
 * gets a label, or PostgreSQL's "ERROR" would be such a code. Older notes label each failure with "no answer".
 */
public final class StuckNote {
    /** The beginning of each such note. */
    public static final String FIRST_BRANCH = "branch ";

    public static final String NEXT_BRANCH = "; " + FIRST_BRANCH;
    public static final String END_OF_NAME = "): ";

    /** Marks the refusal of a branch that an operator can resolve at its participant. */
    public static final String STOPPED_BRANCH = "needs attention: ";

    /** The beginning of the note that replaces this one when an operator ends the transaction. */
    public static final String ENDED_BY_HAND = "ended by hand: ";

    /** The beginning of the last result of a branch whose participant the coordinator does not know. */
    public static final String UNREGISTERED = "no participant '";

    private static final String FAILURE = "error: ";

    /** Enough for the longest names, and the code of the answer. */
    private static final int MIN_SHARE = 160;

    private static final Pattern PART =
            Pattern.compile("(?s)(?:branch )?(\\S+) \\((\\S+)\\): (\\d{1,9}) attempts, last ?(.*)");

    /** The label of a failure, and what older notes have around its cause: the call, and Jdbi's statement. */
    private static final Pattern AROUND_CAUSE = Pattern.compile(
            "(?s)^" + FAILURE + "|^no answer: (.*? failed at attempt \\d+: ([\\w.$]+Exception: )*)?| \\[statement:.*");

    private StuckNote() {}

    /** Describes the open branches. A log cuts a long note, so each gets a share: one long error must hide no branch. */
    public static String of(List<TxnDetails.Branch> branches) {
        List<String> parts = branches.stream()
                .filter(branch -> !branch.acknowledged())
                .map(StuckNote::part)
                .toList();
        String whole = String.join("; ", parts);
        if (parts.size() < 2 || whole.length() < TxnLog.MAX_NOTE) {
            return whole;
        }
        int share = Math.max(MIN_SHARE, TxnLog.MAX_NOTE / parts.size() - "...; ".length());
        return parts.stream()
                .map(part -> part.length() <= share ? part : part.substring(0, share) + "...")
                .collect(Collectors.joining("; "));
    }

    /** Describes one branch. */
    public static String part(TxnDetails.Branch branch) {
        String name = FIRST_BRANCH + branch.id() + " (" + branch.participant() + END_OF_NAME;
        if (branch.acknowledged()) {
            return name + "acknowledged";
        }
        String result = branch.lastResult().replace(NEXT_BRANCH, ", " + FIRST_BRANCH);
        return name + branch.attempts() + " attempts, last " + (isFailure(result) ? FAILURE : "") + result;
    }

    private static boolean isFailure(String result) {
        return !result.isEmpty()
                && !result.startsWith(UNREGISTERED)
                && Stream.of(Code.values()).noneMatch(code -> result.startsWith(code + ": "));
    }

    /**
     * Returns the branches that were open when the note was written; none for a note of another form. The last result
     * of each is the bare error, or a refusal with its code. It may be empty, and may contain passwords.
     */
    public static List<TxnDetails.Branch> branches(String note) {
        if (!note.startsWith(FIRST_BRANCH)) {
            return List.of();
        }
        return Stream.of(note.split(NEXT_BRANCH, -1))
                .map(PART::matcher)
                .filter(Matcher::matches)
                .map(part -> new TxnDetails.Branch(
                        part.group(1),
                        part.group(2),
                        false,
                        Integer.parseInt(part.group(3)),
                        AROUND_CAUSE.matcher(part.group(4)).replaceAll("")))
                .toList();
    }

    /** Returns the last result of the branch with this ID, as in {@link #branches}; empty if the note has none. */
    public static Optional<String> lastError(String note, String branch) {
        return branches(note).stream()
                .filter(each -> each.id().equals(branch) && !each.lastResult().isEmpty())
                .map(TxnDetails.Branch::lastResult)
                .findFirst();
    }
}
