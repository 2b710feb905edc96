package io.coordkit.internal.logging;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces passwords and other secrets in messages by {@code ***}. Drivers and connection pools often quote the
 * complete URL, with its password, in an exception or in its cause. So code must call this class before it logs or
 * throws such a text or exception.
 *
 * <p>This class recognizes {@code //user:password@host}. It also recognizes settings whose name contains a word for
 * password, passphrase or secret, such as {@code ?password=...}, {@code ;PASSWORD=...} and {@code (password=...)}. In
 * the query of a URL, it also recognizes keys, tokens and signatures, such as {@code ?api_key=...}. If the end of a secret is uncertain, the text after the secret is hidden too.
 */
public final class SecretMasking {
    static final String HIDDEN = "***";

    /**
     * Matches a user and a password, but not the form of a URI that Coordkit's own messages show. After a colon without a
     * port, the password may contain blanks and quotes.
     */
    private static final Pattern LOGIN = Pattern.compile(
            "(?<!file:|file:/)//(?!\\[+user:]?password@])(?:[\\w.%-]*:(?!(?:\\d+|port|PORT)\\b)[^\\r\\n]*|[^\\s'\"]*)@");

    /**
     * Matches a secret and the rest of its line, because a password may contain every character, also the one that ends
     * a setting. It does not match a secret that is already hidden, so the sentence after it stays.
     */
    private static final Pattern SETTING = Pattern.compile(
            "(?i)((?:password|passwd|pwd|passphrase|secret)[\\w.-]*=)(?!\\*{3}[.,:)'\"]?(?:\\s|$))[^\\r\\n]+");

    /** Outside a URL, words such as {@code key} and {@code token} name the keys of messages and fencing tokens. */
    private static final Pattern PARAMETER =
            Pattern.compile("(?i)([?&](?:[\\w.-]*(?:key|token|signature|credentials?|auth"
                    + "|authorization|jwt)|sig|code|pass)=)(?!\\*{3}[.,:)'\"]?(?:\\s|$))[^&\\s\"]+");

    /** H2 takes the end of a password with a semicolon for a setting, and names it in the error with this code. */
    private static final Pattern UNKNOWN_TO_H2 = Pattern.compile("\".*\"(?=[^\"]*\\[90113-)");

    private SecretMasking() {}

    /** Returns the text with {@code ***} in place of its secrets. */
    public static String hide(String given) {
        String text = given.contains("[90113-") ? UNKNOWN_TO_H2.matcher(given).replaceAll(HIDDEN) : given;
        if (text.indexOf('=') >= 0) { // first, because an @ in such a secret would look like the end of a login
            text = SETTING.matcher(text).replaceAll("$1" + HIDDEN);
            text = PARAMETER.matcher(text).replaceAll("$1" + HIDDEN);
        }
        return text.contains("//") && text.contains("@") ? LOGIN.matcher(text).replaceAll("//" + HIDDEN + "@") : text;
    }

    /**
     * Returns an exception whose messages contain no secrets. If the failure contains none, the result is the failure
     * itself. Otherwise, the result is a copy with the same stack traces. The copy of an {@link SQLException} keeps the
     * error code and the SQL state.
     */
    public static Throwable hide(Throwable failure) {
        return hasSecret(failure, seen()) ? copy(failure, seen()) : failure;
    }

    /** Returns the class of a failure, or of the one that it replaces. An {@link SQLException} loses its subclass. */
    public static Class<?> originalClass(Throwable failure) {
        return failure instanceof HiddenException copy ? copy.original : failure.getClass();
    }

    /**
     * Returns an empty set for the failures that were already visited. The set prevents endless loops, because an
     * exception can be its own indirect cause.
     */
    private static Set<Throwable> seen() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    private static boolean hasSecret(Throwable failure, Set<Throwable> seen) {
        String text = failure.toString();
        return !hide(text).equals(text) || related(failure).filter(seen::add).anyMatch(each -> hasSecret(each, seen));
    }

    private static Stream<Throwable> related(Throwable failure) {
        Stream<@Nullable Throwable> direct =
                Stream.of(failure.getCause(), failure instanceof SQLException sql ? sql.getNextException() : null);
        return Stream.concat(direct, Arrays.stream(failure.getSuppressed())).filter(Objects::nonNull);
    }

    private static Throwable copy(Throwable failure, Set<Throwable> seen) {
        seen.add(failure);
        Throwable copy = failure instanceof SQLException sql
                ? new SQLException(hide(String.valueOf(sql.getMessage())), sql.getSQLState(), sql.getErrorCode())
                : new HiddenException(hide(failure.toString()), originalClass(failure));
        copy.setStackTrace(failure.getStackTrace());
        Throwable cause = failure.getCause();
        if (cause != null && !seen.contains(cause)) {
            copy.initCause(copy(cause, seen));
        }
        related(failure).filter(each -> !seen.contains(each)).forEach(each -> copy.addSuppressed(copy(each, seen)));
        return copy;
    }

    /**
     * Replaces an exception whose message contained a secret. The new message begins with the original exception's
     * class name.
     */
    private static final class HiddenException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Class<?> original;

        HiddenException(String message, Class<?> original) {
            super(message);
            this.original = original;
        }

        /** The message already begins with the class of the original. */
        @Override
        @SuppressWarnings("OverrideThrowableToString")
        public String toString() {
            return String.valueOf(getMessage());
        }
    }
}
