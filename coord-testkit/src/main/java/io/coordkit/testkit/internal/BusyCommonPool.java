package io.coordkit.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;

/** Occupies all threads of the JDK's common pool for ever. For the first line of a test's own JVM. */
public final class BusyCommonPool {
    private static final int POOL_THREADS = 2;

    private BusyCommonPool() {}

    public static void occupy() throws InterruptedException {
        System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", Integer.toString(POOL_THREADS));
        assertThat(ForkJoinPool.getCommonPoolParallelism()).isEqualTo(POOL_THREADS);
        CountDownLatch occupied = new CountDownLatch(POOL_THREADS);
        for (int thread = 0; thread < POOL_THREADS; thread++) {
            ForkJoinPool.commonPool().execute(() -> {
                occupied.countDown();
                new Semaphore(0).acquireUninterruptibly();
            });
        }
        occupied.await();
    }
}
