package io.coordkit.lock;

import java.util.function.UnaryOperator;

/** Lets tests of other packages build a read-write lock. */
public final class WrappedSides {
    private WrappedSides() {}

    public static ReadWriteMutex of(ReadWriteMutex lock, UnaryOperator<Mutex> wrapper) {
        return new ReadWriteMutex(wrapper.apply(lock.read()), wrapper.apply(lock.write()));
    }
}
