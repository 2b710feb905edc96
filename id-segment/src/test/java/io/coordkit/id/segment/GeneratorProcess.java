package io.coordkit.id.segment;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.QuickJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/**
 * A separate process that issues IDs and marks each of them in a bitmap. It can do this for several generators, one
 * after another.
 */
final class GeneratorProcess {
    /** After this many IDs, a thread prints a line. */
    static final int UNDER_WAY = 150;

    private static final int BATCH = 100;

    private GeneratorProcess() {}

    /** The arguments for one generator. */
    record Arguments(
            String url,
            Path bitmap,
            long bits,
            SegmentMode mode,
            Duration runway,
            int step,
            int threads,
            long idsEach) {

        private static final int COUNT = Arguments.class.getRecordComponents().length;

        /** Starts a process that uses generators with these arguments. */
        static Process start(List<Arguments> generators) throws IOException {
            List<String> command = QuickJvm.command(
                    "-Xmx64m", "-cp", System.getProperty("java.class.path"), GeneratorProcess.class.getName());
            generators.forEach(each -> command.addAll(each.words()));
            return new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        }

        private List<String> words() {
            return List.of(
                    url,
                    bitmap.toString(),
                    Long.toString(bits),
                    mode.name(),
                    runway.toString(),
                    Integer.toString(step),
                    Integer.toString(threads),
                    Long.toString(idsEach));
        }

        private static Arguments parse(String[] args) {
            return new Arguments(
                    args[0],
                    Path.of(args[1]),
                    Long.parseLong(args[2]),
                    SegmentMode.valueOf(args[3]),
                    Duration.parse(args[4]),
                    Integer.parseInt(args[5]),
                    Integer.parseInt(args[6]),
                    Long.parseLong(args[7]));
        }
    }

    public static void main(String[] args) throws Exception {
        for (int first = 0; first < args.length; first += Arguments.COUNT) {
            issue(Arguments.parse(Arrays.copyOfRange(args, first, first + Arguments.COUNT)));
        }
    }

    private static void issue(Arguments arguments) throws IOException, InterruptedException {
        IdBitmap bitmap = IdBitmap.open(arguments.bitmap, arguments.bits);
        SegmentOptions options = SegmentOptions.DEFAULTS
                .withMode(arguments.mode)
                .withRunway(arguments.runway)
                .withMaxStep(arguments.step)
                .withPatience(Duration.ofMinutes(1));
        try (RangeAllocator allocator = SqlRangeAllocator.connect(
                        arguments.url, new Properties(), SqlRangeOptions.DEFAULTS.withStep(arguments.step));
                IdGenerator ids = SegmentIds.over("order", allocator, options, CoordObserver.NONE)) {
            // Plain threads, because the process must start to issue IDs soon.
            Thread[] threads = new Thread[arguments.threads];
            for (int i = 0; i < threads.length; i++) {
                threads[i] = new Thread(() -> issue(ids, bitmap, arguments.idsEach), "issuer-" + i);
                threads[i].start();
            }
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }

    /** Issues nine tenths of the IDs one at a time, and the rest in batches. */
    private static void issue(IdGenerator ids, IdBitmap bitmap, long count) {
        long[] batch = new long[BATCH];
        long issued = 0;
        while (issued < count) {
            long left = count - issued;
            if (issued % (10 * BATCH) == 0 && left >= BATCH) {
                ids.fill(batch);
                for (long id : batch) {
                    bitmap.mark(id);
                }
                issued += BATCH;
            } else {
                bitmap.mark(ids.next());
                issued++;
            }
            if (issued == UNDER_WAY) {
                System.out.println("under way");
            }
        }
    }
}
