package io.coordkit.jdbc.internal.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PurgeTest {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger batches = new AtomicInteger();
    private final BackgroundLoop loop = loopOf();

    private static BackgroundLoop loopOf(Purge... purges) {
        return Purge.loop(Threads.ofOpener(), "purge", Duration.ofDays(1), List.of(purges));
    }

    /** A table with endless old rows. */
    private Purge endless(int millisPerBatch, Runnable inBatch) {
        return new Purge("Rows", nanos::get, () -> {
            nanos.addAndGet(Duration.ofMillis(millisPerBatch).toNanos());
            inBatch.run();
            return Purge.BATCH;
        });
    }

    private int batchesAfterAdding(Purge purge, int rows) {
        purge.added(rows);
        assertThat(purge.runIn(loop)).isTrue();
        return batches.getAndSet(0);
    }

    @Test
    void aBacklog_takesATwentiethOfTheTime() {
        assertThat(batchesAfterAdding(endless(25, batches::incrementAndGet), 0)).isEqualTo(2);
    }

    @Test
    void underLoad_moreRowsAreDeletedThanWereAdded_forHalfASecondAtMost() {
        Purge purge = endless(25, batches::incrementAndGet);
        assertThat(batchesAfterAdding(purge, 6_000)).isEqualTo(9);
        assertThat(batchesAfterAdding(purge, 0)).isEqualTo(2);
        assertThat(batchesAfterAdding(purge, 1_000_000)).isEqualTo(20);
    }

    @Test
    void aShortBatch_completesThePurge() {
        assertThat(new Purge("Rows", nanos::get, () -> 7).runIn(loop)).isFalse();
    }

    @Test
    void afterAStop_noBatchBegins() {
        assertThat(endless(1, loop::stop).runIn(loop)).isFalse();
        assertThat(Duration.ofNanos(nanos.get())).hasMillis(1);
    }

    @Test
    void aBacklog_wakesItsLoop_alsoIfAnotherTableFails() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(2);
        Purge failing = endless(0, () -> {
            throw new IllegalStateException("as asked");
        });
        BackgroundLoop daily = loopOf(failing, endless(1_000, runs::countDown));
        daily.start();
        try {
            assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            daily.stop();
        }
    }

    @Test
    void aSlowFailure_isFollowedByARest_ofAMinuteAtMost() {
        Purge hanging = endless(30_000, () -> {
            batches.incrementAndGet();
            throw new IllegalStateException("no answer");
        });

        hanging.runIn(loop);
        nanos.addAndGet(Duration.ofSeconds(59).toNanos());
        hanging.runIn(loop);
        assertThat(batches).hasValue(1);

        nanos.addAndGet(INTERVAL.toNanos());
        hanging.runIn(loop);
        assertThat(batches).hasValue(2);
    }

    /** Counts the runs in 30 intervals, with this many old and new rows in each. */
    private int runs(Duration interval, int found, int added) {
        Purge purge = new Purge("Rows", nanos::get, () -> {
            batches.incrementAndGet();
            return found;
        });
        for (int i = 0; i < 30; i++) {
            purge.runUnlessIdle(interval);
            nanos.addAndGet(interval.toNanos());
            purge.added(added);
        }
        return batches.getAndSet(0);
    }

    @Test
    void anIdleTable_isPurgedInEveryTenthInterval_butEveryMinute() {
        assertThat(runs(INTERVAL, 0, 0)).isEqualTo(3);
        assertThat(runs(Duration.ofSeconds(30), 0, 0)).isEqualTo(15);
    }

    @Test
    void aTableWithOldOrNewRows_isPurgedInEachInterval() {
        assertThat(runs(INTERVAL, 1, 0)).isEqualTo(30);
        assertThat(runs(INTERVAL, 0, 1)).isEqualTo(30);
    }
}
