package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.ReadWriteMutex;

/** The locks with {@code coordkit.enabled=false}. The application starts, but no code runs that needs a lock. */
final class SwitchedOffLocks implements LockClient {

    private static ConfigurationException refusal(String what) {
        return new ConfigurationException("Cannot use " + what + ", because coordkit.enabled is false. Remove that"
                + " setting. In a test, you can also add @InMemoryLocksAndIds");
    }

    @Override
    public Mutex mutex(String name) {
        throw refusal("the lock '" + LogText.excerpt(name) + "'");
    }

    @Override
    public ReadWriteMutex readWrite(String name) {
        throw refusal("the lock '" + LogText.excerpt(name) + "'");
    }

    @Override
    public LockAdmin admin() {
        throw refusal("locks");
    }

    @Override
    public LockGuarantees guarantees() {
        throw refusal("locks");
    }

    @Override
    public void close() {}
}
