package io.coordkit.internal;

import io.coordkit.internal.concurrent.BoundedClose;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how long the parts of one service take to close, all together. Each part waits for its store, and during an
 * outage these waits would add up to more than a container's grace period.
 *
 * <p>A part that is late continues to close in the background. Nothing is lost if the process ends meanwhile, because
 * every part survives a crash. Only the time inside {@link #close} counts, so an application may close its own objects
 * between two parts. Thread-safe.
 */
public final class CloseDeadline {
    /** A second less than the manual promises. */
    private static final Duration LIMIT = Duration.ofSeconds(14);

    /** The end of the limit is kept for the later parts, whose stores may be healthy. */
    private static final Duration RESERVE = Duration.ofSeconds(3);

    private static final Duration SHARE_OF_RESERVE = Duration.ofMillis(300);
    private static final Logger log = LoggerFactory.getLogger(CloseDeadline.class);

    private final Threads threads;
    private final AtomicLong usedNanos = new AtomicLong();

    public CloseDeadline(Threads threads) {
        this.threads = threads;
    }

    /** Closes a part, and waits for that as long as the limit allows. */
    public void close(String part, Runnable close) {
        Duration left = LIMIT.minusNanos(usedNanos.get());
        Duration share = Collections.min(List.of(left, SHARE_OF_RESERVE));
        Duration wait = Collections.max(List.of(left.minus(RESERVE), share));
        long began = System.nanoTime();
        try {
            if (!BoundedClose.run(threads, part, wait, WorkGate.asWorkOfThisThread(close))) {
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
