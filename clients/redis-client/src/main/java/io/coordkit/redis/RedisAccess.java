package io.coordkit.redis;

/**
 * A connection to Redis that locks, fences and ID stores can share. Create it in the module of your Redis client
 * library, for example with {@code LettuceRedis.of} in {@code redis-lettuce}. Then pass it to the methods named
 * {@code on} of the lock and ID modules. Close it after everything that uses it. Thread-safe.
 *
 * <p>Only Coordkit implements this interface.
 */
public interface RedisAccess extends AutoCloseable {

    /** Closes the connections that Coordkit has opened. A client that belongs to the caller stays open. */
    @Override
    void close();
}
