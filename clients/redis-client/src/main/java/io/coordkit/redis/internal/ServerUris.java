package io.coordkit.redis.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.PercentEncoding;
import io.coordkit.internal.logging.Addresses;
import io.coordkit.redis.internal.RedisAddress.Topology;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Parses the URIs of single Redis servers. Error messages quote no part of a URI. */
public final class ServerUris {
    private static final int DEFAULT_PORT = 6379;

    private ServerUris() {}

    /**
     * Parses the URI of one server, which begins with {@code redis://}, or with {@code rediss://} for TLS.
     *
     * @param what names the URI in error messages, for example {@code Redis URI}
     */
    public static RedisAddress parse(String uri, String what) {
        String form = what + " must look like redis://[[user:]password@]host[:port][/database]";
        URI parsed = parsed(uri, form);
        String scheme = scheme(parsed);
        if (!List.of("redis", "rediss").contains(scheme) || parsed.getRawAuthority() == null) {
            throw new ConfigurationException(form + ", but has another scheme or no host");
        }
        List<RedisAddress> one = split(parsed, scheme.equals("rediss"), form);
        if (one.size() != 1) {
            throw new ConfigurationException(form + ", has " + one.size() + " hosts");
        }
        return one.get(0);
    }

    /**
     * Parses a URI that lists several servers. All have the same user, password and database.
     *
     * @param form describes the right form in error messages
     */
    public static List<RedisAddress> split(URI uri, boolean tls, String form) {
        Addresses.check("Redis URI", uri.toString());
        String authority = uri.getRawAuthority();
        int at = authority.lastIndexOf('@');
        String credentials = at < 0 ? "" : authority.substring(0, at);
        int colon = credentials.indexOf(':');
        String user = colon > 0 ? PercentEncoding.decode(credentials.substring(0, colon)) : null;
        String password = at < 0 ? null : PercentEncoding.decode(credentials.substring(colon + 1));
        List<RedisAddress> servers = new ArrayList<>();
        for (String host : authority.substring(at + 1).split(",", -1)) {
            servers.add(new RedisAddress(
                    Topology.STANDALONE, tls, List.of(node(host, form)), "", database(uri, form), user, password));
        }
        return servers;
    }

    /** The scheme in lower case, or an empty text if the URI has none. */
    public static String scheme(URI uri) {
        return uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
    }

    private static String node(String host, String form) {
        String hint = form + ", but has an invalid host or port";
        URI uri = parsed("redis://" + host, hint);
        if (uri.getHost() == null) {
            throw new ConfigurationException(hint);
        }
        return uri.getHost() + ":" + (uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort());
    }

    private static int database(URI uri, String form) {
        String path = uri.getPath();
        if (path == null || path.length() < 2) {
            return 0;
        }
        try {
            return Integer.parseInt(path.substring(1));
        } catch (NumberFormatException e) { // not passed on, because it quotes the text
            throw new ConfigurationException(form + ", but has an invalid database");
        }
    }

    private static URI parsed(String uri, String form) {
        try {
            return new URI(uri);
        } catch (URISyntaxException e) { // the message and the cause leave out the URI, which may contain a password
            throw new ConfigurationException(form + ": " + e.getReason() + " at index " + e.getIndex());
        }
    }
}
