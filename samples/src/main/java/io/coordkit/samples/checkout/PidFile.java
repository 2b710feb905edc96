package io.coordkit.samples.checkout;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the ID and port of a process. A later run can find the process with it after the parent process was
 * killed.
 *
 * @param file the path of the file
 * @param directory the data directory. The command lines of the sample's processes contain it, so they can be
 *     distinguished from an unrelated process that got the same ID later
 */
record PidFile(Path file, Path directory) {
    private static final Logger log = LoggerFactory.getLogger(PidFile.class);
    private static final long GRACE_SECONDS = 10;

    /** The contents of the file. */
    record Entry(long pid, int port) {}

    void write(long pid, int port) {
        try {
            Files.writeString(file, pid + " " + port + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Optional<Entry> read() {
        try {
            String text = Files.readString(file).strip();
            int space = text.indexOf(' ');
            return Optional.of(new Entry(
                    Long.parseLong(text.substring(0, Math.max(0, space))),
                    Integer.parseInt(text.substring(space + 1))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | NumberFormatException e) {
            log.warn("{} cannot be read and is ignored", file, e);
            return Optional.empty();
        }
    }

    /** The process, if it is alive and belongs to this data directory. */
    Optional<ProcessHandle> process() {
        return read().flatMap(entry -> ProcessHandle.of(entry.pid()))
                .filter(ProcessHandle::isAlive)
                .filter(process -> process.info()
                        .commandLine()
                        .filter(line -> line.contains(directory + File.separator))
                        .isPresent());
    }

    /** Kills the process if it is alive and belongs to this data directory. Waits for its end and deletes the file. */
    void endProcess() {
        process().ifPresent(process -> {
            log.info("Ending process {}, which a killed run left behind ({})", process.pid(), file.getFileName());
            process.destroyForcibly();
            awaitEnd(process);
        });
        delete();
    }

    /** Waits for the end of a process that was asked to end. Returns false if it takes too long. */
    static boolean awaitEnd(ProcessHandle process) {
        try {
            process.onExit().get(GRACE_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            log.warn("Process {} has not ended within {} s", process.pid(), GRACE_SECONDS, e);
            return false;
        }
    }

    void delete() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
