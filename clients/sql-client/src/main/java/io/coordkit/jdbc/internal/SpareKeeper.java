package io.coordkit.jdbc.internal;

import io.coordkit.internal.Threads;
import io.coordkit.time.Uninterruptibly;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges a spare connection for another one of its pool, every second. So the pool can check and retire connections
 * as usual, and reports no leak. While the pool is exhausted, the connection stays, and is only checked.
 */
final class SpareKeeper {
    /** Shorter than the least time after which HikariCP reports a leak. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(SpareKeeper.class);

    private final Spare spare = new Spare();
    private final DataSource source;
    private final KnownPool pool;
    private final Thread thread;
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();

    /** @param onEnd called when this keeper or the application's pool is closed */
    SpareKeeper(DataSource source, KnownPool pool, Threads threads, Runnable onEnd) {
        this.source = source;
        this.pool = pool;
        this.thread = threads.create("coordkit-sql-spare", () -> {
            keep();
            onEnd.run();
        });
    }

    Spare spare() {
        return spare;
    }

    void start() {
        thread.start();
    }

    /** Waits a moment for the first connection, because callers may empty the pool right after the start. */
    void awaitFirst() {
        try {
            Uninterruptibly.get(firstAttempt, PAUSE.multipliedBy(2));
        } catch (ExecutionException | TimeoutException e) {
            log.debug("The pool has no spare connection yet");
        }
    }

    private void keep() {
        while (!spare.isClosed() && !pool.isClosed()) {
            exchange();
            firstAttempt.complete(null);
            LockSupport.parkNanos(this, PAUSE.toNanos());
        }
        spare.close();
    }

    private void exchange() {
        try {
            if (pool.isExhausted() && spare.hasConnection()) {
                Borrowed checked = spare.take();
                if (checked != null) {
                    checked.giveBack();
                }
            } else {
                spare.exchangeFor(Borrowed.from(source));
            }
        } catch (SQLException | RuntimeException e) { // pools throw both
            log.debug("The pool gave no spare connection; next attempt in {}", PAUSE, e);
        }
    }

    void close() {
        spare.close();
        LockSupport.unpark(thread);
    }
}
