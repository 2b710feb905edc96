package io.coordkit.lock.memory;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.time.Scheduler;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory lock store for one process. It is the reference implementation of the lock contract, and is meant for
 * the tests of applications. Clients of one store exclude each other, as the clients of a lock server do. All clients
 * in this JVM that open the same {@code memory:NAME} share a store.
 *
 * <p>Within this process, the store guarantees mutual exclusion, fencing tokens and fair order. A release wakes only
 * one waiter. There are no guarantees between processes, because each process has a store of its own. So rule L36 in
 * {@code docs/contributors/contract.md}, which is about several processes, does not apply.
 *
 * <h2>Time</h2>
 *
 * A store made by {@link #under} uses a manual clock, which the test advances. All work then happens on the threads
 * that advance the clock, close a hold or request a lock. So grants, losses, callbacks and the completion of futures
 * come in the same order in each run. Only the backoff before the retry of a failed call is random. Use
 * {@code acquireAsync} in such tests, because the blocking methods wait by the JVM's clock.
 *
 * <h2>Tokens and eras</h2>
 *
 * A new store numbers its grants from 1, and derives the fencing tokens from these numbers. So after a restart of the
 * process, new tokens are lower than the tokens that fences have stored. A fence rejects writes with a lower token than
 * the last one, so it would reject the new holders. There are two solutions:
 *
 * <ul>
 * <li>Pass a greater era to {@code SqlFence} at each startup. The era is a number that a fence compares before the
 *     token.
 * <li>Use a file that counts how often the store was started. Pass the file to {@link #counting}, or name it in the
 *     setting {@code era-file} of a {@code memory:} URI. At each startup, the number in the file is incremented and
 *     forced to disk before the first grant. Every token begins with this number, so tokens increase across restarts.
 *     The era of the fences must then rise only if you move your locks to this store, or away from it. The file can
 *     count two million startups.
 * </ul>
 *
 * <p>Thread-safe. There is nothing to close.
 */
public final class MemoryLocks {
    private final MemoryStore store;
    private final @Nullable Scheduler time;

    MemoryLocks(MemoryStore store, @Nullable Scheduler time) {
        this.store = store;
        this.time = time;
    }

    /** Makes a new, empty store that uses the JVM's clock. */
    public static MemoryLocks create() {
        return new MemoryLocks(new MemoryStore(anyName(), System::nanoTime, 0), null);
    }

    /**
     * Makes a new, empty store that uses the JVM's clock. Its tokens are greater than those of all earlier stores that
     * used the same file.
     *
     * @param eraFile the file that counts the starts. It is created if it is missing, but its directory must exist
     * @throws ConfigurationException if the file cannot be read and written, or does not contain a valid number of
     *     starts
     */
    public static MemoryLocks counting(Path eraFile) {
        return new MemoryLocks(new MemoryStore(anyName(), System::nanoTime, StartCountFile.raise(eraFile)), null);
    }

    /**
     * Makes a new, empty store that uses the given clock. The clients from {@link #connect} use the same clock. Neither
     * the store nor the clients close it.
     */
    public static MemoryLocks under(Scheduler time) {
        return new MemoryLocks(new MemoryStore(anyName(), time::nanoTime, 0), time);
    }

    private static String anyName() {
        return UUID.randomUUID().toString();
    }

    /** Makes a client with default options. */
    public LockClient connect() {
        return connect(LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Makes a client. It is independent of all other clients, as if it were in another process.
     *
     * @throws BackendUnreachableException if the store is stopped
     */
    public LockClient connect(LockOptions options, CoordObserver observer) {
        LockBackend backend = backend();
        LockRuntime runtime = time == null
                ? LockRuntime.standard(observer)
                : new LockRuntime(new BorrowedScheduler(time), new InlineExecutor(), observer);
        return Locks.on(backend, options, runtime);
    }

    /**
     * Makes a backend for {@link Locks#on}. Use this instead of {@link #connect} if the client needs a
     * {@link LockRuntime} of its own.
     *
     * @throws BackendUnreachableException if the store is stopped
     */
    public LockBackend backend() {
        store.requireUp();
        return new MemoryBackend(store);
    }

    /** How many starts the era file has counted, including this one; 0 without a file. */
    public int era() {
        return store.era();
    }

    /**
     * Deletes a lock and its waiters from the store without telling the clients. With this, a test can show what
     * happens if a lock is deleted on a lock server.
     */
    public void forget(String lockName) {
        store.forget(lockName);
    }

    /**
     * Stops the store until {@link #start} is called. Meanwhile, all calls fail as if the store were unreachable. Locks
     * can then expire, because their holders cannot renew them.
     */
    public void stop() {
        store.setUp(false);
    }

    /** Starts the store again after {@link #stop}, with its data. */
    public void start() {
        store.setUp(true);
    }

    /** The name of the store in error messages, for example {@code memory:orders}. */
    @Override
    public String toString() {
        return store.address();
    }
}
