package io.coordkit.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line that starts a short-lived JVM. Its options reduce the processor time that the start needs.
 */
public final class QuickJvm {
    private static final List<String> OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1", // the second compiler pays only after minutes
            "-XX:CompileThresholdScaling=0.2", // the first one is cheaper than the interpreter after a few calls
            "-XX:C1MaxInlineSize=12", // less inlining makes compiling cheaper
            "-XX:+UseSerialGC",
            "-Xmn16m", // the first use of each page of memory is expensive, above all in virtual machines
            "-XX:-UsePerfData");

    /** Set by {@code scripts/run-tests}. On other machines, the option would cause a warning or an error. */
    private static final boolean HAS_LARGE_PAGES =
            !System.getProperty("coordkit.pages", "").isEmpty();

    private QuickJvm() {}

    /**
     * Returns a command that starts the Java of this process, with the same temporary directory. The caller may add to
     * the list.
     *
     * @param arguments further options of the JVM, and then the main class
     */
    public static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        if (HAS_LARGE_PAGES) {
            command.add("-XX:+UseTransparentHugePages");
        }
        command.add("-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"));
        command.addAll(List.of(arguments));
        return command;
    }
}
