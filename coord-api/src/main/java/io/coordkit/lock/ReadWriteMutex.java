package io.coordkit.lock;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;

/**
 * A named, distributed read-write lock. Either any number of readers or one writer holds it at a time, within the
 * backend's {@link LockGuarantees}. The lock is fair: clients acquire it in the order of their requests to the store.
 * So no reader overtakes a waiting writer, and readers hold the lock together if no writer is between them.
 *
 * <p>A writer's fencing token is greater than all earlier tokens. All readers between two writers have the same token,
 * which is the last writer's token plus one. So a resource that compares tokens accepts all these readers and rejects
 * stale holders. It also rejects the last writer, if this writer has lost the lock and still writes. If the lock was
 * not held for a while, the store may have forgotten the last writer's token. The first reader then gets a new, greater
 * token, and the readers that hold the lock together with it get the same one.
 *
 * <p>A mutex of the same name is a different lock. Holds do not belong to threads. So code that holds the read lock and
 * acquires the write lock, or the reverse, waits for itself. {@link #asReadWriteLock()} avoids this self-deadlock. Get
 * a read-write lock from {@link LockClient#readWrite}. Immutable and thread-safe.
 *
 * <h2>Leases</h2>
 *
 * <p>The client times a lease on either side. The store sees an ordinary lock, which the watchdog renews. When the
 * lease expires, the client reports the lock as lost, runs the {@code onLost} callbacks, and releases it. Unlike with a
 * lease on a mutex:
 *
 * <ul>
 *   <li>The lock is lost if the store is unreachable for longer than the TTL.
 *   <li>After a crash, the lock is free after one TTL, even if the lease is shorter.
 *   <li>{@code remaining} is at most one TTL, and {@code extend} does not call the store.
 *   <li>A minimum time is not supported.
 * </ul>
 */
public final class ReadWriteMutex {
    private final Mutex read;
    private final Mutex write;

    ReadWriteMutex(Mutex read, Mutex write) {
        this.read = read;
        this.write = write;
    }

    /** Returns the name of the lock. */
    public String name() {
        return read.name();
    }

    /**
     * Returns the lock for readers. Any number of readers can hold it at the same time. Each reader requests the lock
     * from the store. The client never hands it over between its own callers.
     */
    public Mutex read() {
        return read;
    }

    /**
     * Returns the lock for writers. While a writer holds it, there are no readers and no other writer. Each writer
     * requests the lock from the store. The client never hands it over between its own callers.
     */
    public Mutex write() {
        return write;
    }

    /**
     * Returns this lock as a {@link ReadWriteLock} of the JDK. Its two locks are the
     * {@linkplain Mutex#asReentrantLock() reentrant locks} of {@link #read()} and {@link #write()}.
     *
     * <p>A thread that holds the write lock can also acquire the read lock. It then keeps the writer's token, and
     * excludes all other threads, until it has unlocked both. A thread that holds only the read lock cannot acquire the
     * write lock: {@code lock} throws an {@link IllegalMonitorStateException}, and {@code tryLock} returns false at
     * once.
     *
     * <p>If the thread unlocks the write lock first, which is a downgrade, the later end of both sides'
     * {@linkplain Mutex#withLease leases} applies from then on. If either side has no lease, none applies.
     */
    public ReadWriteLock asReadWriteLock() {
        return new ReadWriteLock() {
            @Override
            public Lock readLock() {
                return read.asLock();
            }

            @Override
            public Lock writeLock() {
                return write.asLock();
            }
        };
    }

    @Override
    public String toString() {
        return "ReadWriteMutex[" + name() + "]";
    }
}
