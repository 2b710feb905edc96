package io.coordkit.id.sql;

import io.coordkit.CoordException;
import io.coordkit.id.IdRange;
import io.coordkit.internal.Backoff;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One database of a {@link SqlRangeGroup}. The database is checked when it first answers. After a failure, the group
 * avoids it for some time. Thread-safe.
 */
final class GroupMember {
    private static final Logger log = LoggerFactory.getLogger(GroupMember.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(32), 2, 0);

    private final int number;
    private final Jdbi jdbi;
    private final CounterTable table;
    private final boolean create;
    private final LongSupplier ticker;
    private volatile @Nullable SqlRangeAllocator allocator;
    private volatile int failures;
    private volatile long failedAt;

    GroupMember(int number, Jdbi jdbi, CounterTable table, boolean create, LongSupplier ticker) {
        this.number = number;
        this.jdbi = jdbi;
        this.table = table;
        this.create = create;
        this.ticker = ticker;
    }

    int number() {
        return number;
    }

    /** Whether the latest call failed and the pause after this failure is not over. */
    boolean isBackingOff() {
        int count = failures;
        return count > 0 && ticker.getAsLong() - failedAt < BACKOFF.after(count).toNanos();
    }

    /** Allocates the next range of ids from this database. A failure starts a pause, and a success ends it. */
    IdRange allocate(String tag, long wanted) {
        try {
            IdRange range = opened().allocate(tag, wanted);
            if (failures > 0) {
                log.info("Database {} of the id ranges answers again and is used", number);
                failures = 0;
            }
            return range;
        } catch (SettingsMismatchException e) {
            throw e;
        } catch (CoordException e) {
            failed(e);
            throw e;
        }
    }

    /**
     * Checks that the row of a tag was written with the same settings as those of this client. If the database does not
     * answer or has failed recently, this method throws no exception. The settings are then checked when this database
     * allocates a range.
     *
     * @throws SettingsMismatchException if the settings differ
     */
    void requireMatchingSettings(String tag) {
        if (isBackingOff()) {
            return;
        }
        try {
            var unused = opened();
            jdbi.useHandle(handle -> table.requireMatchingSettings(handle, tag));
        } catch (SettingsMismatchException e) {
            throw e;
        } catch (CoordException | JdbiException e) {
            failed(e);
        }
    }

    private void failed(RuntimeException e) {
        if (failures == 0) {
            log.warn(
                    "Database {} of the id ranges failed. Ids come from the other databases until it recovers: {}",
                    number,
                    e.toString());
        }
        recordFailure();
    }

    private synchronized void recordFailure() {
        failedAt = ticker.getAsLong();
        failures++;
    }

    /**
     * Returns the allocator for this database, and opens it if necessary. Two threads may open it at the same time,
     * which is harmless. With a lock, one thread would have to wait for the other's I/O.
     */
    private SqlRangeAllocator opened() {
        SqlRangeAllocator opened = allocator;
        if (opened == null) {
            opened = SqlRangeAllocator.open(jdbi, table, create);
            allocator = opened;
        }
        return opened;
    }
}
