package io.coordkit.lock.internal.engine;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordEvent.LockRequested;
import io.coordkit.observe.CoordObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The locks of one {@link LockClient}. It has one {@link LockEntry} for each lock in use, and one
 * {@link RenewalWatchdog} for all locks. Thread-safe.
 */
public final class LockEngine {
    /** The low bits of a fencing token, which count the hand-overs within one client. */
    public static final int HAND_OVER_BITS = 10;

    final LockBackend backend;
    final LockOptions options;
    final LockRuntime runtime;
    final Function<LockException, String> detail;
    final CoordObserver observer;
    final LockTiming timing;
    final RenewalWatchdog watchdog;
    final ExitHook exit;
    final ThreadLocks threadLocks = new ThreadLocks();
    final KeptLocks kept = new KeptLocks();
    /** The latest release for which a thread has waited in vain. */
    volatile CompletableFuture<?> overdueRelease = CompletableFuture.completedFuture(null);

    private final ConcurrentHashMap<LockId.Lock, LockEntry> entries = new ConcurrentHashMap<>();
    private final Threads threads = Threads.ofOpener();
    private final AtomicBoolean warnedAtClose = new AtomicBoolean();
    private volatile boolean closed;

    /**
     * @param detail returns the message of an exception without the lock's name
     */
    public LockEngine(
            LockBackend backend, LockOptions options, LockRuntime runtime, Function<LockException, String> detail) {
        this.backend = backend;
        this.options = options;
        this.runtime = runtime;
        this.detail = detail;
        this.observer = runtime.observer().forBackend(backend.name());
        this.timing = new LockTiming(runtime.scheduler(), options.ttl());
        this.watchdog = new RenewalWatchdog(this);
        this.exit = new ExitHook(threads, this::inUse);
        exit.register();
    }

    public Mutex mutex(String name) {
        return new ClientMutex(this, LockId.mutex(name));
    }

    public Mutex readLock(String name) {
        return new ClientMutex(this, new LockId(name, LockId.Kind.READ, null));
    }

    public Mutex writeLock(String name) {
        return new ClientMutex(this, new LockId(name, LockId.Kind.WRITE, null));
    }

    public CoordObserver observer() {
        return observer;
    }

    /** Puts a waiter into the queue of the lock that it waits for, and returns the entry of that lock. */
    LockEntry enqueue(LockId id, Waiter waiter) {
        requireOpen();
        observer.on(new LockRequested(id.name()));
        LockDriver lock = null;
        while (lock == null) {
            lock = entries.computeIfAbsent(id.lock(), key -> new LockEntry(this, key))
                    .enqueue(id, waiter);
        }
        if (closed) {
            lock.update(LockState::shutDown);
        }
        return lock.entry();
    }

    /** See {@link LockDriver#isHeldByThisThread}. */
    boolean isHeldByThisThread(LockId id) {
        LockEntry entry = entries.get(id.lock());
        return entry != null && entry.isHeldByThisThread();
    }

    /** Returns whether a caller in this client waits for the lock, or for the store's answer. */
    boolean hasWaiters(LockId id) {
        LockEntry entry = entries.get(id.lock());
        return entry != null && entry.drivers().stream().anyMatch(lock -> lock.compute(LockState::hasWaiters));
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("Lock client is closed");
        }
    }

    void forget(LockId.Lock key, LockEntry retired) {
        entries.remove(key, retired);
    }

    Stream<LockDriver> inUse() {
        return entries.values().stream().flatMap(entry -> entry.drivers().stream());
    }

    /**
     * Returns whether a lock may warn of a failed call. While the client closes, only the first one may, to show the
     * cause. {@link #close()} then reports all locks in one line. After that, no lock may warn.
     */
    boolean claimWarning() {
        return !closed || !warnedAtClose.getAndSet(true);
    }

    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        ClientShutdown shutdown = new ClientShutdown(this);
        try {
            shutdown.endLocks();
        } finally {
            warnedAtClose.set(true);
            exit.unregister();
            runtime.close();
            shutdown.closeBackend(threads);
        }
    }
}
