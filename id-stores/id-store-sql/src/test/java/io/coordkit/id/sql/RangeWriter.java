package io.coordkit.id.sql;

import io.coordkit.id.IdRange;
import io.coordkit.id.RangeAllocator;
import java.io.IOException;
import java.util.Properties;
import java.util.stream.IntStream;

/**
 * A separate process that prints the ranges it gets. It first prints {@link #READY} and waits for a line, so that
 * several processes can begin at the same time. Arguments: URL, tag, number of ranges per thread, number of threads.
 */
final class RangeWriter {
    static final String READY = "ready";

    private RangeWriter() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        int count = Integer.parseInt(args[2]);
        try (RangeAllocator allocator =
                SqlRangeAllocator.connect(args[0], new Properties(), SqlRangeOptions.DEFAULTS.withStep(7))) {
            Runnable task = () -> IntStream.range(0, count).forEach(i -> {
                IdRange range = allocator.allocate(args[1]);
                System.out.println(range.from() + " " + range.to());
            });
            Thread[] threads = IntStream.range(0, Integer.parseInt(args[3]))
                    .mapToObj(i -> new Thread(task, "writer-" + i))
                    .toArray(Thread[]::new);
            System.out.println(READY);
            System.in.read();
            for (Thread thread : threads) {
                thread.start();
            }
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }
}
