package io.coordkit.txn.core.internal.files;

import io.coordkit.ConfigurationException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a transaction log in files. Only one log in one process can use it, because the log locks a file in
 * the directory. The operating system releases this lock when the process ends, also after a crash.
 */
public final class DirectoryDisk implements LogDisk {
    private static final String LOCK = "lock";

    /**
     * The directories that are open in this process. They are checked before the file lock, because file locks belong
     * to the whole process. If a second log in this process opened the lock file, closing it would release the first
     * log's lock.
     */
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path directory;

    /** Null if the directory is only read. */
    private final @Nullable RandomAccessFile lockFile;

    private DirectoryDisk(Path directory, @Nullable RandomAccessFile lockFile) {
        this.directory = directory;
        this.lockFile = lockFile;
    }

    /**
     * Opens the directory, and creates it if it does not exist.
     *
     * @throws ConfigurationException if this or another process uses it
     * @throws IOException if it cannot be created or written to
     */
    public static DirectoryDisk take(Path path) throws IOException {
        Files.createDirectories(path);
        Path directory = path.toRealPath();
        if (!OPEN.add(directory)) {
            throw inUse(directory, "this");
        }
        boolean taken = false;
        try {
            RandomAccessFile file = new RandomAccessFile(directory.resolve(LOCK).toFile(), "rw");
            try {
                FileLock lock = file.getChannel().tryLock();
                if (lock == null) {
                    throw inUse(directory, "another");
                }
                taken = true;
                return new DirectoryDisk(directory, file);
            } finally {
                if (!taken) {
                    file.close();
                }
            }
        } finally {
            if (!taken) {
                OPEN.remove(directory);
            }
        }
    }

    /**
     * Returns the directory for reading; empty if a log has it open. Changes nothing, and keeps no lock, so that it does
     * not prevent the start of an application.
     */
    static Optional<LogDisk> forReading(Path path) throws IOException {
        Path directory = path.toRealPath();
        Path lock = directory.resolve(LOCK);
        if (!OPEN.add(directory)) {
            return Optional.empty();
        }
        try {
            if (Files.exists(lock)) {
                try (FileChannel file = FileChannel.open(lock, StandardOpenOption.READ)) {
                    if (file.tryLock(0, Long.MAX_VALUE, true) == null) {
                        return Optional.empty();
                    }
                }
            }
            return Optional.of(new DirectoryDisk(directory, null));
        } finally {
            OPEN.remove(directory);
        }
    }

    private static ConfigurationException inUse(Path directory, String whose) {
        return new ConfigurationException("The transaction log in " + directory + " is in use by " + whose
                + " process. A log in files has one user: use a log in a database, or give each log its own directory");
    }

    @Override
    public String location() {
        return directory.toString();
    }

    @Override
    public List<String> files() throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(name -> !name.equals(LOCK))
                    .toList();
        }
    }

    @Override
    public byte[] read(String file) throws IOException {
        return Files.readAllBytes(directory.resolve(file));
    }

    @Override
    public Appender create(String file) throws IOException {
        return new PaddedFile(Files.createFile(directory.resolve(file)));
    }

    @Override
    public void delete(String file) throws IOException {
        Files.deleteIfExists(directory.resolve(file));
    }

    @Override
    public void forceNames() throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return; // such systems cannot open a directory
        }
        while (true) {
            try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
                names.force(true);
                return;
            } catch (ClosedByInterruptException e) {
                // Only a channel can force a directory. Interrupts of the log's thread have no meaning, so this one is
                // cleared, and the next attempt opens another channel.
                Thread.interrupted();
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (lockFile == null) {
            return;
        }
        try {
            lockFile.close();
        } finally {
            OPEN.remove(directory);
        }
    }
}
