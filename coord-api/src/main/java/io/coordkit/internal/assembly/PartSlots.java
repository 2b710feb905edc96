package io.coordkit.internal.assembly;

import io.coordkit.Coordkit;
import io.coordkit.internal.CloseDeadline;
import io.coordkit.internal.concurrent.LazyStoreConnection;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components of one {@code Coordkit} instance. Each opens once, when it is first asked for. Recovered work may ask
 * for a component during the startup, so any thread may open any of them. Thread-safe.
 */
final class PartSlots {
    private static final Logger log = LoggerFactory.getLogger(Coordkit.class);
    private static final Duration SLOW_OPENING = Duration.ofSeconds(5);

    private final PartOpener opener;
    private final Threads threads;
    private final CompletableFuture<?> started;
    private final Map<PartKey<?>, PartOpener.Prepared> prepared = new ConcurrentHashMap<>();

    /** The components that the Coordkit instance opens and closes. */
    private final Map<PartKey<?>, LazyStoreConnection<AutoCloseable>> slots = new ConcurrentHashMap<>();

    /** The open components, including those of the application. Reading them takes no lock. */
    private final Map<PartKey<?>, AutoCloseable> opened;

    /** The components whose close has begun. */
    private final Set<PartKey<?>> closing = ConcurrentHashMap.newKeySet();

    private volatile boolean opensNothing;

    /** @param given components that the application has opened, and closes */
    PartSlots(PartOpener opener, Map<PartKey<?>, AutoCloseable> given, Threads threads, CompletableFuture<?> started) {
        this.opener = opener;
        this.opened = new ConcurrentHashMap<>(given);
        this.threads = threads;
        this.started = started;
    }

    /** Runs the first step of the component's {@link PartProvider}, unless the component is open. */
    void prepare(PartKey<?> key) {
        if (!opened.containsKey(key)) {
            prepared.put(key, opener.prepare(key));
        }
    }

    /** Returns the component if it is open. */
    @Nullable
    AutoCloseable find(PartKey<?> key) {
        return opened.get(key);
    }

    Map<PartKey<?>, AutoCloseable> opened() {
        return Collections.unmodifiableMap(opened);
    }

    /** The components that this class has opened, or has tried to open. */
    List<PartKey<?>> keys() {
        return List.copyOf(slots.keySet());
    }

    <T extends AutoCloseable> T open(PartKey<T> key) {
        return key.type()
                .cast(slots.computeIfAbsent(
                                key, absent -> new LazyStoreConnection<>(() -> openNow(key), PartOpener::close))
                        .get());
    }

    private AutoCloseable openNow(PartKey<?> key) {
        if (opensNothing) {
            throw new IllegalStateException("This Coordkit is closed");
        }
        PartOpener.Prepared ready = prepared.remove(key);
        Supplier<AutoCloseable> opening = ready == null ? () -> opener.open(key) : ready::start;
        long start = System.nanoTime();
        try {
            // The first user of a component may be in a transaction, or belong to one tenant.
            AutoCloseable part = opener.settings().service().database == null
                    ? opening.get()
                    : threads.call("coordkit-open", opening);
            opened.put(key, part);
            return part;
        } finally {
            warnIfSlow(key, Duration.ofNanos(System.nanoTime() - start));
        }
    }

    private void warnIfSlow(PartKey<?> key, Duration taken) {
        if (started.isDone() && taken.compareTo(SLOW_OPENING) > 0) {
            log.warn(
                    "The first use of {} has waited {} s for that part to open. If the waiting threads hold all"
                            + " connections, the pool is too small for a spare one, or its size is unknown. Enlarge"
                            + " it, or set coordkit.pool-size",
                    key.name(),
                    taken.toSeconds());
        }
    }

    /** From now on, a request for a component that is not open fails. */
    void openNoMore() {
        opensNothing = true;
    }

    /** Closes those of the components that this class has opened, and whose close has not begun. */
    void close(List<PartKey<?>> keys, CloseDeadline deadline) {
        for (PartKey<?> key : keys) {
            LazyStoreConnection<AutoCloseable> slot = slots.get(key);
            if (slot != null && closing.add(key)) {
                deadline.close(key.name(), slot::close);
            }
        }
    }

    /** Closes the connections of the components that were prepared, but never started. */
    void closePrepared() {
        prepared.values().forEach(unstarted -> PartProvider.closeAll(unstarted.opened()));
    }
}
