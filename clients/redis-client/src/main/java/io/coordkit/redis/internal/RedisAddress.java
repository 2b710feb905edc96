package io.coordkit.redis.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Credentials;
import io.coordkit.config.internal.PercentEncoding;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.internal.logging.Addresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The address of a Redis server, a group of sentinels or a cluster. {@link #parse} reads the URIs of locks, which can
 * have all these forms. {@link ServerUris} reads the URIs of single servers.
 *
 * <p>This class parses the list of hosts itself. {@link URI} does not split several hosts, and accepts an IPv6 address
 * only as a single host.
 *
 * @param nodes the host and port of the server, of each sentinel, or of some nodes of the cluster
 * @param masterName the name of the primary in the configuration of the sentinels; empty without sentinels
 * @param user the user in the URI
 * @param password the password in the URI
 * @param configured the account from {@link #withLogin}; null if only the URI has been read
 */
public record RedisAddress(
        Topology topology,
        boolean tls,
        List<String> nodes,
        String masterName,
        int database,
        @Nullable String user,
        @Nullable String password,
        @Nullable Credentials configured) {
    /** The schemes of the URIs that {@link #parse} reads. */
    public static final Set<String> SCHEMES =
            Set.of("redis", "rediss", "redis+sentinel", "rediss+sentinel", "redis+cluster", "rediss+cluster");

    private static final int MAX_PORT = 65_535;

    /** An address whose account is the one in its URI. */
    public RedisAddress(
            Topology topology,
            boolean tls,
            List<String> nodes,
            String masterName,
            int database,
            @Nullable String user,
            @Nullable String password) {
        this(topology, tls, nodes, masterName, database, user, password, null);
    }

    /** Whether the address is that of a single server, of sentinels or of a cluster. */
    public enum Topology {
        STANDALONE(6379, "redis://[[user:]password@]host[:port][/database]"),
        SENTINEL(26379, "redis+sentinel://[[user:]password@]host[:port][,host[:port]...]/master-name[/database]"),
        CLUSTER(6379, "redis+cluster://[[user:]password@]host[:port][,host[:port]...]");

        private final int defaultPort;
        private final String form;

        Topology(int defaultPort, String form) {
            this.defaultPort = defaultPort;
            this.form = form;
        }

        ConfigurationException refuse(String because) {
            return new ConfigurationException("Redis URI must look like " + form + ", " + because);
        }
    }

    /**
     * Parses the URI of a server, of sentinels or of a cluster.
     *
     * @throws ConfigurationException if the URI is malformed. The message quotes no part of it
     */
    public static RedisAddress parse(String uri) {
        try {
            return of(new URI(uri));
        } catch (URISyntaxException e) { // the message and the cause leave out the URI, which may contain a password
            throw new ConfigurationException("Redis URI is malformed: " + e.getReason() + " at index " + e.getIndex());
        }
    }

    /** As {@link #parse}. */
    public static RedisAddress of(URI uri) {
        String scheme = uri.getScheme() == null ? null : uri.getScheme().toLowerCase(Locale.ROOT);
        if (scheme == null || !SCHEMES.contains(scheme)) {
            throw Topology.STANDALONE.refuse(
                    "or have one of the schemes " + SCHEMES.stream().sorted().toList());
        }
        Topology topology = scheme.endsWith("+sentinel")
                ? Topology.SENTINEL
                : scheme.endsWith("+cluster") ? Topology.CLUSTER : Topology.STANDALONE;
        Addresses.check("Redis URI", uri.toString());
        String authority = uri.getRawAuthority();
        if (authority == null) {
            throw topology.refuse("has no host");
        }
        if (uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw topology.refuse("has something after '?' or '#'");
        }
        int at = authority.lastIndexOf('@');
        List<String> nodes = nodes(topology, authority.substring(at + 1));
        List<String> path = path(uri);
        String masterName = "";
        if (topology == Topology.SENTINEL) {
            if (path.isEmpty()) {
                throw topology.refuse("has no master-name");
            }
            masterName = path.get(0);
            path = path.subList(1, path.size());
        }
        String user = at < 0 ? null : authority.substring(0, at);
        int colon = user == null ? -1 : user.indexOf(':');
        return new RedisAddress(
                topology,
                scheme.startsWith("rediss"),
                nodes,
                masterName,
                database(topology, path),
                user != null && colon > 0 ? PercentEncoding.decode(user.substring(0, colon)) : null,
                user != null ? password(topology, user.substring(colon + 1)) : null);
    }

    private static List<String> nodes(Topology topology, String hosts) {
        List<String> nodes = new ArrayList<>();
        for (String host : hosts.split(",", -1)) {
            nodes.add(node(topology, host));
        }
        if (topology == Topology.STANDALONE && nodes.size() > 1) {
            throw topology.refuse("but has several hosts. These are for +sentinel and +cluster");
        }
        return List.copyOf(nodes);
    }

    private static String node(Topology topology, String host) {
        try {
            URI uri = new URI("redis://" + host);
            if (uri.getHost() != null && uri.getRawPath().isEmpty() && uri.getPort() <= MAX_PORT) {
                return uri.getHost() + ":" + (uri.getPort() < 0 ? topology.defaultPort : uri.getPort());
            }
        } catch (URISyntaxException malformed) {
            throw topology.refuse("but has an invalid host or port");
        }
        throw topology.refuse("but has an invalid host or port");
    }

    private static List<String> path(URI uri) {
        return Arrays.stream(uri.getPath().split("/", -1))
                .filter(part -> !part.isEmpty())
                .toList();
    }

    private static int database(Topology topology, List<String> path) {
        if (path.isEmpty()) {
            return 0;
        }
        String text = String.join("/", path);
        if (topology == Topology.CLUSTER) {
            throw topology.refuse("but has a path");
        }
        try {
            int database = Integer.parseInt(text);
            if (database >= 0) {
                return database;
            }
        } catch (NumberFormatException e) {
            throw topology.refuse("but has an invalid database");
        }
        throw topology.refuse("but has an invalid database");
    }

    private static String password(Topology topology, String raw) {
        if (raw.isEmpty()) {
            throw topology.refuse("has a user without a password");
        }
        return PercentEncoding.decode(raw);
    }

    /**
     * Adds the settings {@code user}, {@code password} and {@code password-file}.
     *
     * @param keyStart the prefix before these keys, such as {@code worker-}; may be empty
     * @throws ConfigurationException if the settings contradict the URI, or name a user without a password
     */
    public RedisAddress withLogin(Settings settings, String keyStart) {
        Credentials login = Credentials.of(settings, keyStart, user, password);
        if (login.password().isPresent()) {
            return new RedisAddress(topology, tls, nodes, masterName, database, user, password, login);
        }
        // The client would log in as the default user.
        if (StoreSetting.USER.after(keyStart).find(settings).isPresent()) {
            throw new ConfigurationException(settings.fullKey(keyStart + "user") + " is set, but no password. Set "
                    + settings.fullKey(keyStart + "password") + " or " + settings.fullKey(keyStart + "password-file"));
        }
        return this;
    }

    /** The account at the servers that store the data. */
    public Credentials login() {
        return configured == null ? Credentials.fixed(user, password) : configured;
    }

    /** The URI of each node, {@code redis://host:port} or {@code rediss://host:port}. */
    public List<String> uris() {
        return nodes.stream()
                .map(node -> (tls ? "rediss://" : "redis://") + node)
                .toList();
    }

    /** The URI without user, password and database. */
    @Override
    public String toString() {
        String scheme = tls ? "rediss" : "redis";
        String all = String.join(",", nodes);
        return "Redis at "
                + switch (topology) {
                    case STANDALONE -> scheme + "://" + all;
                    case SENTINEL -> scheme + "+sentinel://" + all + "/" + masterName;
                    case CLUSTER -> scheme + "+cluster://" + all;
                };
    }
}
