package io.coordkit.benchmarks;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.testkit.server.RedisServer;
import java.util.ArrayList;
import java.util.List;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** The locks that users can take on Redis, several clients of each. Every client has connections of its own. */
final class RedisPeers implements AutoCloseable {
    private final RedisServer server = RedisServer.start();
    private final List<Runnable> open = new ArrayList<>();
    private final String uri;

    RedisPeers(Network network) {
        uri = "redis://" + network.address(server);
    }

    /** Opened by its URI alone, so Coordkit creates a Redisson client. */
    LockClient locksWithDefaults() {
        LockClient locks = Locks.open(uri);
        open.add(locks::close);
        return locks;
    }

    /** A new client with Redisson's default settings. */
    RedissonClient redisson() {
        Config config = new Config();
        config.useSingleServer().setAddress(uri);
        RedissonClient redisson = Redisson.create(config);
        open.add(redisson::shutdown);
        return redisson;
    }

    /** Redisson's own lock. */
    Pair rLock() {
        RedissonClient redisson = redisson();
        return (name, held) -> Pair.lockAndUnlock(redisson.getLock("redisson:" + name), held);
    }

    /** The lock of Spring Integration, with its default type. */
    Pair springIntegration() {
        LettuceConnectionFactory factory =
                new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(uri));
        factory.afterPropertiesSet();
        factory.start();
        RedisLockRegistry registry = new RedisLockRegistry(factory, "spring");
        open.add(registry::destroy);
        open.add(factory::destroy);
        return (name, held) -> Pair.lockAndUnlock(registry.obtain(name), held);
    }

    @Override
    public void close() {
        open.forEach(Runnable::run);
        server.close();
    }
}
