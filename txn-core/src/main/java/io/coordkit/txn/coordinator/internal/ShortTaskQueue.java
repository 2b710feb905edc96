package io.coordkit.txn.coordinator.internal;

import io.coordkit.time.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs short tasks in order, on as few threads of a pool as possible. Waking a thread takes longer than most calls to
 * participants. So usually there is at most one thread for each processor, and each runs one task after the other.
 *
 * <p>Tasks may block nevertheless. If a task has waited for a millisecond, more threads are allowed, up to a
 * maximum. The usual limit holds again when the threads are no longer blocked. Thread-safe.
 */
final class ShortTaskQueue implements Executor {
    private static final Duration LONG_WAIT = Duration.ofMillis(1);

    private final ExecutorService pool;
    private final int most;
    private final Scheduler scheduler;
    private final int usual;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong added = new AtomicLong();
    private final AtomicLong begun = new AtomicLong();
    private final AtomicInteger busy = new AtomicInteger();
    private final AtomicBoolean watched = new AtomicBoolean();
    private volatile int limit;

    /** @param most the greatest number of threads that this queue uses */
    ShortTaskQueue(ExecutorService pool, int most, Scheduler scheduler) {
        this.pool = pool;
        this.most = most;
        this.scheduler = scheduler;
        this.usual = Math.min(most, Runtime.getRuntime().availableProcessors());
        this.limit = usual;
    }

    /** @throws RejectedExecutionException if the pool is closed */
    @Override
    public void execute(Runnable task) {
        if (pool.isShutdown()) {
            throw new RejectedExecutionException("The pool is closed");
        }
        added.incrementAndGet();
        waiting.add(task);
        if (!start()) {
            watch();
        }
    }

    /** Starts a thread that runs waiting tasks. Returns false if as many threads are busy as allowed. */
    private boolean start() {
        if (!enter()) {
            return false;
        }
        try {
            pool.execute(this::work);
        } catch (RejectedExecutionException closed) {
            busy.decrementAndGet();
        }
        return true;
    }

    private boolean enter() {
        int now = busy.get();
        while (now < limit) {
            if (busy.compareAndSet(now, now + 1)) {
                return true;
            }
            now = busy.get();
        }
        return false;
    }

    private void work() {
        boolean failed = true;
        try {
            do {
                for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
                    begun.incrementAndGet();
                    Thread.interrupted(); // an interrupt was meant for the task before
                    task.run();
                }
                leave();
                // A task that was added a moment ago may have found this thread busy, and have started no other.
            } while (!waiting.isEmpty() && enter());
            failed = false;
        } finally {
            if (failed) {
                leave();
                start();
            }
        }
    }

    private void leave() {
        if (busy.decrementAndGet() < usual) {
            limit = usual;
        }
    }

    /** Checks after a millisecond whether all tasks that are waiting now have begun. */
    private void watch() {
        if (watched.compareAndSet(false, true)) {
            long begunBefore = begun.get();
            long addedBefore = added.get();
            scheduler.schedule(LONG_WAIT, () -> {
                watched.set(false);
                long left = addedBefore - begun.get();
                if (left > 0) {
                    boolean blocked = begun.get() == begunBefore;
                    limit = Math.min(most, blocked ? busy.get() + usual : limit + 1);
                    for (long i = 0; i < left && start(); i++) {}
                }
                if (!waiting.isEmpty()) {
                    watch();
                }
            });
        }
    }
}
