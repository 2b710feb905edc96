package io.coordkit.jdbc.internal.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.jdbc.internal.background.PurgeRateLimit.Purged;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PurgeRateLimitTest {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final AtomicLong nanos = new AtomicLong();
    private final PurgeRateLimit pace = new PurgeRateLimit(nanos::get);

    /** Purges a table with endless old rows. Each batch takes 25 ms. */
    private Purged purgeAfterAdding(int rows) {
        for (int i = 0; i < rows; i++) {
            pace.rowAdded();
        }
        return pace.purge(INTERVAL, () -> {
            nanos.addAndGet(Duration.ofMillis(25).toNanos());
            return PurgeRateLimit.BATCH;
        });
    }

    @Test
    void aBacklog_takesATwentiethOfTheTime() {
        assertThat(purgeAfterAdding(0)).isEqualTo(new Purged(2_000, false));
    }

    @Test
    void underLoad_moreRowsAreDeletedThanWereAdded() {
        assertThat(purgeAfterAdding(6_000).rows()).isEqualTo(9_000);
        assertThat(purgeAfterAdding(0).rows()).isEqualTo(2_000);
    }

    /** Counts the purges in 30 intervals, if each of them finds this many rows. */
    private int purges(Duration interval, int found, Runnable between) {
        AtomicInteger purges = new AtomicInteger();
        for (int i = 0; i < 30; i++) {
            pace.purgeUnlessIdle(interval, () -> {
                purges.incrementAndGet();
                return found;
            });
            nanos.addAndGet(interval.toNanos());
            between.run();
        }
        return purges.get();
    }

    @Test
    void anIdleTable_isPurgedInEveryTenthInterval_butEveryMinute() {
        assertThat(purges(INTERVAL, 0, () -> {})).isEqualTo(3);
        assertThat(purges(Duration.ofSeconds(30), 0, () -> {})).isEqualTo(15);
    }

    @Test
    void aTableWithOldOrNewRows_isPurgedInEachInterval() {
        assertThat(purges(INTERVAL, 1, () -> {})).isEqualTo(30);
        assertThat(purges(INTERVAL, 0, pace::rowAdded)).isEqualTo(30);
    }

    @Test
    void aShortBatch_completesThePurge() {
        assertThat(pace.purge(INTERVAL, () -> 7)).isEqualTo(new Purged(7, true));
    }
}
