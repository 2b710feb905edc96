package io.coordkit.jdbc.internal.pool;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges a reserved connection for another one of its pool, every second. So the pool can check and retire connections
 * as usual, and reports no leak. While the pool is exhausted, the connection stays, and is only checked.
 */
public final class ReservedConnectionRotator {
    /** Shorter than the least time after which HikariCP reports a leak. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(ReservedConnectionRotator.class);

    private final ReservedConnection reserved = new ReservedConnection();
    private final DataSource source;
    private final KnownPool pool;
    private final BackgroundLoop loop;
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();

    /** @param onEnd called when this rotator or the application's pool is closed */
    ReservedConnectionRotator(DataSource source, KnownPool pool, Threads threads, Runnable onEnd) {
        this.source = source;
        this.pool = pool;
        this.loop = new BackgroundLoop(
                threads, "coordkit-sql-spare", "The spare connection could not be exchanged", PAUSE, () -> keep(onEnd));
    }

    public ReservedConnection reserved() {
        return reserved;
    }

    public KnownPool pool() {
        return pool;
    }

    void start() {
        loop.start();
    }

    /**
     * Waits a moment for the first connection, because callers may empty the pool right after the start. If they
     * already have, they may be waiting for this start.
     */
    void awaitFirst() {
        long end = System.nanoTime() + PAUSE.multipliedBy(2).toNanos();
        do {
            try {
                Uninterruptibly.get(firstAttempt, PAUSE.dividedBy(20));
            } catch (ExecutionException | TimeoutException e) {
                log.trace("The pool has no spare connection yet");
            }
        } while (!firstAttempt.isDone() && !pool.isExhausted() && System.nanoTime() - end < 0);
    }

    private void keep(Runnable onEnd) {
        if (reserved.isClosed() || pool.isClosed()) {
            loop.stop();
            reserved.close();
            onEnd.run();
        } else {
            exchange();
            firstAttempt.complete(null);
        }
    }

    private void exchange() {
        try {
            if (pool.isExhausted() && reserved.hasConnection()) {
                RawConnection checked = reserved.take();
                if (checked != null) {
                    checked.giveBack();
                }
            } else {
                reserved.exchangeFor(RawConnection.from(source));
            }
        } catch (SQLException | RuntimeException e) { // pools throw both
            log.debug("The pool gave no spare connection; next attempt in {}", LogText.duration(PAUSE), e);
        }
    }

    void close() {
        reserved.close();
        loop.wakeIn(Duration.ZERO);
    }
}
