package io.coordkit.lock.internal.engine;

import io.coordkit.internal.concurrent.BoundedClose;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockException;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordEvent.LockRequested;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks of one {@link LockClient}. It has one {@link LockEntry} for each lock in use, and one
 * {@link RenewalWatchdog} for all locks. Thread-safe.
 */
public final class LockEngine {
    /** The low bits of a fencing token, which count the hand-overs within one client. */
    public static final int HAND_OVER_BITS = 10;

    private static final Logger log = LoggerFactory.getLogger(LockClient.class);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
    private static final int LOGGED_NAMES = 10;
    /**
     * The time that is always left for closing the backend, even if the releases have taken the whole
     * {@link #CLOSE_WAIT}.
     */
    private static final Duration MIN_CLOSE_WAIT = Duration.ofMillis(500);

    final LockBackend backend;
    final LockOptions options;
    final LockRuntime runtime;
    final Function<LockException, String> detail;
    final CoordObserver observer;
    final LockTiming timing;
    final RenewalWatchdog watchdog;
    final ExitHook exit;
    final ThreadLocks threadLocks = new ThreadLocks();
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
        this.exit = new ExitHook(threads, () -> LockDriver.releasesOf(inUse(), LockRequest::ended));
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

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("Lock client is closed");
        }
    }

    void forget(LockId.Lock key, LockEntry retired) {
        entries.remove(key, retired);
    }

    private Stream<LockDriver> inUse() {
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
        // All waits must end first. Otherwise a lock that is released below could be handed over to a waiter.
        inUse().forEach(lock -> lock.update(LockState::endWaits));
        List<String> held = inUse().filter(lock -> lock.compute(state -> state.owned() != null))
                .map(LockDriver::label)
                .toList();
        if (!held.isEmpty()) {
            log.warn(
                    "Lock client was closed while it held {} locks, among them {}. They are released, and their"
                            + " holders are told of the loss. Close the holds before the client",
                    held.size(),
                    held.subList(0, Math.min(held.size(), LOGGED_NAMES)));
        }
        List<CompletableFuture<Void>> completions = new ArrayList<>();
        inUse().forEach(lock -> {
            lock.update(LockState::shutDown);
            completions.add(lock.ended());
        });
        Duration wait = options.ttl().compareTo(CLOSE_WAIT) < 0 ? options.ttl() : CLOSE_WAIT;
        long closingSince = System.nanoTime();
        try {
            // An interrupt does not end this wait, because locks that are not released stay taken for their TTL.
            var unused = Uninterruptibly.get(
                    CompletableFuture.allOf(completions.toArray(CompletableFuture<?>[]::new)), wait);
        } catch (ExecutionException e) {
            throw new IllegalStateException("A lock failed to shut down", e);
        } catch (TimeoutException e) {
            log.warn(
                    "Lock client was closed, but the store did not acknowledge every release within {}. {} locks stay"
                            + " taken until their TTL of {} has passed, among them {}",
                    LogText.duration(wait),
                    inUse().count(),
                    LogText.duration(options.ttl()),
                    inUse().limit(LOGGED_NAMES).map(LockDriver::label).toList());
        } finally {
            warnedAtClose.set(true);
            exit.unregister();
            runtime.close();
            Duration left = wait.minusNanos(System.nanoTime() - closingSince);
            String name = backend.name();
            if (!BoundedClose.run(
                    threads, name, left.compareTo(MIN_CLOSE_WAIT) < 0 ? MIN_CLOSE_WAIT : left, backend::close)) {
                log.warn(
                        "Lock client was closed, but {} does not answer. Its connection is closed in the background",
                        name);
            }
        }
    }
}
