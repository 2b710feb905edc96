package io.coordkit.console.internal.section;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The calls of an item, with one lane for each step or branch. The stores keep no time for a finished call. So a column
 * is a position in the order of the calls, and has no duration.
 *
 * @param start the left end of the axis
 * @param end the right end
 */
public record Timeline(Mark start, Mark end, List<Lane> lanes) {
    public static final Timeline NONE = new Timeline(Mark.NOW, Mark.NOW, List.of());

    /** How a bar is drawn. */
    public enum Tone {
        DONE,
        /** The call has undone an earlier one, or has left no effect. */
        UNDONE,
        RUNNING,
        FAILED,
        STOPPED,
        /** The call has not begun, or its outcome is unknown. */
        OPEN
    }

    /** The words at one end of the axis. The time is null if it is unknown, or is the present. */
    public record Mark(String words, @Nullable Instant time) {
        public static final Mark NOW = new Mark("Now", null);
    }

    /**
     * One step or branch.
     *
     * @param about the participant or the kind of the step
     * @param note the last error, unless it is that of the whole item; may be empty
     */
    public record Lane(String name, String about, String state, String note, List<Bar> bars) {}

    /** One call, from a column on. The first column is 0. */
    public record Bar(String label, Tone tone, int column, int width) {
        public Bar(String label, Tone tone, int column) {
            this(label, tone, column, 1);
        }
    }

    /** Adds the number of failed attempts to the text about a lane. */
    public static String withFailures(String about, long failures) {
        String count = failures == 1 ? "1 failed attempt" : failures + " failed attempts";
        return failures == 0 ? about : about.isEmpty() ? count : about + ", " + count;
    }
}
