package io.coordkit.samples.scenarios;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A Java program as a process that can be paused. It reads and prints lines. Not thread-safe. */
final class PausableProcess implements AutoCloseable {
    private final Process process;
    private final BufferedReader output;

    private PausableProcess(Process process) {
        this.process = process;
        this.output = process.inputReader(StandardCharsets.UTF_8);
    }

    static PausableProcess start(Class<?> main, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                main.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return new PausableProcess(builder.start());
    }

    long pid() {
        return process.pid();
    }

    /** Waits for the next line that the program prints. */
    String readLine() throws IOException {
        String line = output.readLine();
        if (line == null) {
            throw new IOException("Process " + pid() + " has ended without an answer");
        }
        return line;
    }

    /** Sends an empty line to the program. */
    void sendLine() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    /**
     * Pauses the process. A shell resumes it after the given time, even if this program has ended.
     *
     * @return the shell, which ends when the process is resumed
     */
    Process pause(Duration time) throws IOException {
        return new ProcessBuilder(
                        "sh",
                        "-c",
                        "kill -STOP \"$1\" && sleep \"$2\"; kill -CONT \"$1\"",
                        "sh",
                        Long.toString(pid()),
                        Long.toString(time.toSeconds()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
