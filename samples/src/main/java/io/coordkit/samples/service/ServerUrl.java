package io.coordkit.samples.service;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC URL of a database on a server, as an option value. It may contain a user but no password, because
 * all users of a machine can read command lines.
 */
public record ServerUrl(DbKind kind, String text) {
    /** The form of the URL, for messages. KIND is the value of {@code --db}. */
    public static final String SHAPE = "jdbc:KIND://HOST[:PORT]/DATABASE[?NAME=VALUE&...]";

    private static final Pattern FORMAT = Pattern.compile(
            "(jdbc:([a-z0-9]+)://(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:]+])(?::[0-9]{1,5})?/[A-Za-z0-9_$-]{1,64})(?:\\?((?:[^%]|%[0-9A-Fa-f]{2})*))?");

    /**
     * Parses a URL.
     *
     * @param kind the kind of database that the URL must name
     * @param flag the option, for the message. Messages never contain a part that may be a password
     * @throws StartupException if the URL is malformed or has a password
     */
    public static ServerUrl parse(DbKind kind, String flag, String value) {
        Matcher matcher = FORMAT.matcher(value);
        if (!matcher.matches() || !matcher.group(2).equals(kind.toString())) {
            throw new StartupException(flag + " must look like " + shape(kind));
        }
        names(matcher.group(3))
                .filter(name -> name.contains("password"))
                .findFirst()
                .ifPresent(name -> {
                    throw new StartupException(flag + " '" + matcher.group(1) + "' must not have the parameter '" + name
                            + "'. Set the password in " + DbPassword.VARIABLE + " or with --db-password-file");
                });
        return new ServerUrl(kind, value);
    }

    static String shape(DbKind kind) {
        return SHAPE.replace("KIND", kind.toString());
    }

    /** Whether the URL names an account. */
    boolean hasUser() {
        return names(text.contains("?") ? text.substring(text.indexOf('?') + 1) : null)
                .anyMatch("user"::equals);
    }

    /** The server and the database, without parameters. */
    public String place() {
        return text.split("\\?", 2)[0];
    }

    private static Stream<String> names(@Nullable String parameters) {
        return parameters == null
                ? Stream.empty()
                : Arrays.stream(parameters.split("&", -1))
                        .map(parameter -> URLDecoder.decode(parameter.split("=", 2)[0], StandardCharsets.UTF_8))
                        .map(name -> name.strip().toLowerCase(Locale.ROOT));
    }
}
