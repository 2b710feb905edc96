package io.coordkit.id.snowflake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerGuarantees;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.id.WorkerWindow;
import io.coordkit.id.spi.WorkerRecord;
import io.coordkit.id.spi.WorkerRecords.Entry;
import io.coordkit.observe.CoordEvent;
import io.coordkit.testkit.id.MemoryWorkers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A generator whose worker ID another one takes. The layout has four worker IDs, and the clock is manual. */
class LostNumberTest {
    private static final String TAG = "order";
    private static final Duration WINDOW = Duration.ofSeconds(10);
    private static final Duration UNIT = Duration.ofMillis(1);
    private static final SnowflakeOptions OPTIONS = SnowflakeOptions.DEFAULTS
            .withLayout(new SnowflakeLayout(UNIT, 41, 0, 2, 4))
            .withWindow(WINDOW);

    private final ManualTime time = new ManualTime();
    private final MemoryWorkers store = new MemoryWorkers(time.wallClock);
    private final WorkerLeaseSource source = WorkerLeases.on(store);
    private final List<CoordEvent> events = new ArrayList<>();
    /** Runs while a caller waits. Stands for other threads. */
    private Runnable meanwhile = () -> {};

    private SnowflakeIds withNumber3(WorkerLeaseSource from, SnowflakeOptions options) {
        free(3);
        ClockWait wait = new ClockWait(TAG, time.nanos::get, this::waitFor, event -> {});
        return SnowflakeIds.of(TAG, from, options, events::add, time.nanos::get, wait, () -> {});
    }

    private void waitFor(long nanos) {
        time.advance(Duration.ofNanos(nanos));
        meanwhile.run();
    }

    private void free(int worker) {
        write(worker, WorkerRecord.NOBODY, time.wall.minus(WINDOW));
    }

    private void take(int worker) {
        write(worker, "another", time.wall.plus(WINDOW));
    }

    private void write(int worker, String owner, Instant until) {
        store.forget(TAG, worker);
        store.replace(TAG, worker, null, new WorkerRecord(owner, until), Instant.EPOCH, WINDOW);
    }

    private void loseNumber(SnowflakeIds ids) {
        take(ids.worker());
        assertThat(ids.renew()).isFalse();
    }

    private void moveTo(int worker, SnowflakeIds ids) {
        loseNumber(ids);
        free(worker);
        assertThat(ids.renew()).isTrue();
        assertThat(ids.worker()).isEqualTo(worker);
    }

    private List<Integer> takenNumbers() {
        return store.readAll(TAG, WINDOW).entries().stream()
                .filter(Entry::taken)
                .map(Entry::worker)
                .toList();
    }

    private WorkerLeaseSource sourceOf(Supplier<WorkerLease> leases) {
        return new WorkerLeaseSource() {
            @Override
            public WorkerGuarantees guarantees() {
                return source.guarantees();
            }

            @Override
            public WorkerLease acquire(String tag, int workers, Duration window) {
                return leases.get();
            }

            @Override
            public void close() {}
        };
    }

    @Test
    void lowerNumber_beginsInTheNextTimeUnit_alsoIfANumberBetweenIssuedNothing() {
        SnowflakeIds ids = withNumber3(source, OPTIONS);
        long last = ids.next();
        moveTo(2, ids);
        moveTo(1, ids);

        assertThatThrownBy(ids::next).isInstanceOf(WorkerLeaseLostException.class);
        time.advance(UNIT);
        long next = ids.next();
        assertThat(next).isGreaterThan(last);
        assertThat(ids.inspect(next).machine()).isEqualTo(1);
    }

