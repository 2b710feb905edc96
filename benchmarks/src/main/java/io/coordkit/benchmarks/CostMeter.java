package io.coordkit.benchmarks;

import com.sun.management.ThreadMXBean;
import io.coordkit.benchmarks.Rounds.Work;
import io.coordkit.benchmarks.Rounds.Workers;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts what this JVM and its child processes have used. A database in a container is not counted. Thread-safe. */
final class CostMeter {
    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    // The last values by the ID of the thread or process, so that no sum falls when one of them ends.
    private final Map<Long, Long> waits = new ConcurrentHashMap<>();
    private final Map<Long, Long> bytes = new ConcurrentHashMap<>();
    private final Map<Long, Long> serverMicros = new ConcurrentHashMap<>();

    /** Counts the threads of a round too, which have ended before the next {@link #read}. */
    Workers watching(Workers workers) {
        return thread -> new Work() {
            private final Work work = workers.of(thread);

            @Override
            public void once() throws Exception {
                work.once();
            }

            @Override
            public void finish() throws Exception {
                work.finish();
                readThread(Thread.currentThread().threadId());
            }
        };
    }

    /** Returns the totals so far. A hand-over is a wait of one thread for another, or for a timer. */
    Map<String, Long> read() {
        for (long id : threads.getAllThreadIds()) {
            readThread(id);
        }
        ProcessHandle.current()
                .descendants()
                .forEach(child -> serverMicros.merge(child.pid(), micros(child), Math::max));
        Map<String, Long> totals = new LinkedHashMap<>();
        totals.put("JVM, microseconds", micros(ProcessHandle.current()));
        totals.put("database, microseconds", sum(serverMicros));
        totals.put("hand-overs", sum(waits));
        totals.put("allocated bytes", sum(bytes));
        return totals;
    }

    private void readThread(long id) {
        ThreadInfo thread = threads.getThreadInfo(id);
        if (thread != null) {
            waits.put(id, thread.getWaitedCount() + thread.getBlockedCount());
            bytes.merge(id, threads.getThreadAllocatedBytes(id), Math::max);
        }
    }

    private static long micros(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1_000;
    }

    private static long sum(Map<Long, Long> values) {
        return values.values().stream().mapToLong(Long::longValue).sum();
    }
}
