package io.coordkit.txn.coordinator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.time.SystemScheduler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ShortTaskQueueTest {
    private static final int MAX_THREADS = 8;

    private final ThreadPoolExecutor pool = Threads.ofOpener().pool("few", MAX_THREADS, Integer.MAX_VALUE);
    private final SystemScheduler scheduler = new SystemScheduler("few-timer");
    private final ShortTaskQueue threads = new ShortTaskQueue(pool, MAX_THREADS, scheduler);

    @AfterEach
    void close() {
        scheduler.close();
        pool.shutdownNow();
    }

    @Test
    void tasksThatBlock_doNotDelayOthers_asLongAsThePoolHasThreads() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        CountDownLatch blocked = new CountDownLatch(MAX_THREADS - 1);
        for (int i = 0; i < MAX_THREADS - 1; i++) {
            threads.execute(() -> {
                blocked.countDown();
                awaitQuietly(end);
            });
        }
        CountDownLatch other = new CountDownLatch(1);
        threads.execute(other::countDown);
        assertThat(blocked.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(other.await(20, TimeUnit.SECONDS)).isTrue();
        end.countDown();
    }

    @Test
    void everyTaskRuns_evenIfOthersFail_andManyThreadsAddTasks() throws Exception {
        int adders = 4;
        int each = 20_000;
        CountDownLatch done = new CountDownLatch(adders * each);
        for (int i = 0; i < adders; i++) {
            new Thread(() -> {
                        for (int task = 0; task < each; task++) {
                            boolean fails = task % 5_000 == 0;
                            threads.execute(() -> {
                                done.countDown();
                                if (fails) {
                                    throw new IllegalStateException("expected by the test");
                                }
                            });
                        }
                    })
                    .start();
        }
        assertThat(done.await(60, TimeUnit.SECONDS))
                .as("%s tasks are left", done)
                .isTrue();
    }

    @Test
    void shortTasks_runOnOneThreadForEachProcessor() throws Exception {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        CountDownLatch hold = new CountDownLatch(1);
        int processors = Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors());
        CountDownLatch done = new CountDownLatch(1_000);
        scheduler.close(); // so that a busy machine does not look like blocked tasks
        for (int i = 0; i < processors; i++) {
            threads.execute(() -> awaitQuietly(hold));
        }
        for (int i = 0; i < 1_000; i++) {
            threads.execute(() -> {
                used.add(Thread.currentThread());
                done.countDown();
            });
        }
        hold.countDown();
        assertThat(done.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(used).hasSizeLessThanOrEqualTo(processors);
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
