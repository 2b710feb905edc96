package io.coordkit.spring;

import io.coordkit.lock.LockClient;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * A {@link LockRegistry} for Spring Integration, whose locks are those of a {@link LockClient}. The text of the key is
 * the name of the lock. With Spring Integration 7, each lock is a {@code DistributedLock}, whose TTL is a
 * {@linkplain io.coordkit.lock.Mutex#withLease lease}. Without a TTL, the watchdog renews the lock. Thread-safe.
 */
final class LockClientRegistry implements LockRegistry {
    private final LockClient locks;

    /** Uses this client, which the caller closes. */
    public LockClientRegistry(LockClient locks) {
        this.locks = locks;
    }

    @Override
    public Lock obtain(Object lockKey) {
        return DistributedLockProxy.of(locks.mutex(lockKey.toString()));
    }
}
