package io.coordkit.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * A Java process that a test can suspend and kill. It has the class path of this JVM and writes its errors to the
 * standard error of this JVM, unless it is started by {@link #startOn}.
 *
 * <p>Not thread-safe. The process ends in {@link #close()}.
 */
public final class ChildJvm implements AutoCloseable {
    private final Process process;

    private ChildJvm(Process process) {
        this.process = process;
    }

    /** Starts a main class in a JVM that starts quickly and has little memory. Its output goes to the given file. */
    public static ChildJvm start(Class<?> main, Path output, String... arguments) {
        return start(builder(main, QuickJvm.command("-Xmx96m"), arguments).redirectOutput(output.toFile()));
    }

    /**
     * Starts a main class with another class path, for example with the jars of an earlier release. The process may use
     * more memory than one from {@link #start}. Its output, including errors, goes to the given file.
     */
    public static ChildJvm startOn(String classPath, Class<?> main, Path output, String... arguments) {
        return start(builder(classPath, main, withMoreMemory(), arguments)
                .redirectOutput(output.toFile())
                .redirectErrorStream(true));
    }

    /**
     * Starts a main class that may use more memory than with {@link #start}. The test reads its output from
     * {@link #output()}.
     */
    public static ChildJvm startPiped(Class<?> main, String... arguments) {
        return start(builder(main, withMoreMemory(), arguments));
    }

    /** In {@code make soak}, these processes run long enough for the second compiler. */
    private static List<String> withMoreMemory() {
        return TestSize.isFull()
                ? List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m")
                : QuickJvm.command("-Xmx256m");
    }

    private static ChildJvm start(ProcessBuilder builder) {
        try {
            return new ChildJvm(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ProcessBuilder builder(Class<?> main, List<String> jvm, String... arguments) {
        return builder(System.getProperty("java.class.path"), main, jvm, arguments);
    }

    private static ProcessBuilder builder(String classPath, Class<?> main, List<String> jvm, String... arguments) {
        List<String> command = new ArrayList<>(jvm);
        command.add("-Dcoordkit.full=" + TestSize.isFull());
        command.addAll(List.of("-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    /** The standard output of a process from {@link #startPiped}. */
    public InputStream output() {
        return process.getInputStream();
    }

    /** Writes a line to the standard input of the process. */
    public void tell(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the process is still running. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Suspends the process (SIGSTOP). */
    public void pause() {
        signal("STOP");
    }

    /** Resumes the process (SIGCONT). */
    public void resume() {
        signal("CONT");
    }

    /** Kills the process (SIGKILL), and waits up to a minute until it has ended. */
    public void kill9() {
        process.destroyForcibly();
        waitFor(Duration.ofMinutes(1));
    }

    /** Kills the process and all processes that it has started. */
    public void kill9WithChildren() {
        List<ProcessHandle> children = process.descendants().toList();
        kill9();
        children.forEach(ProcessHandle::destroyForcibly);
        children.forEach(child -> child.onExit().join());
    }

    /** Waits until the process ends, and returns its exit status; empty if the process does not end in time. */
    public OptionalInt waitFor(Duration atMost) {
        try {
            return process.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS)
                    ? OptionalInt.of(process.exitValue())
                    : OptionalInt.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        }
    }

    private void signal(String name) {
        try {
            Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                    .inheritIO()
                    .start();
            if (kill.waitFor() != 0) {
                throw new IllegalStateException("Could not send SIG" + name + " to process " + process.pid());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while sending SIG" + name, e);
        }
    }

    @Override
    public void close() {
        kill9();
    }
}
