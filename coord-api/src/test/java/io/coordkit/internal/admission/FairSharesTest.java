package io.coordkit.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FairSharesTest {
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private final Timer timer = new Timer();
    private final Map<String, Deque<FairShares.Permit>> running = new HashMap<>();

    @Test
    void aSetLimitIsNeverExceeded_andOneKindLeavesAPermit() {
        FairShares shares = new FairShares(ShareLimit.exactly(8), timer);
        ask(shares, "locked", 100);
        ask(shares, "healthy", 5);
        ask(shares, "third", 1);
        timer.advance(Duration.ofMinutes(1));
        assertThat(counts("locked", "healthy", "third")).containsExactly(7, 1, 0);

        permits("healthy").remove().close();
        permits("healthy").remove().close();

        assertThat(permits("third"))
                .as("a backlog does not keep the last permit")
                .hasSize(1);
    }

    @Test
    void otherKindsGetAnExtraPermit_onlyAfterAStall() {
        FairShares shares = new FairShares(ShareLimit.withExtras(5), timer);
        List.of("a", "b", "c", "d", "e").forEach(kind -> ask(shares, kind, 100));
        timer.advance(Duration.ofSeconds(1));
        assertThat(counts("a", "b", "c", "d", "e")).containsExactly(5, 0, 0, 0, 0);

        timer.advance(Duration.ofMinutes(1));

        assertThat(counts("a", "b", "c", "d", "e")).containsExactly(5, 1, 1, 1, 0);
    }

    @ParameterizedTest
    @CsvSource({"0, 128", "8, 8"})
    void callsThatHangBringMorePermits_unlessTheyMayHoldConnections(int connections, int permits) {
        FairShares shares = new FairShares(ShareLimit.growing(8, () -> connections), timer);
        ask(shares, "hanging", 1_000);

        timer.advance(Duration.ofSeconds(3));
        assertThat(permits("hanging")).hasSize(permits);
        timer.advance(Duration.ofMinutes(1));
        ask(shares, "healthy", 1_000);

        assertThat(permits("hanging")).hasSize(permits);
        assertThat(permits("healthy")).hasSizeBetween(1, 8);
    }

    @Test
    void aSlowServiceThatAnswers_getsNoMoreCalls() {
        FairShares shares = new FairShares(ShareLimit.growing(8, () -> 0), timer);
        ask(shares, "slow", 1_000);

        for (int i = 0; i < 300; i++) { // it answers five calls a second, in their order
            timer.advance(Duration.ofMillis(200));
            try (FairShares.Permit oldest = permits("slow").remove()) {
                oldest.answered();
            }
        }

        assertThat(permits("slow")).hasSize(8);
    }

    /** Each order has a try and a confirm of 200 ms, so the capacity is one order for each tick. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10})
    void underOverload_ordersEndAtTheCapacity_andTheRestIsTurnedAwaySoon(int load) {
        FairShares shares = new FairShares(ShareLimit.exactly(8), timer);
        AtomicInteger ended = new AtomicInteger();
        List<Long> refusedAfter = new ArrayList<>();
        int[] triesPerTenSeconds = new int[8];
        for (int tick = -400; tick < 1_000; tick++) {
            if (tick == 0) {
                ended.set(0);
                refusedAfter.clear();
            }
            long now = timer.nanoTime();
            Runnable confirm = () -> {
                triesPerTenSeconds[(int) Duration.ofNanos(timer.nanoTime()).toSeconds() / 10]++;
                shares.request("confirm", FairShares.NO_LIMIT, working(ended::incrementAndGet), () -> {});
            };
            for (int i = 0; i < load; i++) {
                shares.request("try", MAX_WAIT, working(confirm), () -> refusedAfter.add(timer.nanoTime() - now));
            }
            timer.advance(TICK);
        }

        assertThat(ended).hasValueGreaterThan(950);
        assertThat(IntStream.of(triesPerTenSeconds).limit(7))
                .as("also when the overload begins")
                .allMatch(tries -> tries >= 170);
        assertThat(refusedAfter.size()).isBetween(800 * (load - 1), 1_200 * (load - 1));
        assertThat(refusedAfter)
                .allMatch(nanos -> nanos <= MAX_WAIT.plusMillis(100).toNanos());
        assertThat(refusedAfter)
                .filteredOn(nanos -> nanos <= Duration.ofMillis(1_100).toNanos())
                .hasSizeGreaterThanOrEqualTo(refusedAfter.size() / 3);
        assertThat(shares.waiting("confirm")).isLessThan(50);
    }

    /** Each of the twelve callers usually waits 2.2 s, which is more than the shortened wait. */
    @Test
    void anOverloadEnds_althoughFixedCallersKeepTheQueueLong() {
        FairShares shares = new FairShares(ShareLimit.forOneKind(1), timer);
        AtomicInteger refused = new AtomicInteger();
        ask(shares, "try", 1);
        for (int caller = 0; caller < 12; caller++) {
            callAgainAndAgain(shares, refused);
        }
        timer.advance(MAX_WAIT.plusSeconds(1));
        permits("try").remove().close();
        timer.advance(MAX_WAIT);
        assertThat(refused.getAndSet(0)).isPositive();

        timer.advance(Duration.ofMinutes(1));

        assertThat(refused).hasValue(0);
    }

    private void callAgainAndAgain(FairShares shares, AtomicInteger refused) {
        shares.request("try", MAX_WAIT, working(() -> callAgainAndAgain(shares, refused)), () -> {
            refused.incrementAndGet();
            callAgainAndAgain(shares, refused);
        });
    }

    private Consumer<FairShares.Permit> working(Runnable then) {
        return permit -> timer.schedule(Duration.ofMillis(200), () -> {
            then.run();
            permit.close();
        });
    }

    private void ask(FairShares shares, String kind, int times) {
        for (int i = 0; i < times; i++) {
            shares.request(kind, FairShares.NO_LIMIT, permits(kind)::add, () -> {});
        }
    }

    private Deque<FairShares.Permit> permits(String kind) {
        return running.computeIfAbsent(kind, any -> new ArrayDeque<>());
    }

    private List<Integer> counts(String... kinds) {
        return Stream.of(kinds).map(kind -> permits(kind).size()).toList();
    }

    /** The test kit has a manual scheduler, but depends on this module. */
    private static final class Timer implements Scheduler {
        private final Queue<Map.Entry<Long, Runnable>> tasks = new PriorityQueue<>(Map.Entry.comparingByKey());
        private long now;

        void advance(Duration by) {
            long end = now + by.toNanos();
            while (!tasks.isEmpty() && tasks.element().getKey() <= end) {
                now = tasks.element().getKey();
                tasks.remove().getValue().run();
            }
            now = end;
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public Scheduled schedule(Duration delay, Runnable task) {
            Map.Entry<Long, Runnable> entry = Map.entry(now + delay.toNanos(), task);
            tasks.add(entry);
            return () -> tasks.remove(entry);
        }

        @Override
        public void close() {
            tasks.clear();
        }
    }
}
