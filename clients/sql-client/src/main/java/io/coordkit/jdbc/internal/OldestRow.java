package io.coordkit.jdbc.internal;

import java.time.Instant;

/** The time and the key of the oldest row of a group. One aggregate finds both, so the rows are read only once. */
public record OldestRow(Instant time, String key) {
    /** Gives all times the same number of digits, so that their texts sort as the times do. */
    private static final long BASE = 1_000_000_000_000_000L;

    private static final int DIGITS = 16;

    /**
     * Returns an expression. Its {@code MIN} is the text for {@link #parse}.
     *
     * @param millis an expression for the time
     * @param key expressions for the parts of the key, separated by commas
     */
    public static String sortKey(String millis, String key) {
        return "CONCAT(" + BASE + " + GREATEST(0, LEAST(" + millis + ", " + BASE + ")), " + key + ")";
    }

    public static OldestRow parse(String text) {
        return new OldestRow(
                Instant.ofEpochMilli(Long.parseLong(text.substring(0, DIGITS)) - BASE), text.substring(DIGITS));
    }
}
