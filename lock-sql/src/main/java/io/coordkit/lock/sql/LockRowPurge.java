package io.coordkit.lock.sql;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.sql.OldRows;
import io.coordkit.internal.sql.SqlFailureKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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
    private static final int AT_ONCE = 1_000;
    private static final Logger log = LoggerFactory.getLogger(LockRowPurge.class);

    private final SqlDatabase database;
    private final OldRows rows;
    private final AtomicLong dueAt = new AtomicLong();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    LockRowPurge(SqlDatabase database, OldRows rows) {
        this.database = database;
        this.rows = rows;
        dueIn(FIRST.after(1));
    }

    /** The first grant after this time starts the next search. */
    void dueIn(Duration time) {
        dueAt.set(System.nanoTime() + time.toNanos());
    }

    /** Begins to delete the rows if it is time for that. Does not wait. */
    void deleteIfDue() {
        var unused = deleteIfDue(System.nanoTime());
    }

    /**
     * Returns a future that completes when the rows are deleted, or the attempt has failed.
     *
     * @param now by {@link System#nanoTime}
     */
    CompletableFuture<Void> deleteIfDue(long now) {
        long due = dueAt.get();
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (now - due >= 0 && dueAt.compareAndSet(due, now + NEXT.after(1).toNanos())) {
            deleteRest(done);
        } else {
            done.complete(null);
        }
        return done;
    }

    /** Each part is a call of its own, so that requests get their turn in between. */
    private void deleteRest(CompletableFuture<Void> done) {
        var unused = database.call(session -> rows.deleteSome(session, AT_ONCE)).whenComplete((deleted, failure) -> {
            if (failure == null && deleted == AT_ONCE) {
                deleteRest(done);
                return;
            }
            if (failure != null) {
                report(failure);
            }
            done.complete(null);
        });
    }

    private void report(Throwable failure) {
        if (SqlFailureKind.of(failure) == SqlFailureKind.NO_RIGHT && hasWarned.compareAndSet(false, true)) {
            log.warn(
                    "{}: old rows of table {} cannot be deleted: {}. Locks work, but the table keeps a row for each"
                            + " name. Grant the account the right DELETE on this table",
                    database.place(),
                    rows.table(),
                    SqlFailureKind.reason(failure));
        } else {
            log.debug("{}: old rows of locks were not deleted; next attempt in some hours", database.place(), failure);
        }
    }
}
