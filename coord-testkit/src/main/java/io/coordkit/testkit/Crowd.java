package io.coordkit.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs tasks at the same time, each on a new thread. Thread-safe. */
public final class Crowd {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int FRAMES = 8;

    private Crowd() {}

    /**
     * Starts all tasks together, and returns their results in the order of the tasks. If a task fails, throws its
     * failure.
     */
    public static <T> List<T> run(List<? extends Callable<T>> tasks) throws Exception {
        return run(tasks, LIMIT);
    }

    /** Does the same as {@link #run(List)}, but waits for each task up to the given time instead of two minutes. */
    public static <T> List<T> run(List<? extends Callable<T>> tasks, Duration limit) throws Exception {
        CyclicBarrier start = new CyclicBarrier(tasks.size());
        Queue<Thread> crowd = new ConcurrentLinkedQueue<>();
        ExecutorService threads = Executors.newFixedThreadPool(tasks.size(), task -> {
            Thread thread = new Thread(task);
            thread.setDaemon(true); // a test beside this one may look for threads that keep the JVM running
            crowd.add(thread);
            return thread;
        });
        AutoCloseable ending = () -> {
            threads.shutdownNow();
            requireAllEnded(threads, crowd);
        };
        try (ending) { // unlike finally, this does not hide the failure of a task
            List<Future<T>> futures = new ArrayList<>();
            for (Callable<T> task : tasks) {
                futures.add(threads.submit(() -> {
                    start.await(LIMIT.toSeconds(), TimeUnit.SECONDS);
                    return task.call();
                }));
            }
            List<T> results = new ArrayList<>();
            for (Future<T> future : futures) {
                results.add(future.get(limit.toSeconds(), TimeUnit.SECONDS));
            }
            return results;
        }
    }

    private static void requireAllEnded(ExecutorService threads, Collection<Thread> crowd) throws InterruptedException {
        if (!threads.awaitTermination(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("Threads of the test have not ended: " + whereabouts(crowd));
        }
    }

    /**
     * The stack traces of the threads that have not ended, with the innermost frame first. Frames of the JDK are left
     * out, and equal stack traces appear only once.
     */
    public static String whereabouts(Collection<Thread> threads) {
        return threads.stream()
                .filter(Thread::isAlive)
                .map(thread -> Stream.of(thread.getStackTrace())
                        .filter(frame -> frame.getModuleName() == null) // not in the JDK
                        .limit(FRAMES)
                        .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                        .collect(Collectors.joining(" < ")))
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /**
     * Runs the tasks on at most {@code atOnce} threads, and returns their results in any order. The timeout applies
     * to all tasks together. After a failure, no further task starts.
     */
    public static <T> List<T> share(List<? extends Callable<T>> tasks, int atOnce, Duration limit) throws Exception {
        Queue<Callable<T>> open = new ConcurrentLinkedQueue<>(tasks);
        Callable<List<T>> worker = () -> {
            List<T> results = new ArrayList<>();
            try {
                for (Callable<T> task = open.poll(); task != null; task = open.poll()) {
                    results.add(task.call());
                }
            } finally {
                open.clear();
            }
            return results;
        };
        return run(Collections.nCopies(Math.min(atOnce, Math.max(1, tasks.size())), worker), limit).stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Runs one task on a new thread, and returns its result. */
    public static <T> T alone(Callable<T> task) throws Exception {
        return run(List.of(task)).get(0);
    }
}
