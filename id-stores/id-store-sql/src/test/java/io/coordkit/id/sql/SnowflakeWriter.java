package io.coordkit.id.sql;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.id.snowflake.SnowflakeOptions;
import io.coordkit.observe.CoordObserver;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * A separate process that writes the IDs it gets, eight bytes each. Arguments: URL, tag, window in ms, number of IDs (0
 * for no limit), number of threads, IDs per call.
 */
final class SnowflakeWriter {
    private static final long PAUSE_NANOS = 200_000;

    private SnowflakeWriter() {}

    public static void main(String[] args) throws InterruptedException {
        long count = Long.parseLong(args[3]);
        int batch = Integer.parseInt(args[5]);
        SnowflakeOptions options = SnowflakeOptions.DEFAULTS
                .withWindow(Duration.ofMillis(Long.parseLong(args[2])))
                .withPatience(Duration.ofMinutes(1));
        AtomicLong left = new AtomicLong(count == 0 ? Long.MAX_VALUE : count);
        try (WorkerLeaseSource source = SqlWorkerLeases.connect(args[0], new Properties());
                SnowflakeIds ids = open(args[1], source, options)) {
            FileOutputStream out = new FileOutputStream(FileDescriptor.out);
            Thread[] threads = IntStream.range(0, Integer.parseInt(args[4]))
                    .mapToObj(i -> new Thread(() -> write(ids, left, batch, count == 0, out), "writer-" + i))
                    .toArray(Thread[]::new);
            for (Thread thread : threads) {
                thread.start();
            }
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }

    /** The tests' leases are so short that a starting process on a busy machine can lose its first one. */
    private static SnowflakeIds open(String tag, WorkerLeaseSource source, SnowflakeOptions options) {
        while (true) {
            try {
                return SnowflakeIds.leased(tag, source, options, CoordObserver.NONE);
            } catch (WorkerLeaseLostException e) {
                System.err.println("Leasing another worker ID: " + e.getMessage());
            }
        }
    }

    private static void write(SnowflakeIds ids, AtomicLong left, int most, boolean slowly, FileOutputStream out) {
        long[] batch = new long[most];
        ByteBuffer bytes = ByteBuffer.allocate(most * Long.BYTES);
        while (left.getAndAdd(-most) > 0) {
            try {
                ids.fill(batch);
            } catch (IdUnavailableException e) {
                // The IDs in the array are used up but not written. The others follow when the store is back.
                left.addAndGet(most);
                continue;
            }
            bytes.clear();
            bytes.asLongBuffer().put(batch);
            try {
                synchronized (out) {
                    out.write(bytes.array());
                }
            } catch (IOException readerIsGone) {
                return;
            }
            if (slowly) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
