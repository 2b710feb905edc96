package io.coordkit.id.segment;

import io.coordkit.CoordException;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Runbook;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches ID ranges from the store in the background, one at a time. If the store rejects a call or does not answer,
 * the call is retried with growing pauses. After any other exception, which means a defect in the allocator, fetching
 * stops until the next {@link #start}.
 *
 * <p>All methods require that the caller holds the lock, which belongs to {@link SegmentSupply}. The background task
 * releases this lock while it calls the store.
 */
final class BackgroundFetch {
    private static final Logger log = LoggerFactory.getLogger(BackgroundFetch.class);
    private static final Backoff BACKOFF = Backoff.forFailures(Duration.ofMillis(20), Duration.ofSeconds(1));
    private static final Duration MAX_CLOSING = Duration.ofSeconds(2);

    private final String tag;
    private final RangeFetch ranges;
    private final FetchExecutor fetchExecutor;
    private final Lock lock;
    private final Condition changed;
    private final LongSupplier wanted;
    private final Consumer<Segment> onFetched;
    private final Runnable onLoss;
    private @Nullable RuntimeException failure;
    private @Nullable ScheduledFuture<?> scheduled;
    private int failures;
    /** True while a fetch is running or scheduled, including the pauses between retried calls. */
    private boolean active;
    /** True while the store is being called. */
    private boolean calling;

    private boolean closed;

    /**
     * @param changed signalled after each call to the allocator
     * @param wanted returns the number of IDs to request
     * @param onFetched receives each fetched range; called with the lock held
     * @param onLoss runs if the store has lost writes; called without the lock
     */
    BackgroundFetch(
            String tag,
            RangeFetch ranges,
            FetchExecutor fetchExecutor,
            Lock lock,
            Condition changed,
            LongSupplier wanted,
            Consumer<Segment> onFetched,
            Runnable onLoss) {
        this.tag = tag;
        this.ranges = ranges;
        this.fetchExecutor = fetchExecutor;
        this.lock = lock;
        this.changed = changed;
        this.wanted = wanted;
        this.onFetched = onFetched;
        this.onLoss = onLoss;
    }

    /** Starts a fetch in the background. Does nothing if one is already active. */
    void start() {
        if (!closed && !active) {
            active = schedule(0);
            failure = null;
        }
    }

    private boolean schedule(long delayNanos) {
        scheduled = fetchExecutor.schedule(this::fetch, delayNanos);
        return scheduled != null;
    }

    /** Called while a caller waits for IDs; see {@link FetchExecutor#hurry}. */
    void hurry() {
        if (scheduled != null && !calling) {
            fetchExecutor.hurry(scheduled);
        }
    }

    /** Whether a fetch is running or scheduled. */
    boolean isActive() {
        return active;
    }

    /** The error of the latest call to the allocator. Null if that call succeeded or a new fetch has started since. */
    @Nullable
    RuntimeException failure() {
        return failure;
    }

    private void fetch() {
        long size;
        lock.lock();
        try {
            if (closed) {
                return;
            }
            calling = true;
            size = wanted.getAsLong();
        } finally {
            lock.unlock();
        }
        Optional<Segment> fetched = Optional.empty();
        // Reported to callers if the allocator throws an Error, which is not caught here.
        RuntimeException thrown = new IllegalStateException("the call to the allocator ended with an error");
        try {
            fetched = ranges.next(size, onLoss);
            thrown = null;
        } catch (CoordException e) {
            thrown = e;
        } catch (RuntimeException e) {
            log.error(
                    "Ids '{}': the allocator has a defect and threw an unexpected exception. {}",
                    tag,
                    Runbook.INTERNAL_TASK.see(),
                    e);
            thrown = e;
        } finally {
            finish(fetched, thrown);
        }
    }

    private void finish(Optional<Segment> fetched, @Nullable RuntimeException thrown) {
        lock.lock();
        try {
            calling = false;
            if (thrown == null) {
                failure = null;
                failures = 0;
                active = fetched.isEmpty() && !closed && schedule(0);
                fetched.ifPresent(onFetched);
            } else {
                failed(thrown);
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void failed(RuntimeException thrown) {
        boolean repeat = thrown instanceof CoordException && !closed;
        if (repeat && failure == null) {
            log.warn("Ids '{}': the allocator returned no range and is called again: {}", tag, thrown.toString());
        }
        failure = thrown;
        failures++;
        active = repeat && schedule(BACKOFF.after(failures).toNanos());
    }

    /** Starts no further call to the allocator. */
    void stop() {
        closed = true;
    }

    /** If a call to the allocator is still running, waits for its end, but for at most two seconds. */
    void awaitCall() {
        try {
            long remaining = MAX_CLOSING.toNanos();
            while (calling && remaining > 0) {
                remaining = changed.awaitNanos(remaining);
            }
            if (calling) {
                log.warn(
                        "Ids '{}': closed although a call to the allocator was still running after {}. If the call"
                                + " returns a range of ids, they are never issued",
                        tag,
                        LogText.duration(MAX_CLOSING));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
