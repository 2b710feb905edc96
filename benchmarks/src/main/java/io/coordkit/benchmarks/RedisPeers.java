package io.coordkit.benchmarks;

import io.coordkit.config.Settings;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.lock.redis.RedisLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.server.RedisServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** The locks that users can take on Redis, several clients of each. Every client has connections of its own. */
final class RedisPeers implements AutoCloseable {
    private static final Settings OVER_LETTUCE = new Settings("", Map.of("client", "lettuce"));

    private final RedisServer server = RedisServer.start();
    private final List<Runnable> open = new ArrayList<>();
    private final String uri;

    RedisPeers(Network network) {
        uri = "redis://" + network.address(server);
    }

    Pair coordkitOverLettuce() {
        return Pair.of(locksOverLettuce());
    }

    Pair coordkitOverRedisson() {
        return Pair.of(locksOverRedisson());
    }

    LockClient locksOverLettuce() {
        LockClient locks = Locks.open(uri, OVER_LETTUCE, CoordObserver.NONE);
        open.add(locks::close);
        return locks;
    }

    /** Opened by its URI alone, so Coordkit creates a Redisson client. */
    LockClient locksWithDefaults() {
        LockClient locks = Locks.open(uri);
        open.add(locks::close);
        return locks;
    }

    LockClient locksOverRedisson() {
        LockClient locks = RedisLocks.using(redisson());
        open.add(0, locks::close);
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

    /** The lock of Spring Integration, which is woken by messages instead of asking again and again. */
    Pair springIntegration() {
        return springIntegration(RedisLockRegistry.RedisLockType.PUB_SUB_LOCK);
    }

    Pair springIntegration(RedisLockRegistry.RedisLockType type) {
        LettuceConnectionFactory factory =
                new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(uri));
        factory.afterPropertiesSet();
        factory.start();
        RedisLockRegistry registry = new RedisLockRegistry(factory, "spring");
        registry.setRedisLockType(type);
        open.add(registry::destroy);
        open.add(factory::destroy);
        return (name, held) -> Pair.lockAndUnlock(registry.obtain(name), held);
    }

    /**
     * The scripts of the lock, called through Lettuce without anything else. This is the least that a lock can cost.
     */
    Pair bareScripts() {
        BareScripts scripts = new BareScripts(uri);
        open.add(scripts::close);
        return (name, held) -> scripts.pair(name);
    }

    /** A local lock that threads get in the order of their arrival, as those of one lock client do. */
    static Pair fairLocalLock() {
        Lock lock = new ReentrantLock(true);
        return (name, held) -> Pair.lockAndUnlock(lock, held);
    }

    /** One message for each hand-over between these clients, and nothing else. */
    Rounds.Workers bareMessages(int clients) {
        BareMessages messages = new BareMessages(uri, clients);
        open.add(messages::close);
        return messages::of;
    }

    @Override
    public void close() {
        open.forEach(Runnable::run);
        server.close();
    }
}
