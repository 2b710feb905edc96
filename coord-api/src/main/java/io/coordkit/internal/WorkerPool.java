package io.coordkit.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A pool whose idle threads end, and that loses no task if the operating system refuses to start another thread. */
final class WorkerPool extends ThreadPoolExecutor {
    private static final Logger log = LoggerFactory.getLogger(WorkerPool.class);
    private static final long IDLE_SECONDS = 10;

    WorkerPool(int threads, int queue, ThreadFactory factory) {
        super(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(queue), factory);
        allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        try {
            super.execute(task);
        } catch (OutOfMemoryError noThread) {
            log.warn(
                    "The operating system refused to start another thread. {} threads do the work. Raise the limit"
                            + " of processes",
                    getPoolSize());
            if (getPoolSize() == 0) {
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, this).execute(task);
            } else if (!getQueue().offer(task)) {
                throw noThread;
            }
        }
    }
}
