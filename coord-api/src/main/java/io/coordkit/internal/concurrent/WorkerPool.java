package io.coordkit.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pool that uses idle threads first, and ends those that stay idle. It loses no task if the operating system refuses
 * to start another thread.
 */
final class WorkerPool extends ThreadPoolExecutor {
    private static final Logger log = LoggerFactory.getLogger(WorkerPool.class);
    private static final long IDLE_SECONDS = 10;

    WorkerPool(int threads, int queue, ThreadFactory factory) {
        super(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new Tasks(queue), factory);
        allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        if (!isShutdown() && ((Tasks) getQueue()).offerToIdle(task) && !(isShutdown() && remove(task))) {
            return;
        }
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

    /** A queue that knows whether a thread waits for it. A thread that was promised a task does not end. */
    private static final class Tasks extends LinkedBlockingQueue<Runnable> {
        private static final long serialVersionUID = 1L;

        /** The waiting threads minus the waiting tasks. */
        private final AtomicInteger idle = new AtomicInteger();

        Tasks(int capacity) {
            super(capacity);
        }

        private boolean claimIdle() {
            return idle.getAndUpdate(count -> count > 0 ? count - 1 : count) > 0;
        }

        boolean offerToIdle(Runnable task) {
            return claimIdle() && offerCounted(task);
        }

        @Override
        public boolean offer(Runnable task) {
            idle.decrementAndGet();
            return offerCounted(task);
        }

        private boolean offerCounted(Runnable task) {
            boolean isAdded = super.offer(task);
            if (!isAdded) {
                idle.incrementAndGet();
            }
            return isAdded;
        }

        @Override
        public boolean remove(Object task) {
            boolean isRemoved = super.remove(task);
            if (isRemoved) {
                idle.incrementAndGet();
            }
            return isRemoved;
        }

        @Override
        public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
            idle.incrementAndGet();
            try {
                Runnable task;
                do {
                    task = super.poll(timeout, unit);
                } while (task == null && !claimIdle());
                return task;
            } catch (InterruptedException e) {
                idle.decrementAndGet();
                throw e;
            }
        }
    }
}
