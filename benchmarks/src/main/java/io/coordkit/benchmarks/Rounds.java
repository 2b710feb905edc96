package io.coordkit.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Compares the throughput of several implementations in short rounds that take turns. So a disturbance of the machine
 * hits all of them alike, and the median of the rounds hardly shows it.
 */
final class Rounds {
    static final int ROUNDS = 11;
    static final Duration USUAL_ROUND = Duration.ofMillis(250);

    /** With many threads, one transfer takes so long that the end of a shorter round would distort the rate. */
    static final Duration LONG_ROUND = Duration.ofMillis(500);

    private static final long WARM_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int PERCENT = Integer.getInteger("percent", 100);

    private Rounds() {}

    /** Returns the part of this time that the system property {@code percent} sets. It serves for quick trial runs. */
    static Duration scaled(Duration time) {
        return time.multipliedBy(PERCENT).dividedBy(100);
    }

    /** What one thread does again and again. */
    interface Work {
        void once() throws Exception;

        /** Waits for the work that still runs in the background at the end of a round. The wait is part of the round. */
        default void finish() throws Exception {}
    }

    /** Creates the work of a thread. */
    interface Workers {
        Work of(int thread);
    }

    /** Returns how often per second each implementation has done its work in each round, all threads together. */
    static Map<String, List<Double>> rates(int threads, Map<String, Workers> implementations, Duration length)
            throws Exception {
        Map<String, List<Double>> results = new LinkedHashMap<>();
        warmUp(threads, implementations, WARM_UP_NANOS);
        for (int round = 0; round < ROUNDS; round++) {
            for (Map.Entry<String, Workers> each : implementations.entrySet()) {
                results.computeIfAbsent(each.getKey(), name -> new ArrayList<>())
                        .add(run(threads, each.getValue(), length.toNanos()));
            }
        }
        return results;
    }

    /**
     * Runs each implementation for the given time, so that Java compiles its code. Call this before the first comparison.
     * Few threads are best, because many would leave the compiler little processor time.
     */
    static void warmUp(int threads, Map<String, Workers> implementations, long nanos) throws Exception {
        for (Workers each : implementations.values()) {
            double _ = run(threads, each, nanos);
        }
    }

    static double median(List<Double> values) {
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        return Arrays.stream(sorted).skip(sorted.length / 2).findFirst().orElseThrow();
    }

    /** Runs one round, and returns how often per second the work was done. */
    static double run(int threads, Workers workers, long nanos) throws Exception {
        LongAdder done = new LongAdder();
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        CyclicBarrier ready = new CyclicBarrier(threads + 1);
        List<Thread> running = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Work work = workers.of(i);
            Thread thread = new Thread(() -> {
                try {
                    ready.await();
                    long end = System.nanoTime() + nanos;
                    while (System.nanoTime() - end < 0) {
                        work.once();
                        done.increment();
                    }
                    work.finish();
                } catch (Exception e) {
                    failure.compareAndSet(null, e);
                }
            });
            thread.start();
            running.add(thread);
        }
        ready.await();
        long begun = System.nanoTime();
        for (Thread thread : running) {
            thread.join();
        }
        Exception failed = failure.get();
        if (failed != null) {
            throw failed;
        }
        return done.sum() / ((System.nanoTime() - begun) / 1e9);
    }
}
