package io.coordkit.moving;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.etcd.EtcdLocks;
import io.coordkit.lock.redis.RedisLocks;
import io.coordkit.lock.zookeeper.ZooKeeperLocks;
import io.coordkit.testkit.server.Servers;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** Both libraries use the same server, and the same name for their lock. */
@Tag("compatibility")
class LocksTest {
    private static final String NAME = "sku:4711";

    interface Call {
        void run() throws Exception;
    }

    /** The two libraries in one instance. */
    record Libraries(Call acquireOld, Call releaseOld, LockClient locks)
            implements ComingFromExample.OldLock, AutoCloseable {
        @Override
        public void lock() throws Exception {
            acquireOld.run();
        }

        @Override
        public void unlock() throws Exception {
            releaseOld.run();
        }

        @Override
        public void close() {
            locks.close();
        }
    }

    abstract static class FromLock extends RollingDeploy {
        abstract Libraries connect();

        @Override
        Instance oldVersion() {
            Libraries both = closedLater(connect());
            return holding(both::lock, both::unlock);
        }

        @Override
        Instance intermediateVersion() {
            Libraries both = closedLater(connect());
            return work -> ComingFromExample.both(both, both.locks(), work);
        }

        @Override
        Instance finalVersion() {
            Lock lock = closedLater(connect()).locks().mutex(NAME).asReentrantLock();
            return holding(lock::lock, lock::unlock);
        }

        private static Instance holding(Call lock, Call unlock) {
            return work -> {
                lock.run();
                try {
                    work.run();
                } finally {
                    unlock.run();
                }
            };
        }
    }

    abstract static class FromReentrantLock extends FromLock {
        /** Takes both locks again and releases them, before it works. */
        @Override
        Instance intermediateVersion() {
            Instance once = super.intermediateVersion();
            return work -> once.run(() -> {
                assertDoesNotThrow(() -> once.run(() -> {}));
                work.run();
            });
        }
    }

    @Nested
    class FromRedisson extends FromReentrantLock {
        @Override
        Libraries connect() {
            Config config = new Config().setNettyThreads(2);
            config.useSingleServer().setAddress(Servers.shared().redis().uri()).setConnectionMinimumIdleSize(1);
            RedissonClient redisson = Redisson.create(config);
            closedLater((AutoCloseable) redisson::shutdown);
            Lock old = redisson.getLock(NAME);
            return new Libraries(old::lock, old::unlock, RedisLocks.using(redisson));
        }
    }

    @Nested
    class FromRedisLockRegistry extends FromReentrantLock {
        @Override
        Libraries connect() {
            String uri = Servers.shared().redis().uri();
            LettuceConnectionFactory connections =
                    new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(uri));
            connections.start();
            closedLater((AutoCloseable) connections::destroy);
            RedisLockRegistry registry = new RedisLockRegistry(connections, "locks");
            closedLater((AutoCloseable) registry::destroy);
            Lock old = registry.obtain(NAME);
            return new Libraries(old::lock, old::unlock, RedisLocks.connect(uri));
        }
    }

    @Nested
    class FromCurator extends FromReentrantLock {
        @Override
        Libraries connect() {
            CuratorFramework curator = curator();
            InterProcessMutex old = new InterProcessMutex(curator, "/" + NAME);
            return new Libraries(old::acquire, old::release, ZooKeeperLocks.using(curator));
        }
    }

    @Nested
    class FromJetcd extends FromLock {
        @Override
        Libraries connect() {
            Client etcd = closedLater(Client.builder()
                    .endpoints("http://" + Servers.shared().etcd().address())
                    .build());
            long lease = etcd.getLeaseClient().grant(300).join().getID();
            ByteSequence name = ByteSequence.from(NAME, StandardCharsets.UTF_8);
            AtomicReference<ByteSequence> key = new AtomicReference<>();
            return new Libraries(
                    () -> key.set(etcd.getLockClient().lock(name, lease).get().getKey()),
                    () -> etcd.getLockClient().unlock(key.get()).get(),
                    EtcdLocks.using(etcd));
        }
    }
}
