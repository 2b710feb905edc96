package io.coordkit.redis.internal;

import io.coordkit.lock.internal.LockPages;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far a scan of all primaries has come. It scans one primary after the other.
 *
 * @param primary the number of the primary, from 0
 * @param cursor the cursor of the command {@code SCAN} at this primary
 */
public record ScanPosition(int primary, String cursor) {
    private static final String START = "0";
    private static final Pattern FORM = Pattern.compile("([0-9]{1,5}):([0-9]{1,20})");

    /**
     * Parses a result of {@link #next}. An empty text is the beginning.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static ScanPosition parse(String text) {
        if (text.isEmpty()) {
            return new ScanPosition(0, START);
        }
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw LockPages.unknownCursor(text);
        }
        return new ScanPosition(Integer.parseInt(parts.group(1)), parts.group(2));
    }

    /** Returns the following position as text, given the cursor that the primary has returned. Empty at the end. */
    public String next(String returned, int primaries) {
        int following = returned.equals(START) ? primary + 1 : primary;
        return following < primaries ? following + ":" + returned : "";
    }
}
