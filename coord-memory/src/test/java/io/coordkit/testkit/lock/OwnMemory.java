package io.coordkit.testkit.lock;

import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.lock.spi.LockBackend;
import java.util.function.UnaryOperator;

/** A store in memory for one test. */
class OwnMemory implements OwnStore {
    final MemoryLocks store = MemoryLocks.create();
    private final UnaryOperator<LockBackend> face;

    /** @param face wraps each backend of the store */
    OwnMemory(UnaryOperator<LockBackend> face) {
        this.face = face;
    }

    @Override
    public LockBackend open() {
        return face.apply(store.backend());
    }

    @Override
    public String address() {
        return store.toString();
    }

    @Override
    public void stop() {
        store.stop();
    }

    @Override
    public void start() {
        store.start();
    }

    /** A store in this process cannot hang, so it is stopped. */
    @Override
    public void pause() {
        stop();
    }

    @Override
    public void resume() {
        start();
    }

    @Override
    public void close() {
        store.stop();
    }
}
