package io.coordkit.lock;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.internal.engine.LockArguments;
import io.coordkit.lock.internal.engine.LockEngine;
import io.coordkit.lock.spi.LockBackend;
import java.util.Set;

/** The {@link LockClient} for all backends. Its {@link LockEngine} runs the locks. Thread-safe. */
final class BackendLockClient implements LockClient {
    private final LockBackend backend;
    private final LockEngine engine;
    private final LeaderLookup leaders = new LeaderLookup();

    BackendLockClient(LockBackend backend, LockOptions options, LockRuntime runtime) {
        this.backend = backend;
        this.engine = new LockEngine(backend, options, runtime, LockException::detail);
    }

    @Override
    public Mutex mutex(String name) {
        return engine.mutex(LockArguments.check(name));
    }

    @Override
    public ReadWriteMutex readWrite(String name) {
        LockArguments.check(name);
        if (backend.readWrite().isEmpty()) {
            guarantees().require(Set.of(LockGuarantee.READ_WRITE));
        }
        return new ReadWriteMutex(engine.readLock(name), engine.writeLock(name));
    }

    @Override
    public LockAdmin admin() {
        String name = backend.name();
        return backend.admin()
                .map(admin -> new LockAdmin(name, admin, engine.observer(), leaders))
                .orElseThrow(() ->
                        new ConfigurationException("Lock backend '" + name + "' does not support lock administration"));
    }

    @Override
    public LockGuarantees guarantees() {
        return backend.guarantees();
    }

    @Override
    public void close() {
        engine.close();
    }
}
