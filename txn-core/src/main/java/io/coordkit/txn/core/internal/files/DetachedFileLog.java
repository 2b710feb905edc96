package io.coordkit.txn.core.internal.files;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.core.internal.PlainLogAccess;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.LogPosition;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A log in files, for a process that runs no coordinator. It works only while no other process has the log open.
 * Reading changes no file. The log is open only during a change, so that the application can start meanwhile.
 * Thread-safe: calls run one at a time.
 */
public final class DetachedFileLog implements LogAccess {
    private final Path directory;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Content last;

    /** @param segments their numbers. Each opening of the log adds one, so equal numbers mean equal content */
    private record Content(
            Set<Long> segments,
            LogClock clock,
            Map<String, TxnEntry> byGid,
            Map<String, List<TxnBranch>> branches,
            NavigableMap<LogPosition, TxnEntry> inOrder) {}

    public DetachedFileLog(Path directory) {
        this.directory = directory;
    }

    private Content content() {
        lock.lock();
        try {
            LogDisk disk = unusedDisk();
            Set<Long> segments = SegmentFiles.of(disk).keySet();
            if (last == null || !last.segments().equals(segments)) {
                last = read(disk, segments);
            }
            return last;
        } catch (IOException e) {
            throw unreadable(e);
        } finally {
            lock.unlock();
        }
    }

    private LogDisk unusedDisk() throws IOException {
        if (Files.isDirectory(directory)) {
            LogDisk disk = DirectoryDisk.forReading(directory).orElseThrow(this::inUse);
            if (!SegmentFiles.of(disk).isEmpty()) {
                return disk;
            }
        }
        throw new ConfigurationException("There is no transaction log in " + directory
                + ". Check the setting log, and run this on the machine of the application");
    }

    private CoordException inUse() {
        return new BackendUnreachableException(
                "The transaction log in " + directory + " is in use by the application. A log in files opens only"
                        + " while the application is down. Stop the application, or use its own console",
                null);
    }

    private CoordException unreadable(IOException e) {
        return new BackendUnreachableException("The transaction log in " + directory + " could not be read: " + e, e);
    }

    private static Content read(LogDisk disk, Set<Long> segments) throws IOException {
        LogFileReader.Found found = LogFileReader.of(disk);
        Content content = new Content(
                segments,
                new LogClock(InstantSource.system(), System::nanoTime, found.millis()),
                new HashMap<>(),
                new HashMap<>(),
                new TreeMap<>());
        LogState.of(found.changes()).all().forEach(stored -> {
            TxnEntry entry = TxnEntry.of(stored.status(), stored.transaction(), stored.facts());
            content.byGid().put(entry.gid(), entry);
            content.branches().put(entry.gid(), stored.transaction().branches());
            content.inOrder().put(LogPosition.of(entry.status()), entry);
        });
        return content;
    }

    private <T> T change(Function<LogAccess, T> change) {
        lock.lock();
        try {
            unusedDisk();
            try (TxnLog log = FileTxnLog.open(directory)) {
                return change.apply(new PlainLogAccess(log));
            }
        } catch (IOException e) {
            throw unreadable(e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Instant now() {
        return content().clock().now();
    }

    @Override
    public List<TxnEntry> scan(Scan scan) {
        // A stream over a part of a tree would count all its entries first.
        List<TxnEntry> found = new ArrayList<>();
        for (TxnEntry entry : content().inOrder().tailMap(scan.after(), false).values()) {
            if (found.size() == scan.limit() || entry.status().decided().isAfter(scan.decidedBy())) {
                break;
            }
            if (entry.status().state() == scan.state() && (entry.needsOperator() || !scan.onlyAttention())) {
                found.add(entry);
            }
        }
        return found;
    }

    @Override
    public Optional<TxnEntry> find(String gid) {
        return Optional.ofNullable(content().byGid().get(gid));
    }

    @Override
    public List<TxnBranch> branches(String gid) {
        return content().branches().getOrDefault(gid, List.of());
    }

    @Override
    public Set<String> retry(List<TxnEntry> seen) {
        return change(log -> log.retry(seen));
    }

    @Override
    public boolean finish(TxnEntry seen, String note) {
        return change(log -> log.finish(seen, note));
    }

    @Override
    public TxnStatus abort(String gid, String reason) {
        return change(log -> log.abort(gid, reason));
    }
}
