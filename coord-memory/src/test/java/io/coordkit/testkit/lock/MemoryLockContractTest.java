package io.coordkit.testkit.lock;

import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.LockBackend;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The lock contract, with a new store for each test. */
class MemoryLockContractTest extends LockBackendContract {
    private final MemoryLocks store = MemoryLocks.create();

    @Override
    protected LockBackend openBackend() {
        return store.backend();
    }

    @Override
    protected boolean takesTurns() {
        return true;
    }

    @Override
    protected boolean queuesInOrder() {
        return true;
    }

    @Override
    protected void loseFromStore(String name) {
        store.forget(name);
    }

    @Override
    protected Optional<OwnStore> startOwnStore() {
        return Optional.of(new OwnMemory(UnaryOperator.identity()));
    }
}
