package io.coordkit.samples.checkout;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Deletes a temporary data directory if its checkout was killed. It is a separate process, which waits for the end of
 * the checkout.
 */
final class DataCleaner implements AutoCloseable {
    private final Process process;

    private DataCleaner(Process process) {
        this.process = process;
    }

    /** Starts the cleaner for a data directory. */
    static DataCleaner of(DataDirectory data) {
        ProcessBuilder builder = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx32m",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:TieredStopAtLevel=1",
                        DataCleaner.class.getName(),
                        data.path().toString()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        try {
            return new DataCleaner(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the end of standard input, which is the end of the checkout. Then deletes the directory. */
    public static void main(String[] arguments) throws IOException {
        while (System.in.read() >= 0) {
            // The checkout writes nothing. Only the end of the stream matters.
        }
        DataDirectory.removeAbandoned(Path.of(arguments[0]));
    }

    /** The cleaner's process. When its input ends, it deletes the directory, unless a checkout uses that. */
    Process process() {
        return process;
    }

    /** Kills the cleaner, which may still be starting. A checkout that ends normally deletes its directory itself. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
