package io.coordkit.saga.internal;

import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.regex.Pattern;

/** Checks the names, texts and times that are stored with a saga. Each method returns its argument. */
public final class SagaNames {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");
    private static final int MAX_ID = 64;
    private static final int MAX_TEXT = 300;
    private static final Duration MAX_TIME = Duration.ofDays(3_650);

    private SagaNames() {}

    /** Checks the name of a definition or of a step. */
    public static String name(String field, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(field + " must be 1 to 64 ASCII letters, digits, dots, hyphens and"
                    + " underscores, was '" + LogText.brief(LogText.excerpt(name)) + "'");
        }
        return name;
    }

    public static String id(String id) {
        if (id.isEmpty() || id.length() > MAX_ID || id.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IllegalArgumentException("The id of a saga must be 1 to " + MAX_ID
                    + " printable ASCII characters without spaces, was '" + LogText.brief(LogText.excerpt(id)) + "'");
        }
        return id;
    }

    /** Checks a deadline, a timeout or the duration of a sleep. */
    public static Duration time(String field, Duration time) {
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(MAX_TIME) > 0) {
            throw new IllegalArgumentException(field + " must be from 1 ms to 10 years, was " + time);
        }
        return time;
    }

    /** Checks a text for people. */
    public static String text(String field, String text) {
        if (text.isBlank() || text.length() > MAX_TEXT) {
            throw new IllegalArgumentException(
                    field + " must be 1 to " + MAX_TEXT + " characters and not blank, had " + text.length());
        }
        return text;
    }
}
