package io.coordkit.samples.discovery;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of the store in which services register: {@code etcd://HOST:PORT[,HOST:PORT...][/SERVICE]} or
 * {@code zookeeper://HOST:PORT[,HOST:PORT...][/SERVICE]}.
 *
 * @param servers each with its port
 * @param service the name of a service in the store, if the URI has one
 */
public record StoreUri(Kind kind, List<String> servers, Optional<String> service) {
    private static final String HOST_AND_PORT = "(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:]+]):[0-9]{1,5}";
    private static final int MAX_PORT = 65_535;
    private static final Pattern FORMAT = Pattern.compile(
            "(etcd|zookeeper)://(" + HOST_AND_PORT + "(?:," + HOST_AND_PORT + ")*)(?:/([A-Za-z0-9._-]+)?)?");

    /** The kind of store. */
    public enum Kind {
        ETCD,
        ZOOKEEPER;

        /** The scheme of the URI. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Copies the list. */
    public StoreUri {
        servers = List.copyOf(servers);
    }

    /** Whether the text begins like the URI of a store. */
    public static boolean isStore(String text) {
        return Arrays.stream(Kind.values()).anyMatch(kind -> text.startsWith(kind + ":"));
    }

    /**
     * Parses a URI with or without a service.
     *
     * @throws IllegalArgumentException if the URI is malformed
     */
    public static StoreUri parse(String text) {
        Matcher matcher = FORMAT.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "must look like etcd://HOST:PORT/SERVICE or zookeeper://HOST:PORT/SERVICE,"
                            + " without a user and a password");
        }
        List<String> servers = List.of(matcher.group(2).split(","));
        for (String server : servers) {
            int port = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
            if (port < 1 || port > MAX_PORT) {
                throw new IllegalArgumentException("the port must be from 1 to " + MAX_PORT + ", was " + server);
            }
        }
        return new StoreUri(
                Kind.valueOf(matcher.group(1).toUpperCase(Locale.ROOT)),
                servers,
                Optional.ofNullable(matcher.group(3)));
    }

    /**
     * Parses a URI that must name a service.
     *
     * @throws IllegalArgumentException if the URI is malformed, or has no service
     */
    public static StoreUri parseService(String text) {
        StoreUri uri = parse(text);
        uri.requiredService();
        return uri;
    }

    /** @throws IllegalArgumentException if the URI has no service */
    String requiredService() {
        return service.orElseThrow(
                () -> new IllegalArgumentException("must end with the name of a service, for example " + kind + "://"
                        + String.join(",", servers) + "/inventory"));
    }

    /** The URI of a service in the same store. */
    public String of(String name) {
        return kind + "://" + String.join(",", servers) + "/" + name;
    }

    /** The store without the service, for messages. */
    @Override
    public String toString() {
        return kind + " at " + String.join(",", servers);
    }
}
