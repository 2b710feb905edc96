package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.logging.LogText;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.sql.LogDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The coordinator's threads. One thread runs the timers. Requests to the transaction log, calls to participants, and
 * local work that cannot use its caller's thread each have a pool of their own. So decisions are not delayed by
 * participants that block or by lengthy work.
 *
 * <p>The log's threads are never interrupted. An interrupt in the middle of a write would close the file of an embedded
 * database for all its users. Thread-safe.
 */
public final class CoordinatorThreads {
    private static final Logger logger = LoggerFactory.getLogger(CoordinatorThreads.class);
    private static final int LOG_THREADS = 15;
    private static final int WORK_THREADS = LogDatabase.OWN_WRITES;
    /**
     * The maximum number of connections to the log's database that are in use at the same time. One of them is for the
     * renewal of the lease.
     */
    public static final int LOG_CONNECTIONS = LOG_THREADS + WORK_THREADS + 1;

    private static final int CALL_THREADS = 32;

    private final Scheduler scheduler;
    private final Duration logTimeout;
    private final Threads factory = Threads.ofOpener();
    private final ThreadPoolExecutor logThreads = factory.pool("coordkit-txn-log", LOG_THREADS);
    private final ThreadPoolExecutor workThreads = factory.pool("coordkit-txn-work", WORK_THREADS);

    /** Only the queue of each participant is limited, so that one whose endpoint blocks delays no other. */
    private final ThreadPoolExecutor callThreads = factory.pool("coordkit-txn-call", Integer.MAX_VALUE);

    private final Map<String, ShortTaskQueue> calls = new ConcurrentHashMap<>();
    private final ShortTaskQueue notes;
    private final ApplicationFramework framework = ApplicationFramework.onClassPath();
    private final WorkGate localWork = WorkGate.forCallers("The coordinator");

    /** @param logTimeout how long to wait for an answer of the transaction log */
    public CoordinatorThreads(Scheduler scheduler, Duration logTimeout) {
        this.scheduler = scheduler;
        this.logTimeout = logTimeout;
        this.notes = new ShortTaskQueue(logThreads, 1, scheduler);
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    /**
     * Runs a request to the transaction log on one of the log's threads, and waits for the answer. An interrupt does
     * not end the wait, because a write cannot be taken back. The thread stays interrupted.
     *
     * @throws TxnException if the log has not answered within the timeout. It may still answer
     */
    public <T> T askLog(Supplier<T> question) {
        return askLog(question, logTimeout);
    }

    <T> T askLog(Supplier<T> question, Duration maxWait) {
        return ask(logThreads, question, maxWait);
    }

    /**
     * Starts a request to the transaction log, and waits for the answer like {@link #askLog}.
     *
     * @param request gets the log's threads, for a log that blocks
     * @param more is added to the maximum wait
     */
    <T> T awaitLog(Function<Executor, CompletionStage<T>> request, Duration more) {
        return await(() -> request.apply(logThreads), logTimeout.plus(more));
    }

    /**
     * As {@link #askLog}, but reports an interrupt at once, so that the request can end early.
     *
     * @param more is added to the maximum wait
     */
    <T> T awaitLog(Supplier<T> question, Duration more, Runnable interrupted) {
        long began = System.nanoTime();
        CompletableFuture<T> answer = start(() -> CompletableFuture.supplyAsync(question, logThreads));
        try {
            return answer.get(more.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            interrupted.run();
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // Reported below.
        }
        return await(() -> answer, logTimeout.plus(more).minusNanos(System.nanoTime() - began));
    }

    /**
     * Runs a request that includes an application's local work, on a thread for such work. Waits for the answer, and
     * adds {@code more} to the maximum wait.
     */
    <T> T askLocally(Supplier<T> question, Duration more) {
        return framework.awaitLocalWork(question, watched -> {
            WorkGate.Pass pass = localWork.enter();
            return ask(workThreads, () -> pass.run(watched::get), logTimeout.plus(more));
        });
    }

    /** As {@link #askLocally}, but on this thread. The request gets the maximum wait, and must keep to it. */
    <T> T askAsCaller(Function<Duration, T> question, Duration more) {
        try {
            return localWork.enter().run(() -> question.apply(logTimeout.plus(more)));
        } catch (Error e) { // of a listener, perhaps after the commit. The outcome must still be resolved
            throw new CompletionException(e);
        }
    }

    private static <T> T ask(ThreadPoolExecutor threads, Supplier<T> question, Duration timeout) {
        return await(() -> CompletableFuture.supplyAsync(question, threads), timeout);
    }

    private static <T> CompletableFuture<T> start(Supplier<CompletionStage<T>> request) {
        try {
            return request.get().toCompletableFuture();
        } catch (RejectedExecutionException e) {
            throw new IllegalStateException("The coordinator is closed", e);
        }
    }

    private static <T> T await(Supplier<CompletionStage<T>> request, Duration timeout) {
        CompletableFuture<T> answer = start(request);
        try {
            return Uninterruptibly.get(answer, timeout);
        } catch (TimeoutException e) {
            throw new TxnException("The transaction log has not answered within " + LogText.duration(timeout), e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new CompletionException(e.getCause());
        }
    }

    /**
     * Runs a task that uses the transaction log. If the coordinator is closed, drops the task. The next start then
     * finds the unfinished transactions.
     */
    public void onLogThread(Runnable task) {
        executeUnlessClosed(logThreads, task);
    }

    /** As {@link #onLogThread}, but runs one task at a time. So the notes about an outage leave room for decisions. */
    void onNoteThread(Runnable task) {
        executeUnlessClosed(notes, task);
    }

    boolean isClosed() {
        return callThreads.isShutdown();
    }

    /** Runs a task that calls a participant. If the coordinator is closed, drops the task. */
    void onCallThread(String participant, Runnable task) {
        executeUnlessClosed(
                calls.computeIfAbsent(participant, any -> new ShortTaskQueue(callThreads, CALL_THREADS, scheduler)),
                task);
    }

    private static void executeUnlessClosed(Executor threads, Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            logger.debug("The coordinator is closed, so a task is dropped");
        }
    }

    /**
     * Stops the timers, and waits for running requests to the transaction log.
     *
     * @param timeout the longest wait; with zero, running requests cause no warning
     */
    public void close(Duration timeout) {
        WorkGate.close(List.of(localWork), Duration.ZERO); // the close has already waited for its callers
        scheduler.close();
        callThreads.shutdown();
        workThreads.shutdown();
        logThreads.shutdown();
        try {
            if (!timeout.isZero() && !logThreads.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                logger.warn(
                        "The coordinator is closed, but the transaction log has not answered all requests within {} ms."
                                + " The threads that wait for it end when it answers",
                        timeout.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
