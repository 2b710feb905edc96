package io.coordkit.id.segment;

import static io.coordkit.testkit.Patiently.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.observe.CoordEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the runway with a manual clock, at 1,000 IDs per second and a runway of one minute. */
class RunwayTest {
    private static final int RATE = 1_000;
    private static final int RUNWAY = 60 * RATE;

    private final AtomicLong nanos = new AtomicLong();
    private final List<CoordEvent> events = new CopyOnWriteArrayList<>();
    private final FetchExecutor fetchExecutor = new FetchExecutor();
    private final ScriptedAllocator allocator = new ScriptedAllocator(100);
    private IdGenerator ids = generator(Duration.ofMinutes(1));

    /** @param maxWait measured by the real clock; callers here can be faster than the executor */
    private IdGenerator generator(Duration maxWait) {
        return SegmentIds.over(
                "order",
                allocator,
                SegmentOptions.DEFAULTS.withRunway(Duration.ofSeconds(60)).withPatience(maxWait),
                events::add,
                nanos::get,
                fetchExecutor,
                Long.MAX_VALUE,
                fetchExecutor::close);
    }

    @AfterEach
    void close() {
        ids.close();
    }

    /** Takes the IDs of the given number of seconds. */
    private void run(int seconds) throws InterruptedException {
        for (int i = 0; i < seconds * 10; i++) {
            for (int k = 0; k < RATE / 10; k++) {
                ids.next();
            }
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    /** As {@link #run}, but retries each call that was rejected. */
    private void runWithRetries(int howLong) throws InterruptedException {
        for (int i = 0; i < howLong * 10; i++) {
            for (int k = 0; k < RATE / 10; k++) {
                await("IDs are issued again", () -> answers(ids));
            }
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    private long taken() {
        return seconds * (long) RATE;
    }

    private int seconds;

    private void runAtPace(int howLong) throws InterruptedException {
        run(howLong);
        seconds += howLong;
    }

    @Test
    void allocatorThatIsDownForTheRunway_hasNoEffect() throws Exception {
        allocator.guarantees.add(RangeGuarantee.SIZED);
        runAtPace(30);
        await("the runway is fetched", () -> allocated() - taken() > RUNWAY);
        awaitEndOfFetches();
        events.clear();

        allocator.failuresToCome.set(Integer.MAX_VALUE);
        runAtPace(60);

        assertThat(events).noneMatch(CoordEvent.IdStalled.class::isInstance);
    }

    @Test
    void allocatorThatIsDownForLonger_causesErrors_andIdsContinueWhenItIsBack() throws Exception {
        allocator.guarantees.add(RangeGuarantee.SIZED);
        ids = generator(Duration.ofSeconds(1));
        await("IDs are issued again", () -> answers(ids));
        runWithRetries(30);
        allocator.failuresToCome.set(Integer.MAX_VALUE);

        assertThatThrownBy(() -> run(600))
                .isInstanceOf(IdUnavailableException.class)
                .hasMessageContainingAll("'order'", "1 s", "the store is down");

        allocator.failuresToCome.set(0);
        await("IDs are issued again", () -> answers(ids));
        assertThat(ids.next()).isPositive();
    }

    @Test
    void allocatorWithRangesOfAFixedSize_isCalledUntilTheMaximumIsKept() throws Exception {
        runAtPace(5);

        await(
                "the most segments are fetched ahead",
                () -> allocator.nextFrom.get() - taken() >= SegmentSupply.MAX_AHEAD * 100);
        assertThat(allocator.nextFrom.get() - taken()).isLessThanOrEqualTo((SegmentSupply.MAX_AHEAD + 2) * 100);
    }

    @Test
    void firstRequest_asksForTheStoresOwnStep() {
        ids.next();
        assertThat(allocator.requests.get(0)).isZero();
    }

    /**
     * Waits until no fetch is running, which is when all threads of the executor are free. The event about a range
     * comes before the end of its fetch, and only then callers can get its IDs.
     */
    private void awaitEndOfFetches() throws Exception {
        Phaser free = new Phaser(FetchExecutor.THREADS + 1);
        for (int i = 0; i < FetchExecutor.THREADS; i++) {
            fetchExecutor.run(free::arriveAndAwaitAdvance, 0);
        }
        free.awaitAdvanceInterruptibly(free.arrive(), 60, TimeUnit.SECONDS);
    }

    private long allocated() {
        return events.stream()
                .filter(CoordEvent.IdRangeAllocated.class::isInstance)
                .mapToLong(event -> ((CoordEvent.IdRangeAllocated) event).to())
                .max()
                .orElse(0);
    }

    private static boolean answers(IdGenerator ids) {
        try {
            return ids.next() > 0;
        } catch (IdUnavailableException e) {
            return false;
        }
    }
}
