package io.coordkit.internal.concurrent;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens a connection to a store at its first use. If that fails, the next use tries again. Thread-safe. */
public final class LazyStoreConnection<T> implements Supplier<T>, AutoCloseable {
    private final ReentrantLock lock = new ReentrantLock();
    private final Supplier<T> open;
    private final Consumer<T> close;
    private @Nullable T opened;
    private boolean isClosed;

    public LazyStoreConnection(Supplier<T> open, Consumer<T> close) {
        this.open = open;
        this.close = close;
    }

    @Override
    public T get() {
        lock.lock();
        try {
            if (isClosed) {
                throw new IllegalStateException("The connection to the store is closed");
            }
            if (opened == null) {
                opened = open.get();
            }
            return opened;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (!isClosed && opened != null) {
                close.accept(opened);
            }
        } finally {
            isClosed = true;
            lock.unlock();
        }
    }
}
