package io.coordkit.internal.admission;

import io.coordkit.internal.concurrent.DelayedTasks;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.Runbook;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads that several kinds of work use by their {@link FairShares}. They exist only while there is work. Thread-safe.
 */
public final class SharedPool {
    private static final Logger log = LoggerFactory.getLogger(SharedPool.class);

    /** Loaded early, because a class whose initialization runs out of memory stays unusable. */
    private static final Runbook RUNBOOK = Runbook.INTERNAL_TASK;

    private static final ThreadLocal<@Nullable Worker> CURRENT = new ThreadLocal<>();

    private final ThreadPoolExecutor threads;
    private final DelayedTasks timer;
    private final FairShares shares;

    /** The tasks that run or wait, plus one until the shutdown. */
    private final AtomicInteger unfinished = new AtomicInteger(1);

    private final AtomicBoolean isShutDown = new AtomicBoolean();

    public SharedPool(Threads factory, String name, ShareLimit limit) {
        this.threads = factory.pool(name, limit.most());
        this.timer = new DelayedTasks(factory, "coordkit-shares-timer");
        this.shares = new FairShares(limit, timer);
    }

    /** Runs the task, however long it must wait. Returns false if the pool is shut down. */
    public boolean execute(Object kind, Runnable task) {
        return execute(kind, task, FairShares.NO_LIMIT, () -> {});
    }

    /**
     * Runs the task, unless it waits too long. Returns false if the pool is shut down.
     *
     * @param turnedAway runs in place of the task, and must be short
     */
    public boolean execute(Object kind, Runnable task, Duration maxWait, Runnable turnedAway) {
        if (isShutDown.get() || unfinished.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            return false;
        }
        shares.request(kind, maxWait, permit -> start(permit, task), () -> finish(turnedAway));
        return true;
    }

    /** Runs a short task after a delay, unless the pool has ended by then. */
    public void after(Duration delay, Runnable task) {
        timer.schedule(delay, task);
    }

    /** The number of tasks of this kind that wait. */
    public int waiting(Object kind) {
        return shares.waiting(kind);
    }

    /**
     * Lets the task of this thread continue as another kind, which saves a change between threads. If this returns
     * false, the task must pass its work to {@link #execute}, and end.
     */
    public boolean continueAs(Object kind) {
        Worker worker = CURRENT.get();
        if (worker == null || worker.pool() != this) {
            return false;
        }
        Optional<FairShares.Permit> next = worker.permit.exchange(kind);
        next.ifPresent(permit -> worker.permit = permit);
        return next.isPresent();
    }

    /** Tells the pool of this thread that the service has answered the task's call, and so does not hang. */
    public static void answered() {
        Worker worker = CURRENT.get();
        if (worker != null) {
            worker.permit.answered();
        }
    }

    private void start(FairShares.Permit permit, Runnable task) {
        Worker worker = CURRENT.get();
        if (worker != null && worker.task == null) { // this thread has just freed the permit
            worker.permit = permit;
            worker.task = task;
        } else {
            threads.execute(new Worker(permit, task));
        }
    }

    private void finish(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) { // the tasks that wait for this thread must still run
            log.error(
                    "A background task failed. This is a defect in Coordkit, or the memory was used up. {}",
                    RUNBOOK.see(),
                    e);
        } finally {
            countDown();
        }
    }

    private void countDown() {
        if (unfinished.decrementAndGet() == 0) {
            threads.shutdown();
            timer.close();
        }
    }

    /** Lets the accepted tasks run. It interrupts none, because H2 closes its file if a thread is interrupted. */
    public void shutDown() {
        if (!isShutDown.getAndSet(true)) {
            countDown();
        }
    }

    /** Waits after {@link #shutDown} until all tasks have ended. Returns false if they have not. */
    public boolean awaitEnd(Duration limit) throws InterruptedException {
        return threads.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    private final class Worker implements Runnable {
        private FairShares.Permit permit;
        private @Nullable Runnable task;

        Worker(FairShares.Permit permit, Runnable task) {
            this.permit = permit;
            this.task = task;
        }

        SharedPool pool() {
            return SharedPool.this;
        }

        @Override
        public void run() {
            CURRENT.set(this);
            try {
                while (task != null) {
                    Thread.interrupted(); // an interrupt was meant for the task before
                    finish(task);
                    task = null;
                    permit.close();
                }
            } finally {
                CURRENT.remove();
            }
        }
    }
}
