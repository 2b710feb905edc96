package io.coordkit.redis.internal;

import java.util.concurrent.CompletionStage;

/** Opens connections to single primaries, apart from those that a {@link RedisConnection} shares. Thread-safe. */
public interface DirectAccess {

    /**
     * Returns the name of the primary that stores a key. In a cluster, it has the form {@code host:port}.
     *
     * @param key the key's {@linkplain RedisConnection#nameInRedis name in Redis}
     * @throws io.coordkit.BackendUnreachableException if no such primary is known
     */
    String primaryOf(String key);

    /**
     * Opens a connection, which the caller closes. Does not block.
     *
     * @param primary a name from {@link #primaryOf}, or the address in a redirect
     */
    CompletionStage<DirectConnection> connect(String primary);
}
