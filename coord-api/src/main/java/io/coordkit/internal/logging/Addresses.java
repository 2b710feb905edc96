package io.coordkit.internal.logging;

import io.coordkit.ConfigurationException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which parts of an address a message may show, for all kinds of stores and services.
 *
 * <p>If a password has a character such as {@code /} that is not percent-encoded, parsers take its pieces for a host, a
 * port or a path. They then quote them, or look them up in DNS. So no part of a malformed address is shown, and it is
 * rejected before a client library gets it. A parser that rejects an address for its own reasons quotes nothing either.
 */
public final class Addresses {
    private static final String HIDDEN = SecretMasking.HIDDEN;

    /** MySQL's drivers also accept hosts such as {@code address=(host=db)(port=3306)}. */
    private static final String HOST = "(?:(?:address=)?(?:\\([\\w. ]+=[^(),]*+(?:,[\\w. ]+=[^(),]*+)*+\\))++"
            + "|(?:\\[[^\\]@/]*+]|[^:/?#@,;=()\\[\\]]*+)(?::\\d++ *+)?)";

    /** Only etcd's parser allows every character in an account. A named value with an {@code @} is no account. */
    private static final String ACCOUNT =
            "(?![^@]*[?;,(&] *(?:user|password)\\w*=)(?:(?<=etcd://|etcds://).*|[^/?#]*)@";

    private static final Pattern OF_SERVER =
            Pattern.compile("(?is)(?<scheme>(?:jdbc|grpcs?):[\\w+.:-]*://|[\\w+.-]+://)(?<account>" + ACCOUNT
                    + ")?(?<hosts>" + HOST + "(?:," + HOST + ")*+)(?<path>/[^?;#@=]*+)?(?<parameters>[?;#].*)?");

    /** Paths may contain an {@code @}. The last form is an empty account, after which a chroot may contain one. */
    private static final Pattern WITHOUT_ACCOUNT = Pattern.compile(
            "(?is)(?:\\.{0,2}/(?!/)|file:|jdbc:(?:[\\w-]+:)*h2:(?!tcp:|ssl:)|(?:zks?|zookeeper)://@[^@/]*/).*");

    /** An {@code @} in a parameter could also end an account, unless the parameter's name explains it. */
    private static final Pattern NAMED_VALUE = Pattern.compile("(?is)[^@]*(?:user|password|name|config)\\w*=.*");

    /** Only MySQL's driver reads accounts. Each host may have its own. */
    private static final Pattern MYSQL_ACCOUNTS =
            Pattern.compile("[^@,()\\[\\]]*@(?:(?=[^@,]+,)" + HOST + ",[^@,:]+:[^@,()\\[\\]]*@)*");

    /** A piece of a password after an {@code &} is harmless only if the driver can read it as a parameter. */
    private static final Pattern QUERY = Pattern.compile("(?s)[^&]*+(?:&[\\w.-]*+ *+(?:=[^&]*+)?)*+");

    private static final Pattern STRAY_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

    private Addresses() {}

    /**
     * Rejects a URI if an {@code @} in it may belong to a password that is not percent-encoded.
     *
     * @param what names the URI in the message, for example {@code Redis URI}
     */
    public static void check(String what, String uri) {
        if (uri.contains("@") && !isWellFormed(uri)) {
            throw malformed(what, "");
        }
    }

    /**
     * Rejects a JDBC URL that its driver cannot parse. Drivers quote such a URL, and some write it to their own log.
     *
     * @param plain the URL without the names of wrapping drivers; empty if the driver is unknown
     */
    public static void checkJdbc(String url, String plain) {
        Matcher parts = OF_SERVER.matcher(plain);
        if (!isWellFormed(url) || (parts.matches() && !suitsDriver(plain, parts))) {
            throw malformed(
                    "JDBC URL",
                    " Better, remove the account from the URL, and use the settings user and password. The URL"
                            + " then looks like jdbc:postgresql://host:5432/database?name=value");
        }
    }

    private static boolean suitsDriver(String url, Matcher parts) {
        boolean isMySql = url.startsWith("jdbc:mysql");
        boolean isPostgreSql = url.startsWith("jdbc:postgresql:");
        String account = parts.group("account");
        if (account != null && !(isMySql && MYSQL_ACCOUNTS.matcher(account).matches())) {
            return false;
        }
        if (isMySql && parts.group("hosts").matches("(?s).*[@?#].*")) { // the driver splits there, even in parentheses
            return false;
        }
        if (isPostgreSql && !url.matches("(?s)[^/]*//(?:[^/?]*/[^/?]*)?(?:\\?.*)?")) {
            return false;
        }
        return !((isMySql || isPostgreSql) && STRAY_PERCENT.matcher(url).find())
                && (!isMySql || QUERY.matcher(url.replaceFirst("^[^?]*", "")).matches());
    }

    private static ConfigurationException malformed(String what, String advice) {
        return new ConfigurationException(what + " is malformed. It is not shown, because it may contain a password."
                + " Check its hosts and ports, and percent-encode special characters in its user, password and path,"
                + " for example / as %2F and @ as %40." + advice);
    }

    /** Returns the address without its account and parameters, or {@code ***} if it is malformed. */
    public static String place(String address) {
        return withAccountAs("", address)
                .map(shown -> SecretMasking.hide(shown.split("[?;(]", 2)[0]))
                .orElse(HIDDEN);
    }

    /** Returns the value of a setting with {@code ***} in place of its secrets, or of all of a malformed address. */
    public static String masked(String value) {
        return withAccountAs(HIDDEN + "@", value).map(SecretMasking::hide).orElse(HIDDEN);
    }

    private static boolean isWellFormed(String address) {
        return withAccountAs("", address).isPresent();
    }

    /** Empty if the address is malformed. */
    private static Optional<String> withAccountAs(String replacement, String given) {
        String address = given.strip();
        if (WITHOUT_ACCOUNT.matcher(address).matches()) {
            return Optional.of(address);
        }
        String start = address.split("[?;]", 2)[0];
        if (!start.contains("//")) {
            boolean isClear = !start.contains("@") && explainsAt(address.substring(start.length()));
            return isClear ? Optional.of(address) : Optional.empty();
        }
        Matcher parts = OF_SERVER.matcher(address);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String parameters = Objects.requireNonNullElse(parts.group("parameters"), "");
        boolean followsDatabase =
                address.startsWith("jdbc:") && parts.group("path") != null && parameters.matches("(?s)[?;][^@]*=.*");
        if (!followsDatabase && !explainsAt(parameters)) {
            return Optional.empty();
        }
        return Optional.of(parts.group("scheme")
                + (parts.group("account") == null ? "" : replacement)
                + address.substring(parts.start("hosts")));
    }

    private static boolean explainsAt(String parameters) {
        return !parameters.contains("@") || NAMED_VALUE.matcher(parameters).matches();
    }
}
