package io.coordkit.internal;

import io.coordkit.internal.concurrent.BoundedClose;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how long the components of one service take to close, all together. Each component waits for its store, and
 * during an outage these waits would add up to more than a container's grace period.
 *
 * <p>The waits for the application's code end first, see {@link #graceLeft}. So a component has rejected the commits of
 * that code before a later component releases its locks.
 *
 * <p>A component that is late continues to close in the background. Nothing is lost if the process ends meanwhile,
 * because every component survives a crash. Only the time inside {@link #close} counts, so an application may close its
 * own objects between two components. Thread-safe.
 */
public final class CloseDeadline {
    /** A second less than the manual promises. */
    private static final Duration LIMIT = Duration.ofSeconds(14);

    /** The end of the limit is kept for the later components, whose stores may be healthy. */
    private static final Duration RESERVE = Duration.ofSeconds(3);

    private static final Duration SHARE_OF_RESERVE = Duration.ofMillis(300);

    /** Ends before the reserve begins, so that a component can still tidy up in its store. */
    private static final Duration LIMIT_FOR_CODE = Duration.ofSeconds(10);

    /** Only the threads that close a component have it, and they do nothing else. */
    private static final ThreadLocal<@Nullable Closing> CLOSING = new ThreadLocal<>();

    private static final Logger log = LoggerFactory.getLogger(CloseDeadline.class);

    private final Threads threads;
    private final AtomicLong usedNanos = new AtomicLong();

    /** @param endOfGrace by {@link System#nanoTime} */
    private record Closing(Thread caller, long endOfGrace) {}

    public CloseDeadline(Threads threads) {
        this.threads = threads;
    }

    /** Shortens a wait for the application's code, if this thread closes a component within a deadline. */
    public static Duration graceLeft(Duration usual) {
        Closing closing = CLOSING.get();
        return closing == null
                ? usual
                : Duration.ofNanos(Math.min(usual.toNanos(), Math.max(0, closing.endOfGrace() - System.nanoTime())));
    }

    /** Returns the thread on whose behalf this thread closes a component, or else this thread. */
    public static Thread closingThread() {
        Closing closing = CLOSING.get();
        return closing == null ? Thread.currentThread() : closing.caller();
    }

    /** Closes a component, and waits for that as long as the limit allows. */
    public void close(String part, Runnable close) {
        Duration left = LIMIT.minusNanos(usedNanos.get());
        Duration share = Collections.min(List.of(left, SHARE_OF_RESERVE));
        Duration wait = Collections.max(List.of(left.minus(RESERVE), share));
        long began = System.nanoTime();
        Closing closing = new Closing(closingThread(), began + LIMIT_FOR_CODE.toNanos() - usedNanos.get());
        Runnable limited = () -> {
            CLOSING.set(closing);
            close.run();
        };
        try {
            if (!BoundedClose.run(threads, part, wait, WorkGate.asWorkOfThisThread(limited))) {
                log.warn(
                        "Coordkit no longer waits for '{}' to close. Its store may be down, or your code may still"
                                + " run. The process can end now. Another process or the next start continues"
                                + " unfinished work",
                        part);
            }
        } finally {
            usedNanos.addAndGet(System.nanoTime() - began);
        }
    }
}
