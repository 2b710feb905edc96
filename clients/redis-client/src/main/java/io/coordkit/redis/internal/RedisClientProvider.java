package io.coordkit.redis.internal;

import java.util.Optional;

/**
 * Opens connections by URI through one client library. {@link RedisClients} finds the implementations with
 * {@link java.util.ServiceLoader}.
 */
public interface RedisClientProvider {

    /** The name of the client library in the setting {@code client}, in lower case. */
    String name();

    /** Whether the client library is on the class path. */
    boolean isAvailable();

    /**
     * Connects to Redis. The connection uses only daemon threads, so that a program can end without closing it.
     *
     * @throws io.coordkit.BackendUnreachableException if Redis does not answer, or rejects the login. The message is
     *     the reason in one short line
     */
    RedisConnection open(RedisAddress address, ConnectionOptions options);

    /**
     * Returns a connection through a client of the caller, which stays open when the connection is closed. Empty if the
     * object is no client of this library.
     */
    Optional<RedisConnection> using(Object client);
}