    @Test
    void fillAndAfter_continueAboveBorrowedTimes() {
        SnowflakeIds ids = withNumber3(source, OPTIONS.withBorrow(Duration.ofSeconds(1)));
        long[] before = new long[100];
        ids.fill(before);
        moveTo(2, ids);
        long between = ids.after(before[0]);
        moveTo(1, ids);
        long[] after = new long[100];
        ids.fill(after);

        assertThat(between).isStrictlyBetween(before[99], after[0]);
        assertThat(after).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void callerThatWaitsDuringTheChange_getsNoIdFromItsOldClaim() {
        SnowflakeIds ids = withNumber3(source, OPTIONS);
        meanwhile = () -> moveTo(0, ids);

        assertThatThrownBy(() -> ids.fill(new long[17])).isInstanceOf(WorkerLeaseLostException.class);
    }

    @Test
    void numberWithoutARecord_isNotUsedForAWindow_andCallersDoNotWaitForIt() {
        SnowflakeIds ids = withNumber3(source, OPTIONS);
        loseNumber(ids);
        assertThat(ids.renew()).isTrue();
        Instant leased = time.wall;

        assertThatThrownBy(ids::next).isInstanceOfSatisfying(WorkerLeaseLostException.class, e -> {
            assertThat(e.worker()).isEqualTo(3);
            assertThat(e.isLasting()).isFalse();
        });
        assertThat(time.wall).isEqualTo(leased);
        time.advance(WINDOW.plus(UNIT));
        ids.renew();
        assertThat(ids.inspect(ids.next()).time()).isAfter(leased.plus(WINDOW));
    }

    @Test
    void generatorWaitsForAFreeNumber_reportsEachStep_andReleasesOnlyItsNewNumber() {
        SnowflakeIds ids = withNumber3(source, OPTIONS);
        List.of(0, 1, 2).forEach(this::take);
        loseNumber(ids);
        assertThat(ids.renew()).isFalse();
        assertThatThrownBy(ids::next).isInstanceOf(WorkerLeaseLostException.class);
        assertProblem(ids, "Stop unused generators");
        free(1);
        assertThat(ids.renew()).isTrue();
        assertThat(ids.view().problems()).isEmpty();
        Instant used = ids.inspect(ids.next()).time();
        ids.close();

        assertThat(events)
                .hasExactlyElementsOfTypes(
                        CoordEvent.WorkerLeaseAcquired.class,
                        CoordEvent.WorkerLeaseLost.class,
                        CoordEvent.WorkerLeaseRenewalFailed.class,
                        CoordEvent.WorkerLeaseAcquired.class,
                        CoordEvent.WorkerLeaseReleased.class)
                .endsWith(new CoordEvent.WorkerLeaseReleased(TAG, 1, used));
        assertThat(takenNumbers()).containsExactlyInAnyOrder(0, 2, 3);
    }

    @Test
    void numberThatArrivesAfterTheClose_isReleased() {
        SnowflakeIds ids = withNumber3(
                sourceOf(() -> {
                    meanwhile.run();
                    return source.acquire(TAG, 4, WINDOW);
                }),
                OPTIONS);
        loseNumber(ids);
        free(0);
        meanwhile = ids::close;

        assertThat(ids.renew()).isFalse();
        assertThatThrownBy(ids::next).isInstanceOf(IdUnavailableException.class).hasMessageContaining("closed");
        assertThat(takenNumbers()).containsExactly(3);
    }

    @Test
    void lostLease_isNotUsedAgain_ifTheSourceHasNoOther() {
        free(3);
        WorkerLease only = source.acquire(TAG, 4, WINDOW);
        SnowflakeIds ids = withNumber3(sourceOf(() -> only), OPTIONS);
        loseNumber(ids);

        assertThat(ids.renew()).isFalse();
        assertThatThrownBy(ids::next).isInstanceOf(WorkerLeaseLostException.class);
        assertProblem(ids, "Let it return a new lease");
    }

    /** A fixed number of the application's own source, which notices that another process uses it. */
    private record TakenFixedNumber(int worker, WorkerWindow window, Optional<InstantSource> clock)
            implements WorkerLease {
        @Override
        public WorkerWindow renew() {
            throw new WorkerLeaseLostException(TAG, worker, "taken");
        }

        @Override
        public void release(Instant lastUsed) {}
    }

    @Test
    void fixedNumber_isNeverChanged() {
        WorkerWindow window = new WorkerWindow(time.wall, time.wall, time.wall.plus(WINDOW));
        var numbers = List.of(3, 2).iterator();
        SnowflakeIds ids = withNumber3(
                sourceOf(() -> new TakenFixedNumber(numbers.next(), window, Optional.of(time.wallClock))), OPTIONS);
        loseNumber(ids);

        assertThat(ids.renew()).isFalse();
        assertProblem(ids, "restart with another one");
        ids.close();
        assertThat(ids.view().problems()).isEmpty();
    }

    private static void assertProblem(SnowflakeIds ids, String remedy) {
        assertThat(ids.view().problems()).singleElement().asString().contains("'order'", "3 is lost", remedy);
    }

    @Test
    void observerThatInterruptsItsThread_doesNotEndTheRenewals() throws InterruptedException {
        free(0);
        CountDownLatch renewals = new CountDownLatch(2);
        SnowflakeIds ids =
                SnowflakeIds.begin(TAG, WorkerStore.of(source), OPTIONS.withWindow(Duration.ofMillis(100)), event -> {
                    if (event instanceof CoordEvent.WorkerLeaseRenewed) {
                        renewals.countDown();
                        Thread.currentThread().interrupt();
                    }
                });
        try (ids) {
            assertThat(renewals.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }
}
