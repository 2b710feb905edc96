package io.coordkit.zookeeper.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Credentials;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.PercentEncoding;
import io.coordkit.internal.logging.Addresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of a ZooKeeper ensemble: {@code zk://[user:password@]host[:port][,host[:port]...][/chroot]}, or
 * {@code zks://} for TLS. Immutable.
 */
public final class ZooKeeperAddress {
    private static final Pattern SERVERS =
            Pattern.compile("(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+])(?::[0-9]{1,5})?(?:,(?!$)|$)");
    private static final Pattern PARTS = Pattern.compile("([a-z]+)://([^/]*@)?([^/@]*)(/.*)?");
    private static final Set<String> SCHEMES = Set.of("zk", "zks", "zookeeper");
    private static final String FORM =
            "ZooKeeper URI must look like zk://[user:password@]host[:port][,host[:port]...][/chroot]";

    private final boolean tls;
    private final String userInfo;
    private final String servers;
    private final String chroot;

    private ZooKeeperAddress(@Nullable String scheme, String authority, String path) {
        int at = authority.lastIndexOf('@');
        tls = "zks".equals(scheme);
        userInfo = authority.substring(0, Math.max(0, at));
        servers = authority.substring(at + 1);
        chroot = path.replaceAll("^/|/$", "");
        if (scheme == null
                || !SCHEMES.contains(scheme)
                || servers.isEmpty()
                || !SERVERS.matcher(servers).replaceAll("").isEmpty()) {
            throw new ConfigurationException(FORM);
        }
        if (path.contains("//")) {
            throw new ConfigurationException("ZooKeeper URI has an empty element in its path");
        }
    }

    /** Parses the URI of a lock store. */
    public static ZooKeeperAddress parse(String uri) {
        try {
            return of(new URI(uri));
        } catch (URISyntaxException e) { // the message and the cause leave out the URI, which may contain a password
            throw new ConfigurationException(
                    "ZooKeeper URI is malformed: " + e.getReason() + " at index " + e.getIndex());
        }
    }

    /** Returns the address in the URI of a lock store. */
    public static ZooKeeperAddress of(URI uri) {
        Addresses.check("ZooKeeper URI", uri.toString());
        return new ZooKeeperAddress(
                uri.getScheme(),
                Objects.requireNonNullElse(uri.getRawAuthority(), ""),
                Objects.requireNonNullElse(uri.getPath(), ""));
    }

    /**
     * Parses the URI of a worker store. Its chroot is not percent-decoded, because the records of earlier versions are
     * stored under that literal path. As in those versions, the list of servers may contain blanks and end in a comma.
     * A chroot with an {@code @} needs an empty account, as in {@code zk://@host/a@b}.
     */
    public static ZooKeeperAddress parseLiterally(String uri) {
        Addresses.check("ZooKeeper URI", uri);
        Matcher parts = PARTS.matcher(uri);
        if (!parts.matches()) {
            throw new ConfigurationException(FORM);
        }
        String servers = String.join(",", parts.group(3).strip().split("\\s*,[\\s,]*", 0));
        return new ZooKeeperAddress(
                parts.group(1),
                Objects.requireNonNullElse(parts.group(2), "") + servers,
                Objects.requireNonNullElse(parts.group(4), ""));
    }

    boolean tls() {
        return tls;
    }

    /** The servers in the form of Curator's connect string. */
    public String servers() {
        return servers;
    }

    /** The prefix of all paths, without slashes at its ends; empty if there is none. */
    String chroot() {
        return chroot;
    }

    /** The whole path of the node below which Coordkit stores everything, with the chroot and the key prefix. */
    public String top(Settings settings, String keyStart) {
        return (chroot.isEmpty() ? "" : "/" + chroot)
                + KeyPrefix.of(settings, keyStart).path("/coordkit");
    }

    /** Returns the account from this address and the settings. It has a user and a password, or neither. */
    Credentials credentials(Settings settings, String keyStart) {
        String[] parts = userInfo.split(":", 2);
        Credentials account = Credentials.of(
                settings,
                keyStart,
                PercentEncoding.decode(parts[0]),
                parts.length > 1 ? PercentEncoding.decode(parts[1]) : null);
        if (account.user().isPresent() != account.password().isPresent()) {
            throw new ConfigurationException(this + " needs both a user and a password, or neither. Add the "
                    + (account.user().isPresent() ? "password" : "user") + " to the URI, or set "
                    + settings.fullKey(keyStart + (account.user().isPresent() ? "password" : "user")));
        }
        return account;
    }

    /** The servers, without user and password. */
    @Override
    public String toString() {
        return "ZooKeeper at " + servers;
    }
}
