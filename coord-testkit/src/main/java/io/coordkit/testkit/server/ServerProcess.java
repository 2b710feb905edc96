package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.ServerTimeoutException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The operating system process of a server. Not thread-safe. */
final class ServerProcess {
    private static final int LOG_TAIL = 2_000;
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(30);

    private final Process process;
    private final ProcessTree tree;
    private final String program;
    private final Path directory;

    private ServerProcess(Process process, String program, Path directory) {
        this.process = process;
        this.tree = new ProcessTree(process.toHandle());
        this.program = program;
        this.directory = directory;
    }

    /**
     * Starts a server without waiting until it is ready.
     *
     * @param environment environment variables in addition to those of this JVM
     * @param directory the directory for the server's log
     */
    static ServerProcess begin(List<String> command, Map<String, String> environment, Path directory) {
        return new ServerProcess(startProcess(command, environment, log(directory)), command.get(0), directory);
    }

    /**
     * Waits until the server is ready.
     *
     * @throws ServerTimeoutException if the server is not ready in time
     * @throws IllegalStateException if the server exits. In both cases, the message contains the end of the server's
     *     log, and the server is killed.
     */
    void await(BooleanSupplier ready, String where, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        // If another program uses the port, that program may answer, but the server ends. So an answer counts only if
        // the server still runs after it.
        while (!(ready.getAsBoolean() && process.isAlive())) {
            boolean isLate = process.isAlive() && System.nanoTime() - deadline > 0;
            if (isLate || !process.isAlive() || !pause(process)) {
                kill();
                String message = program + " did not start on " + where + ": " + tail(log(directory));
                throw isLate ? new ServerTimeoutException(message, null) : new IllegalStateException(message);
            }
        }
    }

    /**
     * Runs a program and waits until it ends.
     *
     * @throws IllegalStateException if the program fails; the message contains the end of its output
     */
    static void run(List<String> command, Path directory) {
        Path log = log(directory);
        Process process = startProcess(command, Map.of(), log);
        try {
            int status = process.waitFor();
            if (status != 0) {
                throw new IllegalStateException(command.get(0) + " ended with status " + status + ": " + tail(log));
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while running " + command.get(0), e);
        }
    }

    /** Kills the process and its children (SIGKILL), and waits until they have ended. */
    void kill() {
        tree.kill();
        boolean interrupted = Thread.interrupted();
        while (process.isAlive()) {
            interrupted |= !pause(process);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Stops the process, and waits until it has ended. If that takes too long, kills the process.
     *
     * @param signal the signal that shuts this server down, for example {@code TERM}
     */
    void stop(String signal) {
        tree.signal(signal);
        try {
            process.waitFor(END_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        kill();
    }

    /** Suspends the process and its children (SIGSTOP). Connections stay open, but nothing answers. */
    void pause() {
        tree.suspend();
    }

    /** Resumes the process and its children (SIGCONT). */
    void resume() {
        tree.resume();
    }

    private static Process startProcess(List<String> command, Map<String, String> environment, Path log) {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for a short time, or until the process ends. Returns false if this thread is interrupted. */
    private static boolean pause(Process process) {
        try {
            process.waitFor(POLL.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }

    private static Path log(Path directory) {
        return directory.resolve("log");
    }

    private static String tail(Path log) {
        try {
            String text = Files.readString(log, StandardCharsets.UTF_8);
            return text.substring(Math.max(0, text.length() - LOG_TAIL));
        } catch (IOException e) {
            return "no log: " + e;
        }
    }
}
