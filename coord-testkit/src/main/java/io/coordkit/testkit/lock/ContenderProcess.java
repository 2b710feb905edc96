package io.coordkit.testkit.lock;

import io.coordkit.testkit.QuickJvm;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Starts and controls a {@link Contender} in a JVM of its own. */
final class ContenderProcess implements AutoCloseable {
    private final Process process;
    private final Path log;

    private ContenderProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    static ContenderProcess start(String classPath, Path log, String... arguments) {
        List<String> command = QuickJvm.command("-Xmx96m", Contender.class.getName());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("CLASSPATH", classPath);
        File output = log.toFile();
        try {
            return new ContenderProcess(
                    builder.redirectErrorStream(true).redirectOutput(output).start(), log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long pid() {
        return process.pid();
    }

    /** Tells the process to keep the lock that it gets next. */
    void stay() {
        try {
            OutputStream input = process.getOutputStream();
            input.write('\n');
            input.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(output(), e);
        }
    }

    /** Kills the process, as {@code kill -9} does. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Ends the process and returns its exit status, or -1 if it does not end in time. */
    int end(Duration maxWait) throws InterruptedException {
        try {
            process.getOutputStream().close();
        } catch (IOException gone) {
            // The process has already ended; its exit status shows the reason.
        }
        return process.waitFor(maxWait.toMillis(), TimeUnit.MILLISECONDS) ? process.exitValue() : -1;
    }

    /** What the process has printed, for messages. */
    String output() {
        try {
            return "process " + pid() + " printed: " + Files.readString(log);
        } catch (IOException e) {
            return "process " + pid() + " has no readable output: " + e;
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
