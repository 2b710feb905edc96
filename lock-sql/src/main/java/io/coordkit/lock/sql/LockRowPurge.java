package io.coordkit.lock.sql;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.background.Purge;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the rows of locks that are no longer used. The search reads the whole table, because an index would slow down
 * each grant. So a client searches only a few times a day, at random times, and only after a grant. Thread-safe.
 */
final class LockRowPurge {
    private static final Backoff FIRST = Backoff.between(Duration.ZERO, Duration.ofMinutes(1));
    private static final Backoff NEXT = Backoff.between(Duration.ofHours(4), Duration.ofHours(8));
    private static final Logger log = LoggerFactory.getLogger(LockRowPurge.class);

    private final SqlDatabase database;
    private final OldRows rows;
    private final Purge purge;
    private final BackgroundLoop loop;
    private final AtomicLong dueAt = new AtomicLong();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile boolean isRunning;

    LockRowPurge(SqlDatabase database, OldRows rows, Threads threads) {
        this.database = database;
        this.rows = rows;
        this.purge = new Purge("Old rows of locks", System::nanoTime, this::deleteBatch);
        this.loop = new BackgroundLoop(
                threads, "coordkit-lock-sql-purge", "A purge failed", Duration.ofSeconds(1), this::run);
        dueIn(FIRST.after(1));
    }

    /** The first grant after this time starts the next search. */
    void dueIn(Duration time) {
        dueAt.set(System.nanoTime() + time.toNanos());
    }

    /**
     * Counts a grant, which may have added a row. Begins to delete the rows if it is time for that. Does not wait.
     *
     * @param now by {@link System#nanoTime}
     */
    void granted(long now) {
        purge.added(1);
        long due = dueAt.get();
        if (now - due >= 0 && dueAt.compareAndSet(due, now + NEXT.after(1).toNanos())) {
            isRunning = true;
            loop.runWhile(this::isRunning);
        }
    }

    boolean isRunning() {
        return isRunning;
    }

    void stop() {
        loop.stop();
    }

    private void run() {
        isRunning = purge.runIn(loop);
    }

    /** Each batch is a call of its own, so that requests get their turn in between. */
    private int deleteBatch() {
        return database.call(session -> rows.deleteSome(session, Purge.BATCH))
                .exceptionally(failure -> {
                    report(failure);
                    return 0;
                })
                .join();
    }

    private void report(Throwable failure) {
        if (SqlFailureKind.of(failure) == SqlFailureKind.NO_RIGHT && hasWarned.compareAndSet(false, true)) {
            log.warn(
                    "{}: old rows of table {} cannot be deleted: {}. Locks work, but the table keeps a row for each"
                            + " name. Grant the account the right DELETE on this table",
                    database.label(),
                    rows.table(),
                    SqlFailureKind.reason(failure));
        } else {
            log.debug("{}: old rows of locks were not deleted; next attempt in some hours", database.label(), failure);
        }
    }
}
