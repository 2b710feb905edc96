package io.coordkit.ctl.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A command with all processes that it starts. Not thread-safe.
 *
 * <p>Where {@code setsid} exists, as on Linux, the command gets a session of its own. So its children are found even
 * after their parent has ended. Elsewhere, a child is known only if a {@link #scan} has seen it with its parent.
 * The same applies to a child that starts a session of its own, as daemons do.
 *
 * <p>A small shell, the guard, reads the IDs of these processes from a pipe. If coordctl is killed, the pipe closes,
 * and the guard kills them.
 */
final class JobProcesses implements AutoCloseable {
    private static final String GUARD = "trap '' HUP INT QUIT TERM; ids=; while read -r line; do ids=$line; done;"
            + " [ -z \"$ids\" ] || kill -s KILL -- $ids";

    private final Process command;
    private final OutputStream guard;
    private final boolean hasSession;
    private final Set<ProcessHandle> running = new HashSet<>();

    private JobProcesses(Process command, OutputStream guard, boolean hasSession) {
        this.command = command;
        this.guard = guard;
        this.hasSession = hasSession;
        // The job is unguarded until here. A first stream or concatenation would take the JVM many milliseconds.
        send(String.join(" ", Long.toString(command.pid()), hasSession ? Long.toString(-command.pid()) : ""));
        running.add(command.toHandle());
    }

    /** Starts the command with the streams and the environment of this process, and with further variables. */
    static JobProcesses start(List<String> words, Map<String, String> variables) throws IOException {
        List<String> setsid = Stream.of("/usr/bin/setsid", "/bin/setsid")
                .filter(program -> new File(program).canExecute())
                .limit(1)
                .toList();
        OutputStream guard = new File("/bin/sh").canExecute()
                ? builder(setsid, List.of("/bin/sh", "-c", GUARD))
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start()
                        .getOutputStream()
                : OutputStream.nullOutputStream();
        try {
            ProcessBuilder builder = builder(setsid, words).inheritIO();
            LostVariables.restore(builder.environment()).putAll(variables);
            return new JobProcesses(builder.start(), guard, !setsid.isEmpty());
        } catch (IOException | RuntimeException e) {
            guard.close();
            throw e;
        }
    }

    private static ProcessBuilder builder(List<String> before, List<String> words) {
        return new ProcessBuilder(Stream.concat(before.stream(), words.stream()).toList());
    }

    /** Waits for the command itself, and returns whether it has ended. */
    boolean awaitCommand(Duration wait) throws InterruptedException {
        return command.waitFor(wait.toNanos(), TimeUnit.NANOSECONDS);
    }

    int exitCode() throws InterruptedException {
        return command.waitFor();
    }

    /** Finds the processes, and returns whether any is running. */
    boolean scan() {
        running.addAll(running.stream()
                .filter(process -> process.parent().filter(running::contains).isEmpty())
                .filter(ProcessHandle::isAlive)
                .flatMap(ProcessHandle::descendants)
                .toList());
        running.removeIf(process -> !isRunning(process));
        // Twice, because a process may start another one and end while the list is read.
        for (int i = 0; hasSession && (i == 0 || (i == 1 && running.isEmpty())); i++) {
            ProcessHandle.allProcesses()
                    .filter(process -> status(process, 3).equals(Long.toString(command.pid())))
                    .filter(JobProcesses::isRunning)
                    .forEach(running::add);
        }
        tellGuard();
        return !running.isEmpty();
    }

    /** Sends SIGTERM to the processes of the last scan. */
    void terminate() {
        running.forEach(ProcessHandle::destroy);
    }

    /** Sends SIGKILL to the processes of the last scan. */
    void kill() {
        running.forEach(ProcessHandle::destroyForcibly);
    }

    /** In a container, an ended process may stay a zombie for ever. Java takes it for alive. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !status(process, 0).equals("Z");
    }

    /** Returns a field of Linux's status line, counted after the name: 0 is the state, 3 the session. Empty if unknown. */
    private static String status(ProcessHandle process, int field) {
        try {
            String line = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
            String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", field + 2);
            return field < fields.length ? fields[field] : "";
        } catch (IOException e) {
            return "";
        }
    }

    private void tellGuard() {
        String group = hasSession && !running.isEmpty() ? "-" + command.pid() + " " : "";
        String ids = running.stream().map(process -> "" + process.pid()).collect(Collectors.joining(" "));
        send(group + ids);
    }

    private void send(String ids) {
        try {
            guard.write(ids.getBytes(ISO_8859_1));
            guard.write('\n');
            guard.flush();
        } catch (IOException e) {
            LoggerFactory.getLogger(JobProcesses.class).debug("The guard has ended", e);
        }
    }

    /** Kills all processes that are still running, and ends the guard. */
    @Override
    public void close() {
        kill();
        try {
            guard.close();
        } catch (IOException e) {
            LoggerFactory.getLogger(JobProcesses.class).debug("The guard has ended", e);
        }
    }
}
