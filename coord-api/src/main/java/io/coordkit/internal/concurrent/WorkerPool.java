package io.coordkit.internal.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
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
        if (!isShutdown() && ((Tasks) getQueue()).offerToIdle(task)) {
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
                SharedTimer.after(Duration.ofSeconds(1), () -> execute(task));
            } else if (!getQueue().offer(task)) {
                throw noThread;
            }
        }
    }

    /**
     * A queue that hands a task to the thread that became idle last. If idle threads took turns, a light load would keep
     * all threads of an earlier burst alive. A thread that was promised a task does not end.
     */
    private static final class Tasks extends LinkedBlockingQueue<Runnable> {
        private static final long serialVersionUID = 1L;

        private final ReentrantLock lock = new ReentrantLock();

        /** Guarded by the lock. Empty while tasks wait. */
        private final transient Deque<CompletableFuture<Runnable>> idle = new ArrayDeque<>();

        Tasks(int capacity) {
            super(capacity);
        }

        boolean offerToIdle(Runnable task) {
            return handOver(task, false);
        }

        @Override
        public boolean offer(Runnable task) {
            return handOver(task, true);
        }

        private boolean handOver(Runnable task, boolean mayWait) {
            CompletableFuture<Runnable> thread;
            lock.lock();
            try {
                thread = idle.poll();
                if (thread == null) {
                    return mayWait && super.offer(task);
                }
            } finally {
                lock.unlock();
            }
            return thread.complete(task);
        }

        @Override
        public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
            CompletableFuture<Runnable> next = new CompletableFuture<>();
            lock.lock();
            try {
                Runnable waiting = super.poll();
                if (waiting != null) {
                    return waiting;
                }
                idle.push(next);
            } finally {
                lock.unlock();
            }
            try {
                return next.get(timeout, unit);
            } catch (ExecutionException | TimeoutException e) {
                return withdraw(next) ? null : next.join();
            } catch (InterruptedException e) {
                if (withdraw(next)) {
                    throw e;
                }
                return next.join(); // the pool interrupts the task again if it stops
            }
        }

        /** Returns false if the thread was just promised a task. */
        @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
        private boolean withdraw(CompletableFuture<Runnable> thread) {
            lock.lock();
            try {
                return idle.removeIf(each -> each == thread);
            } finally {
                lock.unlock();
            }
        }
    }
}
