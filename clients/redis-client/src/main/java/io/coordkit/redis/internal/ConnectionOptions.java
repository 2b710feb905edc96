package io.coordkit.redis.internal;

import io.coordkit.config.TlsSettings;
import java.time.Duration;
import java.util.Optional;

/**
 * How to connect to Redis by URI. Immutable.
 *
 * @param tls the certificates for connections with TLS
 * @param sentinelUser the user for the login at sentinels; empty for the default user
 * @param sentinelPassword the password for the login at sentinels; empty for none
 * @param client the name of the client library; empty for the first one that is available
 */
public record ConnectionOptions(
        Limits limits,
        TlsSettings tls,
        Optional<String> sentinelUser,
        Optional<String> sentinelPassword,
        Optional<String> client) {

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
        this(limits, tls, Optional.empty(), Optional.empty(), client);
    }
}
