package io.coordkit.compatibility;

import io.coordkit.BackendUnreachableException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdUnavailableException;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A process that issues IDs for several tags. It begins when all processes of the test have opened their generators.
 * Later it closes its generators and opens new ones.
 */
final class IdProcess {
    static final int STARTS = 2;
    static final int IDS = 100;

    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private IdProcess() {}

    /**
     * Arguments: a settings file, an output file for lines with a tag and an ID, the number of processes, and the tags.
     * The output files of all processes are in the same directory.
     */
    public static void main(String[] arguments) throws Exception {
        Properties settings = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(arguments[0]))) {
            settings.load(reader);
        }
        Path output = Path.of(arguments[1]);
        List<String> tags = List.of(arguments).subList(3, arguments.length);
        for (int start = 0; start < STARTS; start++) {
            List<String> lines = new ArrayList<>();
            try (Coordkit kit = withRetries(() -> Coordkit.open(CoordkitConfig.fromProperties(settings)))) {
                if (start == 0) {
                    awaitAll(output, Integer.parseInt(arguments[2]));
                }
                for (int i = 0; i < IDS; i++) {
                    for (String tag : tags) {
                        lines.add(tag + " " + withRetries(kit.ids(tag)::next));
                    }
                }
            }
            Files.write(output, lines, StandardOpenOption.APPEND);
        }
    }

    /** Creates the output file, and waits until all other processes have created theirs. */
    private static void awaitAll(Path output, int processes) throws IOException, InterruptedException {
        Files.createFile(output);
        Path directory = output.toAbsolutePath().getParent();
        while (true) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.count() == processes) {
                    return;
                }
            }
            Thread.sleep(10);
        }
    }

    /** Retries the call while a store does not answer, because several new processes start at the same time. */
    static <T> T withRetries(Supplier<T> call) throws InterruptedException {
        long giveUp = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            try {
                return call.get();
            } catch (IdUnavailableException | BackendUnreachableException e) {
                if (System.nanoTime() - giveUp > 0) {
                    throw e;
                }
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }
}
