package io.coordkit.samples.checkout;

import io.coordkit.samples.service.StartupException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A process that holds a lock and is paused (SIGSTOP), so that it cannot renew the lock. If this program is killed, the
 * process is resumed and ends. Not thread-safe.
 */
final class PausedHolder implements AutoCloseable {
    /** The name of the process in the data directory. */
    static final String NAME = "lock-holder";

    private static final long GRACE_SECONDS = 10;

    private final PidFile pidFile;
    private final Process process;
    private final Process pause;
    private final BufferedReader output;
    private final String lock;
    private final long token;

    /** @param pause the shell that resumes the process when its input ends */
    private PausedHolder(
            PidFile pidFile, Process process, Process pause, BufferedReader output, String lock, long token) {
        this.pidFile = pidFile;
        this.process = process;
        this.pause = pause;
        this.output = output;
        this.lock = lock;
        this.token = token;
    }

    /**
     * Starts the process, waits until it holds the lock, and pauses it.
     *
     * @param lock the name of the lock
     * @param store the command-line options that name the lock store
     * @throws StartupException if the process did not get the lock
     */
    static PausedHolder start(DataDirectory data, String lock, List<String> store) {
        PidFile pidFile = data.pidFile(NAME);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                // A later run recognizes the process by this directory.
                "-Dcoordkit.samples.data=" + data.path().resolve(NAME),
                LockHolder.class.getName(),
                "--name",
                lock));
        command.addAll(store);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectError(data.path().resolve(NAME + ".err").toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        try {
            Process process = builder.start();
            pidFile.write(process.pid(), 0);
            try {
                BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
                String token = output.readLine();
                if (token == null) {
                    throw new StartupException("the lock holder did not get the lock " + lock + "; see "
                            + data.path().resolve(NAME + ".err"));
                }
                return new PausedHolder(pidFile, process, pause(process.pid()), output, lock, Long.parseLong(token));
            } catch (IOException | RuntimeException e) {
                process.destroyForcibly();
                throw e;
            }
        } catch (IOException e) {
            throw new StartupException("the lock holder cannot be started: " + e, e);
        }
    }

    private static Process pause(long pid) throws IOException {
        Process shell = new ProcessBuilder(
                        "sh",
                        "-c",
                        "trap '' HUP INT; kill -STOP \"$1\" || exit; echo; read -r end; kill -CONT \"$1\"",
                        "sh",
                        Long.toString(pid))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (shell.inputReader(StandardCharsets.US_ASCII).readLine() == null) {
            throw new StartupException("the lock holder, process " + pid + ", cannot be paused");
        }
        return shell;
    }

    /** The name of the lock. */
    String lock() {
        return lock;
    }

    /** The token that the process got with the lock. */
    long token() {
        return token;
    }

    /** Lets the process run again (SIGCONT). Returns whether it finds that it has lost the lock. */
    boolean resume() throws InterruptedException {
        try {
            pause.getOutputStream().close();
            pause.waitFor();
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
            String answer = output.readLine();
            if (answer == null) {
                throw new IOException("it gives no answer");
            }
            return answer.equals(LockHolder.LOST);
        } catch (IOException e) {
            throw new StartupException("the lock holder has ended while it was paused: " + e, e);
        }
    }

    /** Ends the process. If it is paused, it is killed, and its lock expires. */
    @Override
    public void close() {
        try {
            if (pause.isAlive()) {
                process.destroyForcibly();
            }
            pause.getOutputStream().close();
            process.getOutputStream().close();
            if (!process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (IOException e) {
            process.destroyForcibly();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        pidFile.delete();
    }
}
