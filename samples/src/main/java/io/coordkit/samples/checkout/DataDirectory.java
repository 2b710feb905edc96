package io.coordkit.samples.checkout;

import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory in which the started services keep their databases, logs and process IDs. A file lock ensures that only
 * one checkout uses it at a time. The lock ends with the process, even after a kill. Not thread-safe.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);
    private static final String PREFIX = "coordkit-checkout-";
    private static final String LOCK = "checkout.lock";
    private static final Duration SETTLED = Duration.ofMinutes(1);

    private final Path path;
    private final FileChannel lock;
    private final boolean removed;

    private DataDirectory(Path path, FileChannel lock, boolean removed) {
        this.path = path;
        this.lock = lock;
        this.removed = removed;
    }

    /**
     * Uses the given directory and creates it if necessary.
     *
     * @throws StartupException if it cannot be used, or another checkout uses it
     */
    static DataDirectory kept(Path directory) {
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory.toAbsolutePath());
            }
            Path path = directory.toRealPath();
            return new DataDirectory(path, locked(path).orElseThrow(() -> inUse(path)), false);
        } catch (IOException e) {
            throw new StartupException("data directory " + directory + " cannot be used: " + e, e);
        }
    }

    /**
     * Creates a temporary directory, which is deleted with {@code lifetime}. If this program is killed, a separate
     * process ends the processes in the directory, and deletes it.
     */
    public static DataDirectory temporary(InstantSource clock, Lifetime lifetime) {
        DataDirectory fresh = lifetime.owns(temporary(clock));
        lifetime.owns(DataCleaner.of(fresh));
        return fresh;
    }

    /** Creates a temporary directory, which {@link #close} deletes. Also deletes the directories of killed runs. */
    static DataDirectory temporary(InstantSource clock) {
        try {
            Path path = Files.createTempDirectory(PREFIX).toRealPath();
            DataDirectory fresh = new DataDirectory(path, locked(path).orElseThrow(() -> inUse(path)), true);
            sweep(path, clock);
            return fresh;
        } catch (IOException e) {
            throw new StartupException("no temporary directory can be created: " + e, e);
        }
    }

    private static StartupException inUse(Path path) {
        return new StartupException(
                "data directory " + path + " is in use by another checkout; wait for its end or choose another --data");
    }

    private static Optional<FileChannel> locked(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock held = channel.tryLock();
        if (held == null) {
            channel.close();
            return Optional.empty();
        }
        return Optional.of(channel);
    }

    private static void sweep(Path own, InstantSource clock) throws IOException {
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(own.resolveSibling(""), PREFIX + "*")) {
            for (Path sibling : siblings) {
                if (!sibling.equals(own)) {
                    removeIfOrphaned(sibling, clock);
                }
            }
        }
    }

    private static void removeIfOrphaned(Path directory, InstantSource clock) {
        try {
            // A checkout that has just created its directory may not have locked it yet.
            Instant made = Files.getLastModifiedTime(directory.resolve(LOCK)).toInstant();
            if (made.isAfter(clock.instant().minus(SETTLED))) {
                return;
            }
            removeAbandoned(directory);
        } catch (IOException e) {
            log.debug("{} could not be checked and is kept", directory, e);
        }
    }

    /** Deletes a temporary directory and ends the processes that still run in it, unless a checkout uses it. */
    static void removeAbandoned(Path directory) throws IOException {
        Optional<FileChannel> abandoned = locked(directory);
        if (abandoned.isPresent()) {
            try (DataDirectory old = new DataDirectory(directory, abandoned.get(), true)) {
                old.awaitServices();
                old.endOrphans();
            }
        }
    }

    /** Waits for the services, which end by themselves after their checkout. */
    private void awaitServices() {
        for (String service : EmbeddedServices.processNames()) {
            pidFile(service).process().ifPresent(PidFile::awaitEnd);
        }
    }

    /** Ends the services and Redis processes that a killed checkout left behind. */
    void endOrphans() {
        EmbeddedServices.processNames().forEach(name -> pidFile(name).endProcess());
        EmbeddedLocks.processNames().forEach(name -> pidFile(name).endProcess());
    }

    /** The absolute path. */
    public Path path() {
        return path;
    }

    PidFile pidFile(String name) {
        return new PidFile(path.resolve(name + ".pid"), path);
    }

    /** Creates an empty directory for a service's temporary files. Deletes the files of an earlier, killed process. */
    Path scratch(String name) throws IOException {
        Path scratch = path.resolve(name + ".tmp");
        if (Files.exists(scratch)) {
            delete(scratch);
        }
        return Files.createDirectory(scratch);
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public void close() {
        try (lock) {
            if (removed) {
                delete(path);
            }
        } catch (IOException e) {
            log.warn("{} could not be deleted", path, e);
        }
    }
}
