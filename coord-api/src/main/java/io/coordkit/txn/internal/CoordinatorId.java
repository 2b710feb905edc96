package io.coordkit.txn.internal;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One start of a coordinator. Its transaction log stores it as {@code name/start}. Participants get it as
 * {@code name/start#mark}. A participant may ask another log of the same name by mistake. By the mark, that log
 * recognises that the coordinator is not its own. Immutable.
 *
 * @param name as given to the coordinator; it may contain slashes and number signs
 * @param start the number of this start, which rises with every start under that name
 * @param mark the first characters of the random ID of the coordinator's log; empty if unknown
 */
public record CoordinatorId(String name, long start, String mark) {
    private static final int DECIMAL = 10;
    private static final int MARK_LENGTH = 4;
    private static final String OF_CHILD = "child";
    private static final Pattern TEXT = Pattern.compile("(.*)/([0-9a-z]+)(?:#([0-9a-z]+))?");

    /** Reads the text {@code name/start} or {@code name/start#mark}. Returns empty if the text has another form. */
    public static Optional<CoordinatorId> parse(String text) {
        return parse(text, DECIMAL);
    }

    /**
     * Reads the text {@code name/start} or {@code name/start#mark}. Returns empty if the text has another form.
     *
     * @param radix the radix of the number {@code start}
     */
    public static Optional<CoordinatorId> parse(String text, int radix) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            String mark = parts.group(3) == null ? "" : parts.group(3);
            return Optional.of(new CoordinatorId(parts.group(1), Long.parseLong(parts.group(2), radix), mark));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The same coordinator with that mark; empty for none. */
    public CoordinatorId withMark(String newMark) {
        return new CoordinatorId(name, start, newMark);
    }

    /**
     * Returns this coordinator as the child in a call chain gets it. No log has that mark, so no log of any release
     * answers for the child, which it would not find among its branches.
     */
    public CoordinatorId forChild() {
        return withMark(mark + OF_CHILD);
    }

    /** Reverses {@link #forChild}; empty for any other coordinator. */
    public Optional<CoordinatorId> ofParent() {
        return mark.endsWith(OF_CHILD)
                ? Optional.of(withMark(mark.substring(0, mark.length() - OF_CHILD.length())))
                : Optional.empty();
    }

    /** The text that {@link #parse(String, int)} reads, with the start's number in that radix. */
    public String toString(int radix) {
        return name + '/' + Long.toString(start, radix) + (mark.isEmpty() ? "" : '#' + mark);
    }

    /** The text that {@link #parse(String)} reads. */
    @Override
    public String toString() {
        return toString(DECIMAL);
    }

    /** Returns the mark of the log with this random ID. */
    public static String markOf(String logIdentity) {
        return logIdentity.substring(0, Math.min(MARK_LENGTH, logIdentity.length()));
    }
}
