package io.coordkit.jdbc.internal.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class BackgroundLoopTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final BlockingQueue<Thread> runs = new LinkedBlockingQueue<>();

    private BackgroundLoop loop(Duration interval, Runnable task) {
        return new BackgroundLoop(Threads.ofOpener(), "loop", "The task has failed, as asked", interval, () -> {
            runs.add(Thread.currentThread());
            task.run();
        });
    }

    private Thread nextRun() throws InterruptedException {
        return Objects.requireNonNull(runs.poll(1, TimeUnit.MINUTES), "no run");
    }

    @Test
    void taskThatThrowsAnError_runsAgainAfterAPause() throws InterruptedException {
        BackgroundLoop loop = loop(Duration.ZERO, () -> {
            throw new NoClassDefFoundError("org/postgresql/PGConnection");
        });
        long began = System.nanoTime();

        loop.start();
        nextRun();
        nextRun();
        loop.stop();

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void requestDuringARun_isNotLost_andAStopEndsTheThread() throws InterruptedException {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        BackgroundLoop loop = loop(HOUR, mayEnd::join);
        loop.start();
        nextRun();

        loop.wakeIn(Duration.ZERO);
        mayEnd.complete(true);
        Thread thread = nextRun();
        loop.stop();
        thread.join(60_000);

        assertThat(thread.isAlive()).isFalse();
        assertThat(runs).isEmpty();
    }

    @Test
    void threadExistsOnlyWhileItIsNeeded() throws InterruptedException {
        AtomicBoolean isNeeded = new AtomicBoolean();
        BackgroundLoop loop = loop(Duration.ZERO, () -> isNeeded.set(false));

        for (int round = 0; round < 2; round++) {
            isNeeded.set(true);
            loop.runWhile(isNeeded::get);
            Thread thread = nextRun();
            thread.join(60_000);
            assertThat(thread.isAlive()).isFalse();
        }
    }
}
