package io.coordkit.lock;

import java.util.Collection;

/**
 * A client for distributed locks on one backend. Get a client from a backend module, for example
 * {@code RedisLocks.connect(uri)}, or by URI from {@link Locks#open(String)}.
 *
 * <p>Thread-safe. Waiters for the same lock form a queue in the client, and only one of them at a time requests the
 * lock from the store. With {@link LockOptions#fair}, every caller queues in the store.
 */
public interface LockClient extends AutoCloseable {

    /**
     * Returns the mutex with the given name. This call is cheap: there is no I/O, and nothing to close.
     *
     * @param name 1 to 1,024 bytes of UTF-8, any characters
     * @throws IllegalArgumentException if the name is empty, too long or not encodable
     */
    Mutex mutex(String name);

    /**
     * Returns an object that acquires several mutexes together. This call is as cheap as {@link #mutex}.
     *
     * @param names at least one; duplicates are ignored
     * @throws IllegalArgumentException if there is no name, or one is empty, too long or not encodable
     */
    default MultiLock multiLock(Collection<String> names) {
        return new MultiLock(this, names);
    }

    /**
     * Returns the read-write lock with the given name. This call is as cheap as {@link #mutex}.
     *
     * @param name 1 to 1,024 bytes of UTF-8, any characters
     * @throws IllegalArgumentException if the name is empty, too long or not encodable
     * @throws io.coordkit.ConfigurationException if the backend does not guarantee {@link LockGuarantee#READ_WRITE}
     */
    ReadWriteMutex readWrite(String name);

    /**
     * Returns the semaphore with the given name and number of permits. This call is as cheap as {@link #mutex}.
     *
     * @param name 1 to 1,008 bytes of UTF-8, any characters
     * @param permits 1 to {@value CountingSemaphore#MOST_PERMITS}, the same number in all processes
     * @throws IllegalArgumentException if the number is out of range, or the name is empty, too long or not encodable
     */
    default CountingSemaphore semaphore(String name, int permits) {
        return new CountingSemaphore(this, name, permits);
    }

    /**
     * Returns tools for operators to inspect and list locks, and to release them by force.
     *
     * @throws io.coordkit.ConfigurationException if the backend does not support this
     */
    LockAdmin admin();

    /** Returns what this backend guarantees. */
    LockGuarantees guarantees();

    /**
     * Closes the client, but never frees a lock whose holder may still work. All waits end with an error, and all open
     * holds are reported as lost. Each lock is released when its holds are closed. If that does not happen in time, the
     * lock stays taken until its TTL or lease is over, and a warning names it.
     *
     * <p>Two kinds of locks are released at once: those that a blocking call has returned to the thread that calls this
     * method, and reentrant locks whose thread has ended. A hold from {@link Hold#reenter} or
     * {@link Mutex#acquireAsync} belongs to no thread. So if you pass a hold to another thread, pass one of these.
     *
     * <p>This method waits for the holders and the store for the TTL or 5 seconds, whichever is shorter, and then at most
     * one more second. An interrupt ends only the wait for the holders. If the server hangs, the connection is closed in
     * the background. Idempotent.
     */
    @Override
    void close();
}
