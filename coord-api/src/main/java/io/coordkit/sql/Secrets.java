package io.coordkit.sql;

import io.coordkit.internal.logging.SecretMasking;

/**
 * Internal: replaces passwords and other secrets in messages by {@code ***}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class Secrets {
    private Secrets() {}

    /** Returns the text with {@code ***} in place of its secrets. */
    public static String hide(String text) {
        return SecretMasking.hide(text);
    }

    /** Returns the failure itself if its messages contain no secrets, and otherwise a copy without them. */
    public static Throwable hide(Throwable failure) {
        return SecretMasking.hide(failure);
    }
}
