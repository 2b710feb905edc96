package io.coordkit.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WorkerPoolTest {

    /** The first task finds no thread, and the others find a busy or an idle one. */
    @Test
    void workForWhichNoThreadCanBeStarted_isDoneByThoseThatAreThere_orLater() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        ThreadPoolExecutor workers = new WorkerPool(8, Integer.MAX_VALUE, task -> {
            if (asked.incrementAndGet() != 3) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return new Thread(task);
        });
        try {
            CountDownLatch done = new CountDownLatch(5);
            for (int i = 0; i < 5; i++) {
                workers.execute(done::countDown);
            }
            assertThat(done.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            workers.shutdownNow();
        }
    }

    @Test
    void idleThreadsAreUsedFirst_andBusyOnesDelayNoTask() throws Exception {
        ThreadPoolExecutor workers = new WorkerPool(8, Integer.MAX_VALUE, Thread::new);
        try {
            for (int i = 0; i < 26; i++) {
                Thread used = workers.submit(Thread::currentThread).get();
                while (used.getState() != Thread.State.TIMED_WAITING) {
                    Thread.onSpinWait();
                }
            }
            assertThat(workers.getLargestPoolSize()).isEqualTo(1);

            CyclicBarrier together = new CyclicBarrier(8);
            Callable<Integer> meet = () -> together.await(20, TimeUnit.SECONDS);
            assertThat(workers.invokeAll(Collections.nCopies(800, meet))).allSatisfy(Future::get);
        } finally {
            workers.shutdownNow();
        }
    }

    @Test
    void threadsOfABurstEnd_althoughALightLoadContinues() throws Exception {
        ThreadPoolExecutor workers = new WorkerPool(8, Integer.MAX_VALUE, Thread::new);
        workers.setKeepAliveTime(500, TimeUnit.MILLISECONDS);
        try {
            CyclicBarrier together = new CyclicBarrier(8);
            Callable<Integer> meet = () -> together.await(20, TimeUnit.SECONDS);
            assertThat(workers.invokeAll(Collections.nCopies(8, meet))).allSatisfy(Future::get);

            for (int i = 0; i < 1_000 && workers.getPoolSize() > 2; i++) {
                workers.submit(() -> {}).get();
                TimeUnit.MILLISECONDS.sleep(10);
            }

            assertThat(workers.getPoolSize()).isLessThanOrEqualTo(2);
        } finally {
            workers.shutdownNow();
        }
    }
}
