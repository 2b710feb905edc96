package io.coordkit.id.sql;

import io.coordkit.CoordException;
import io.coordkit.id.IdRange;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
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
    private final IdDatabase database;
    private final SqlClient client;
    private final SqlClient.Start<CounterTable> start;
    private final LongSupplier ticker;
    private final AtomicReference<@Nullable Opened> opened = new AtomicReference<>();
    private volatile int failures;
    private volatile long failedAt;
    private volatile boolean closed;

    private record Opened(SqlExecutor executor, CounterTable table) {}

    GroupMember(int number, IdDatabase database, SqlClient.Start<CounterTable> start, LongSupplier ticker) {
        this.number = number;
        this.database = database;
        this.client = SqlRangeAllocator.client(database, SqlRangeTable.ID_GENERATOR);
        this.start = start;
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

    /** Allocates the next range of IDs from this database. A failure starts a pause, and a success ends it. */
    IdRange allocate(String tag, long wanted, long startAbove, long limit) {
        try {
            Opened mine = opened();
            IdRange range =
                    new SqlRangeAllocator(mine.executor(), mine.table()).allocate(tag, wanted, startAbove, limit);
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
     * answer or has failed recently, this method throws no exception. The caller then asks again later.
     *
     * @return as {@link CounterTable#requireMatchingSettings}; empty without an answer
     * @throws SettingsMismatchException if the settings differ
     */
    OptionalLong requireMatchingSettings(String tag) {
        if (isBackingOff()) {
            return OptionalLong.empty();
        }
        try {
            Opened mine = opened();
            return OptionalLong.of(mine.executor()
                    .call(SqlRetryPolicy.NEVER, session -> mine.table().requireMatchingSettings(session, tag)));
        } catch (SettingsMismatchException e) {
            throw e;
        } catch (CoordException e) {
            failed(e);
            return OptionalLong.empty();
        }
    }

    /** A failure is part of the result, because the other databases still allocate ranges. */
    Optional<RangeCounter> counter(String tag) {
        String store = "database " + number;
        try {
            Opened mine = opened();
            return mine.executor()
                    .call(SqlRetryPolicy.NEVER, session -> mine.table().counter(session, tag))
                    .map(counter -> counter.in(store));
        } catch (CoordException e) {
            return Optional.of(RangeCounter.failed(store, e));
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
     * Opens the database if necessary. Two threads may open it at the same time,
     * which is harmless. With a lock, one thread would have to wait for the other's I/O.
     */
    private Opened opened() {
        Opened known = opened.get();
        if (known != null) {
            return known;
        }
        CounterTable table = database.start(client, start);
        Opened mine = new Opened(database.executor(client, table.table()), table);
        if (!opened.compareAndSet(null, mine) || closed) {
            mine.executor().release();
        }
        return mine;
    }

    void close() {
        closed = true;
        Opened known = opened.get();
        if (known != null) {
            known.executor().release();
        }
    }
}
