package io.coordkit.lock.redlock;

import io.coordkit.ConfigurationException;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.ServerUris;
import java.net.URI;
import java.util.List;

/** Parses the URI that lists all nodes. */
final class RedlockUri {
    private static final String FORM =
            "Redlock URI must look like redlock://[[user:]password@]host[:port],host[:port],host[:port][/database]";

    private RedlockUri() {}

    /**
     * Returns the address of each node. The URI begins with {@code redlock://}, or with {@code redlocks://} for TLS.
     * All nodes have the same user and password.
     */
    static List<RedisAddress> parse(URI uri) {
        String scheme = ServerUris.scheme(uri);
        if (!List.of("redlock", "redlocks").contains(scheme) || uri.getRawAuthority() == null) {
            throw new ConfigurationException(FORM + ", but has another scheme or no host");
        }
        return ServerUris.split(uri, scheme.equals("redlocks"), FORM);
    }
}
