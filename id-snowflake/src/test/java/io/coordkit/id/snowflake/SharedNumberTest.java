package io.coordkit.id.snowflake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.WorkerLeases;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Fixed worker IDs: how they follow the wall clock, and how several generators share one of them. */
class SharedNumberTest {
    private static final SnowflakeOptions OPTIONS = SnowflakeOptions.DEFAULTS.withPatience(Duration.ofMillis(1));
    private static final int PER_MILLI = 128;

    private final ManualTime time = new ManualTime();

    private SnowflakeIds generator(SnowflakeOptions options) {
        return generator("order", options, time);
    }

    private static SnowflakeIds generator(String tag, SnowflakeOptions options, ManualTime time) {
        return SnowflakeIds.of(
                tag,
                WorkerLeases.fixed(7, time.wallClock),
                options,
                CoordObserver.NONE,
                time.nanos::get,
                ClockWait.parked(tag, time.nanos::get, CoordObserver.NONE),
                () -> {});
    }

    private SnowflakeIds started() {
        SnowflakeIds ids = generator(OPTIONS);
        time.advance(Duration.ofMillis(1));
        ids.next();
        return ids;
    }

    private Duration ahead(long id) {
        return Duration.between(time.wall, OPTIONS.inspect(id).time());
    }

    @Test
    void wallClockThatIsSetForward_isFollowed() {
        SnowflakeIds ids = started();
        time.wall = time.wall.plus(Duration.ofHours(1));
        time.advance(Duration.ofMillis(100));

        assertThat(ahead(ids.next())).isZero();
    }

    @Test
    void wallClockThatIsSetBack_delaysNoCaller_andIdsContinueUntilItHasCaughtUp() {
        SnowflakeIds ids = started();
        long last = ids.next();
        time.wall = time.wall.minus(Duration.ofHours(1));
        for (int minute = 1; minute < 60; minute++) {
            time.advance(Duration.ofMinutes(1));
            long id = ids.next();
            assertThat(id).isEqualTo(last + 1);
            last = id;
        }
        time.advance(Duration.ofMinutes(2));

        assertThat(ahead(ids.next())).isZero();
    }

    @Test
    void afterTheWallClockWasSetBack_aFullMillisecondIsFollowedByTheNext() {
        SnowflakeIds ids = started();
        Instant before = time.wall;
        time.wall = before.minus(Duration.ofHours(1));
        time.advance(Duration.ofMillis(100));
        long[] some = new long[10 * 4096];
        ids.fill(new long[1]);
        time.advance(Duration.ofMillis(11));
        ids.fill(some);

        assertThat(some).doesNotHaveDuplicates().isSorted();
        assertThat(OPTIONS.inspect(some[some.length - 1]).time()).isBetween(before, before.plusMillis(11));
    }

    @Test
    void generatorsOfOneNumber_continueOneSequence() {
        SnowflakeIds first = started();
        SnowflakeIds second = generator(OPTIONS);
        long id = first.next();

        assertThat(second.next()).isEqualTo(id + 1);
        assertThat(first.next()).isEqualTo(id + 2);
        first.close();
        assertThat(second.next()).isEqualTo(id + 3);
        second.close();
        time.wall = time.wall.minus(Duration.ofDays(1));
        assertThat(generator(OPTIONS).next()).isEqualTo(id + 4);
    }

    @Test
    void generatorForEachRequest_repeatsNothing() throws Exception {
        Set<Long> seen = ConcurrentHashMap.newKeySet();
        Callable<Boolean> request = () -> {
            try (IdGenerator ids = SnowflakeIds.fixedWorker("request", 2)) {
                return seen.add(ids.next());
            }
        };
        List<Callable<Boolean>> requests = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            requests.add(request);
        }

        assertThat(Crowd.share(requests, 50, Duration.ofMinutes(2))).doesNotContain(false);
    }

    @Test
    void anotherLayoutOrEpoch_isRejected_untilAllGeneratorsAreClosed() {
        SnowflakeOptions small = OPTIONS.withLayout(SnowflakeLayout.JAVASCRIPT);
        SnowflakeOptions late = OPTIONS.withEpoch(OPTIONS.epoch().plus(Duration.ofDays(1)));
        for (SnowflakeIds open : List.of(started(), generator(OPTIONS))) {
            assertThatThrownBy(() -> generator(small)).hasMessageContaining("IDs could repeat");
            assertThatThrownBy(() -> generator(late)).hasMessageContaining("IDs could repeat");
            open.close();
        }
        SnowflakeIds ids = generator(small);
        time.advance(Duration.ofMillis(1));

        assertThat(ids.inspect(ids.next()).time()).isEqualTo(time.wall);
    }

    @Test
    void unusedTags_areRemoved_butTheirLatestTimeIsKept() throws Exception {
        FixedWorkerPositions numbers = new FixedWorkerPositions();
        Set<Integer> sizes = new HashSet<>();
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        int opened = 0;
        while (sizes.stream().noneMatch(size -> size < 100) || opened < 10_000) {
            for (int i = 0; i < 1_000; i++) {
                IdPositions positions = use(numbers, "tag-" + opened++);
                time.advance(Duration.ofMillis(1));
                assertThat(positions.claim(1, 0)).isPositive();
                sizes.add(opened < 2_000 ? 1_000 : numbers.size());
            }
            System.gc();
            TooLate.check(deadline, "a size below 100 among %s", sizes);
        }
        Instant latest = time.wall;
        time.wall = latest.minus(Duration.ofHours(1));

        IdPositions later = use(numbers, "tag-0");
        assertThat(later.clock().borrow()).isBetween(3_590_000L, 3_600_000L);
    }

    private IdPositions use(FixedWorkerPositions numbers, String tag) {
        return numbers.positionsOf(
                        tag,
                        1,
                        time.wallClock,
                        WorkerLeases.fixed(1, time.wallClock)
                                .acquire(tag, 1024, OPTIONS.window())
                                .window(),
                        OPTIONS,
                        time.nanos::get)
                .positions();
    }

    @Test
    void callersInAFullMillisecond_getTheNextMillisecondsInOrder() throws Exception {
        SnowflakeOptions small = OPTIONS.withLayout(SnowflakeLayout.JAVASCRIPT).withPatience(Duration.ofMinutes(10));
        SnowflakeIds ids = generator(small);
        time.advance(Duration.ofMillis(1));
        while (small.inspect(ids.next()).sequence() < PER_MILLI - 1) {
            // Uses up the millisecond.
        }
        Instant start = time.wall;
        BlockingQueue<Long> got = new LinkedBlockingQueue<>();
        int callers = 2 * PER_MILLI + 1;
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            Thread thread = new Thread(() -> got.add(ids.next()));
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            while (thread.getState() != Thread.State.TIMED_WAITING) {
                Thread.sleep(1);
            }
        }
        for (int milli = 1; milli <= 3; milli++) {
            time.advance(Duration.ofMillis(1));
            for (int i = 0; i < Math.min(PER_MILLI, callers - (milli - 1) * PER_MILLI); i++) {
                Long id = got.poll(1, TimeUnit.MINUTES);
                assertThat(id).isNotNull();
                assertThat(small.inspect(id).time()).isEqualTo(start.plusMillis(milli));
            }
            assertThat(got).isEmpty();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
