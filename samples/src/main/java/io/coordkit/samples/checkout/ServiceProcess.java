package io.coordkit.samples.checkout;

import io.coordkit.samples.service.Secret;
import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The order service or the inventory service as a separate process. The service ends when its standard input ends. This
 * happens when the checkout ends, even if the checkout was killed. Not thread-safe.
 */
public final class ServiceProcess implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("(?m)^listening on 127\\.0\\.0\\.1:([0-9]+)$");
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final long GRACE_SECONDS = 60;

    /** The tests set this property, so that the services start with less processor time. */
    private static final List<String> MORE_JVM_OPTIONS = Pattern.compile(" ")
            .splitAsStream(System.getProperty("coordkit.samples.jvm", ""))
            .filter(option -> !option.isEmpty())
            .toList();

    private final PidFile pidFile;
    private final Process process;
    private final int port;
    private final String startOutput;

    private ServiceProcess(PidFile pidFile, Process process, int port, String startOutput) {
        this.pidFile = pidFile;
        this.process = process;
        this.port = port;
        this.startOutput = startOutput;
    }

    /**
     * Starts the service and waits until it listens. Its log is {@code NAME.log} in the data directory.
     *
     * @param secret authenticates the services to each other
     * @throws StartupException with the service's own message, if it refuses to start
     */
    public static ServiceProcess start(
            String name, Class<?> main, DataDirectory data, String secret, List<String> arguments)
            throws InterruptedException {
        return start(name, main, data, secret, arguments, RunLength.SHORT);
    }

    static ServiceProcess start(
            String name, Class<?> main, DataDirectory data, String secret, List<String> arguments, RunLength length)
            throws InterruptedException {
        PidFile pidFile = data.pidFile(name);
        pidFile.endProcess();
        Path log = data.path().resolve(name + ".log");
        Path errors = data.path().resolve(name + ".err");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(MORE_JVM_OPTIONS);
        command.addAll(length.jvmOptions());
        command.addAll(List.of(
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                // A later run recognizes the process by this directory.
                "-Dcoordkit.samples.data=" + data.path().resolve(name),
                main.getName()));
        command.addAll(arguments);
        command.add("--child");
        try {
            command.add(1, "-Djava.io.tmpdir=" + data.scratch(name));
            long before = Files.exists(log) ? Files.size(log) : 0;
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .redirectError(errors.toFile());
            // The class path is in the environment, because the system may cut off long command lines.
            builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
            builder.environment().put(Secret.VARIABLE, secret);
            Process process = builder.start();
            pidFile.write(process.pid(), 0);
            int port = awaitListening(name, process, log, before, errors);
            pidFile.write(process.pid(), port);
            return new ServiceProcess(pidFile, process, port, output(log, before));
        } catch (IOException e) {
            throw new StartupException("the " + name + " service cannot be started: " + e, e);
        }
    }

    private static int awaitListening(String name, Process process, Path log, long before, Path errors)
            throws IOException, InterruptedException {
        Deadline deadline = new Deadline(START_LIMIT, System::nanoTime);
        while (true) {
            boolean alive = process.isAlive();
            Optional<Integer> port = listeningPort(log, before);
            if (port.isPresent()) {
                return port.get();
            }
            if (!alive) {
                String why = Files.readString(errors).strip();
                throw new StartupException(
                        why.isEmpty()
                                ? "the " + name + " service ended with exit code " + process.exitValue() + "; see "
                                        + log
                                : why);
            }
            if (deadline.hasPassed()) {
                process.destroyForcibly();
                throw new StartupException(
                        "the " + name + " service does not listen after " + START_LIMIT + "; see " + log);
            }
            deadline.pause();
        }
    }

    private static String output(Path log, long from) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(from);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Optional<Integer> listeningPort(Path log, long from) throws IOException {
        Matcher matcher = LISTENING.matcher(output(log, from));
        return matcher.find() ? Optional.of(Integer.valueOf(matcher.group(1))) : Optional.empty();
    }

    /** The rest of the line that begins with these words, if the service printed it during its start. */
    Optional<String> printed(String words) {
        return startOutput
                .lines()
                .filter(line -> line.startsWith(words))
                .map(line -> line.substring(words.length()))
                .findFirst();
    }

    int port() {
        return port;
    }

    /** The process ID. */
    public long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Kills the service as {@code kill -9} does, and waits for its end. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        pidFile.delete();
    }
}
