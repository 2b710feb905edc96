package io.coordkit.internal.logging;

import java.io.PrintWriter;
import java.io.Writer;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prepares text from users and other libraries for log lines and exception messages. The result is short and has only
 * one line. Every {@link io.coordkit.CoordException} prepares its message in this way.
 */
public final class LogText {
    private static final int BRIEF = 300;
    private static final int EXCERPT = 100;

    /** Longer than any password, and short enough for a quick search. */
    private static final int SEARCHED_FOR_SECRETS = 10_000;

    private static final Pattern LINE_END = Pattern.compile("[ \\t\\r]*\\n\\s*");

    private LogText() {}

    /**
     * Escapes control characters, line and paragraph separators, and characters that change the writing direction, for
     * example as {@code \n} and <code>&#92;u001b</code>.
     */
    public static String escape(String text) {
        int first = 0;
        while (first < text.length() && !isUnsafe(text.charAt(first))) {
            first++;
        }
        if (first == text.length()) {
            return text;
        }
        StringBuilder escaped = new StringBuilder(text.length() + 16).append(text, 0, first);
        for (int i = first; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isUnsafe(c)) {
                escaped.append(c);
            } else if (c == '\n') {
                escaped.append("\\n");
            } else {
                escaped.append("\\u").append(Integer.toHexString(0x1_0000 | c), 1, 5);
            }
        }
        return escaped.toString();
    }

    /**
     * Puts the text on one line. Line ends become blanks, and other special characters are escaped as in
     * {@link #escape}.
     */
    public static String line(String text) {
        return escape(
                text.indexOf('\n') < 0 ? text : LINE_END.matcher(text.strip()).replaceAll(" "));
    }

    /**
     * Returns a short line about a failure: the first line of its message, or its class if it has no message. The other
     * lines are left out, because some libraries put their internal state there.
     */
    public static String brief(Throwable failure) {
        String message = failure.getMessage();
        if (message == null || message.isBlank()) {
            return failure.getClass().getSimpleName();
        }
        return brief(message);
    }

    /** Replaces an exception of the application whose {@code getMessage} fails, so that it can be logged and stored. */
    public static Throwable printable(Throwable failure) {
        try {
            failure.printStackTrace(new PrintWriter(Writer.nullWriter()));
            return failure;
        } catch (RuntimeException e) {
            return new IllegalStateException("The thrown " + failure.getClass().getName() + " cannot be printed", e);
        }
    }

    /** Returns the first line of the text, cut to 300 characters. */
    public static String brief(String text) {
        String line = text.strip().lines().findFirst().orElse("");
        return escape(line.length() <= BRIEF ? line : line.substring(0, BRIEF - 3) + "...");
    }

    /**
     * Returns at most 100 characters of a user's input, for a message that quotes it. A longer text loses its passwords
     * before the cut, because {@link SecretMasking} cannot recognize the beginning of one.
     */
    public static String excerpt(@Nullable Object given) {
        String input = String.valueOf(given);
        if (input.length() <= EXCERPT) {
            return input;
        }
        String hidden = SecretMasking.hide(input.substring(0, Math.min(input.length(), SEARCHED_FOR_SECRETS)));
        return hidden.substring(0, Math.min(hidden.length(), EXCERPT - 3)) + "...";
    }

    /**
     * Returns a text such as {@code 250 ms}, {@code 20.276 s} or {@code 5 min}. Rejections of a duration keep ISO-8601,
     * because the contracts of {@code coord-testkit} look for the rejected value in that form.
     */
    public static String duration(Duration time) {
        long seconds = time.toSeconds();
        if (seconds == 0 && time.toNanosPart() > 0) {
            return decimal(BigDecimal.valueOf(time.toNanosPart(), 6).round(new MathContext(3))) + " ms";
        }
        if (seconds != 0 && seconds % 60 == 0 && time.toNanosPart() == 0) {
            return seconds % 3_600 == 0 ? time.toHours() + " h" : time.toMinutes() + " min";
        }
        return decimal(BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(time.toMillisPart(), 3))) + " s";
    }

    private static String decimal(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }

    private static boolean isUnsafe(char c) {
        return c < ' '
                || (c >= '\u007f' && c <= '\u009f')
                || (c >= '\u2028' && c <= '\u202e')
                || (c >= '\u2066' && c <= '\u2069');
    }
}
