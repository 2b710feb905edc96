package io.coordkit.etcd.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Credentials;
import io.coordkit.config.internal.PercentEncoding;
import io.coordkit.internal.logging.Addresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The addresses of the members of an etcd cluster, and the account in their URI. Immutable.
 *
 * <p>This class parses the text itself. {@link URI} does not split several hosts, and accepts an IPv6 address only as a
 * single host.
 */
public final class EtcdAddress {
    private static final int DEFAULT_PORT = 2379;
    private static final String FORM = "etcd URI must look like etcd://[user:password@]host[:port][,host[:port]...]";
    private static final Pattern PARTS = Pattern.compile("(?<scheme>etcds?)://"
            + "(?:(?<user>[^:]*)(?::(?<password>.*))?@)?(?<members>[^@/?#]*)(?<path>/[^@?#]*)?(?:[?#][^@]*)?");

    private final boolean tls;
    private final List<URI> endpoints;
    private final String user;
    private final String password;

    private EtcdAddress(boolean tls, List<URI> endpoints, String user, String password) {
        this.tls = tls;
        this.endpoints = endpoints;
        this.user = user;
        this.password = password;
    }

    /**
     * Parses a URI.
     *
     * @throws ConfigurationException if it is malformed. The message quotes at most its scheme
     */
    public static EtcdAddress parse(String uri) {
        Addresses.check("etcd URI", uri);
        Matcher parts = PARTS.matcher(uri);
        if (!parts.matches()) {
            Matcher scheme = Pattern.compile("(\\w+)://").matcher(uri);
            throw new ConfigurationException(FORM + (scheme.lookingAt() ? ", has the scheme " + scheme.group(1) : ""));
        }
        String path = parts.group("path");
        if (path != null && !path.equals("/")) {
            throw new ConfigurationException(
                    FORM + ", but has a path. For a prefix of all keys, use the setting key-prefix");
        }
        boolean tls = parts.group("scheme").equals("etcds");
        List<URI> endpoints = Arrays.stream(parts.group("members").split(",", -1))
                .map(member -> endpoint(tls, member))
                .toList();
        return new EtcdAddress(tls, endpoints, decoded(parts, "user"), decoded(parts, "password"));
    }

    private static URI endpoint(boolean tls, String member) {
        try {
            URI uri = new URI((tls ? "https://" : "http://") + member);
            if (uri.getHost() != null) {
                return uri.getPort() >= 0 ? uri : new URI(uri + ":" + DEFAULT_PORT);
            }
        } catch (URISyntaxException malformed) { // not passed on, because it quotes the text
            throw new ConfigurationException(FORM + ", but has an invalid host or port");
        }
        throw new ConfigurationException(FORM + ", but has an invalid host or port");
    }

    private static String decoded(Matcher parts, String name) {
        String text = parts.group(name);
        try {
            return text == null ? "" : PercentEncoding.decode(text);
        } catch (IllegalArgumentException e) {
            // Without the cause, which shows a part of the text.
            throw new ConfigurationException("The " + name + " in the etcd URI has a percent sign. Write it as %25");
        }
    }

    boolean tls() {
        return tls;
    }

    /** Returns one URI for each member, with a port. */
    public List<URI> endpoints() {
        return endpoints;
    }

    /** Returns the account from this URI and the settings. It has both a user and a password, or neither. */
    Credentials account(Settings settings, String keyStart) {
        Credentials account = Credentials.of(settings, keyStart, user, password);
        boolean hasUser = account.user().isPresent();
        if (hasUser != account.password().isPresent()) {
            throw new ConfigurationException(this
                    + (hasUser ? " has a user without a password" : " has a password without a user")
                    + ". Write it into the URI, or set "
                    + settings.fullKey(keyStart + (hasUser ? "password" : "user")));
        }
        return account;
    }

    /** Returns the URI without its password. */
    public String withoutPassword() {
        return (tls ? "etcds://" : "etcd://") + (user.isEmpty() ? "" : user + "@") + members();
    }

    private String members() {
        return endpoints.stream().map(URI::getAuthority).collect(Collectors.joining(","));
    }

    /** Returns the hosts and ports, without user and password. */
    @Override
    public String toString() {
        return "etcd at " + members();
    }
}
