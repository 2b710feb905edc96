package io.coordkit.testkit.lock;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.time.ManualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Locks in memory under a manual clock: everything happens on the test's thread, in the same order in each run. */
class MemoryTimeTest {
    private final ManualScheduler time = new ManualScheduler();
    private final MemoryLocks store = MemoryLocks.under(time);

    @Test
    void events_comeInTheSameOrderInEachRun() {
        List<String> once = new MemoryTimeTest().runOnce();
        assertThat(once)
                .contains("a has it", "a lost it", "b has it", "c has it")
                .allMatch(line -> !line.contains("on another thread"));
        for (int again = 0; again < 20; again++) {
            assertThat(new MemoryTimeTest().runOnce()).isEqualTo(once);
        }
    }

    private List<String> runOnce() {
        List<String> lines = new ArrayList<>();
        Thread testThread = Thread.currentThread();
        CoordObserver observer =
                event -> lines.add(event + (Thread.currentThread() == testThread ? "" : " on another thread"));
        LockOptions options = LockOptions.DEFAULTS.withFair(true);
        try (LockClient a = store.connect(options, observer);
                LockClient b = store.connect(options, observer);
                LockClient c = store.connect(options, observer)) {
            Hold first = a.mutex("x").acquireAsync(ofDays(1)).join();
            lines.add("a has it");
            first.onLost(() -> lines.add("a lost it"));
            CompletableFuture<Hold> second =
                    logged(lines, "b has it", b.mutex("x").acquireAsync(ofDays(1)));
            CompletableFuture<Hold> third =
                    logged(lines, "c has it", c.mutex("x").acquireAsync(ofDays(1)));
            time.advance(ofSeconds(100));
            first.check();
            store.forget("x");
            time.advance(ofSeconds(100));
            CompletableFuture<Void> afterSecond = second.thenAccept(Hold::close);
            CompletableFuture<Void> afterThird = third.thenAccept(Hold::close);
            time.advance(ofSeconds(100));
            CompletableFuture.allOf(afterSecond, afterThird).join();
        }
        return lines;
    }

    private static CompletableFuture<Hold> logged(List<String> lines, String line, CompletableFuture<Hold> future) {
        return future.thenApply(hold -> {
            lines.add(line);
            return hold;
        });
    }

    @Test
    void close_leavesTheTimersOfOtherClientsAlone() {
        LockClient closing = store.connect();
        LockClient staying = store.connect();
        Hold held = staying.mutex("x").acquireAsync(ofDays(1)).join();
        closing.mutex("y").acquireAsync(ofDays(1)).join();
        Patiently.closeWithoutWaiting(closing);
        time.advance(ofMinutes(5));
        held.check();
        held.close();
        staying.close();
    }

    @Test
    void wait_endsByTheManualClock() {
        LockClient one = store.connect();
        LockClient other = store.connect();
        one.mutex("x").acquireAsync(ofDays(1)).join();
        CompletableFuture<Hold> waiting = other.mutex("x").acquireAsync(ofSeconds(5));
        time.advance(ofSeconds(5).minusNanos(1));
        assertThat(waiting).isNotDone();
        time.advance(ofSeconds(1));
        assertThat(waiting).isCompletedExceptionally();
        other.close();
        Patiently.closeWithoutWaiting(one);
    }
}
