package io.coordkit.ctl;

import io.coordkit.id.IdText;
import io.coordkit.internal.logging.LogText;
import java.util.Locale;

/** The ways in which an ID can be written. A check digit is recognised by the length. */
enum IdFormat {
    DECIMAL,
    BASE62,
    CROCKFORD32;

    private static final int BASE62_DIGITS = 11;
    private static final int CROCKFORD_DIGITS = 13;

    /** Finds the format of an ID without its prefix. A number has no leading zero. */
    static IdFormat of(String text) {
        if (text.matches("-?[1-9][0-9]*|0")) {
            return DECIMAL;
        }
        return text.contains("-") || text.length() >= CROCKFORD_DIGITS ? CROCKFORD32 : BASE62;
    }

    /** Returns the ID, or throws an {@link IllegalArgumentException}. */
    long decode(String text) {
        return switch (this) {
            case DECIMAL -> number(text);
            case BASE62 -> decode(IdText.base62(), BASE62_DIGITS, text);
            case CROCKFORD32 -> decode(IdText.crockford32(), CROCKFORD_DIGITS, text);
        };
    }

    private static long number(String text) {
        if (!text.matches("[0-9]{1,19}") || Long.parseUnsignedLong(text) < 0) {
            throw new IllegalArgumentException(
                    "id must be a number from 0 to " + Long.MAX_VALUE + ", was '" + LogText.excerpt(text) + "'");
        }
        return Long.parseLong(text);
    }

    private long decode(IdText format, int digits, String text) {
        try {
            return (text.replace("-", "").length() > digits ? format.withCheckDigit() : format).decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "As " + label() + ", the " + e.getMessage() + ". Check the id, or add --format or --prefix", e);
        }
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
