package io.coordkit.redis.internal;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.Credentials;
import io.coordkit.config.internal.TlsKeys;
import io.coordkit.config.internal.TlsSettings;
import java.time.Duration;
import java.util.Optional;

/**
 * How to connect to Redis by URI. Immutable.
 *
 * @param tls the certificates for connections with TLS
 * @param sentinelLogin the account at sentinels
 * @param client the name of the client library; empty for the first one that is available
 */
public record ConnectionOptions(Limits limits, TlsSettings tls, Credentials sentinelLogin, Optional<String> client) {

    /**
     * Limits for the client library.
     *
     * @param callTimeout how long to wait for the answer to a call
     * @param connectTimeout how long to wait for a connection
     * @param repeats whether a call that was not answered is sent once more
     * @param connections how many connections the library may open to each server, if it needs several
     * @param threads how many threads the library may use
     */
    public record Limits(
            Duration callTimeout, Duration connectTimeout, boolean repeats, int connections, int threads) {}

    /** Options without a login for sentinels. */
    public ConnectionOptions(Limits limits, TlsSettings tls, Optional<String> client) {
        this(limits, tls, Credentials.NONE, client);
    }

    /**
     * Reads the settings for TLS, for the account at sentinels, and {@code client}.
     *
     * @param keyStart the prefix before each key, such as {@code worker-}; may be empty
     * @throws io.coordkit.ConfigurationException if a setting is unusable, or needs TLS and the address has none
     */
    public static ConnectionOptions of(Limits limits, RedisAddress address, Settings settings, String keyStart) {
        TlsSettings tls = TlsKeys.read(settings, keyStart);
        if (!address.tls()) {
            TlsKeys.refuse(settings, keyStart, address.toString(), "make the URI begin with rediss instead of redis");
        }
        Credentials sentinelLogin = Credentials.of(settings, keyStart + "sentinel-", null, null);
        return new ConnectionOptions(limits, tls, sentinelLogin, RedisClients.chosen(settings, keyStart));
    }
}
