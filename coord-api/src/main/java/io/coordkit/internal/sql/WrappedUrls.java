package io.coordkit.internal.sql;

import io.coordkit.internal.logging.Addresses;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the JDBC URLs of drivers that wrap another driver, such as {@code jdbc:p6spy:mysql://db/shop}. Stateless.
 */
public final class WrappedUrls {
    /** The wrappers' names and options, up to the scheme of a known driver. */
    private static final Pattern WRAPPERS =
            Pattern.compile("^jdbc:([^/?;]*?:)??(?=(?:postgresql|mysql|mysql\\+srv|mariadb|h2):)");

    private WrappedUrls() {}

    /** Returns the URL of the database's own driver. Use it to recognize the database, and never to connect. */
    public static String plain(String jdbcUrl) {
        return WRAPPERS.matcher(jdbcUrl).replaceFirst("jdbc:");
    }

    /** Whether the URL leads to a known driver, with or without wrappers. */
    public static boolean hasKnownDriver(String jdbcUrl) {
        return WRAPPERS.matcher(jdbcUrl).find();
    }

    /** See {@link Addresses#checkJdbc}. */
    public static void requireWellFormed(String jdbcUrl) {
        Addresses.checkJdbc(jdbcUrl, hasKnownDriver(jdbcUrl) ? plain(jdbcUrl) : "");
    }

    /** Whether the URL names the AWS Advanced JDBC Wrapper. */
    static boolean hasAwsWrapper(String jdbcUrl) {
        Matcher wrappers = WRAPPERS.matcher(jdbcUrl);
        return wrappers.find() && wrappers.group().contains(":aws-wrapper:");
    }
}
