package io.coordkit.internal.concurrent;

import io.coordkit.CoordException;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the workers of one table, such as the destinations of an outbox, share one read per interval. The read shows which
 * workers have nothing to do. Only the others then send their own statements.
 *
 * <p>The first worker that asks reads for all, on its own thread. A result counts for one interval from the beginning of
 * its read, so work waits no longer than without sharing. If the read fails or is slow, no worker counts as idle.
 * Thread-safe.
 */
public final class SharedPoll {
    /** One connection that hangs must not stop all workers. */
    private static final Duration MAX_WAIT = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger(SharedPoll.class);

    private final LongSupplier nanoTime;
    private final AtomicReference<@Nullable Read> latest = new AtomicReference<>();

    private record Read(long began, CompletableFuture<Predicate<String>> isIdle) {}

    public SharedPoll(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Returns how long the worker may rest before it asks again. Zero means that it must look for its work now.
     *
     * @param interval the longest time for which the worker may overlook new work
     * @param query reads the table, and returns a test for the names of idle workers
     */
    public Duration idleTime(String worker, Duration interval, Supplier<Predicate<String>> query) {
        Read own = new Read(nanoTime.getAsLong(), new CompletableFuture<>());
        Read read = latest.updateAndGet(
                last -> last != null && !left(last, interval).isZero() ? last : own);
        if (read.equals(own)) {
            run(query, own.isIdle());
        }
        Duration wait = left(read, interval.compareTo(MAX_WAIT) < 0 ? interval : MAX_WAIT);
        try {
            return Uninterruptibly.get(read.isIdle(), wait).test(worker) ? left(read, interval) : Duration.ZERO;
        } catch (TimeoutException | ExecutionException e) {
            return Duration.ZERO;
        }
    }

    private static void run(Supplier<Predicate<String>> query, CompletableFuture<Predicate<String>> result) {
        try {
            result.complete(query.get());
        } catch (CoordException e) { // the workers report it if their own statements fail too
            log.debug("A shared poll has failed: {}", LogText.brief(e));
        } finally {
            result.complete(worker -> false);
        }
    }

    /** Returns what is left of a time that has begun with the read. */
    private Duration left(Read read, Duration time) {
        return Duration.ofNanos(Math.max(0, time.toNanos() - (nanoTime.getAsLong() - read.began())));
    }
}
