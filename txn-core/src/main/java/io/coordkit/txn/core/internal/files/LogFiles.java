package io.coordkit.txn.core.internal.files;

import java.io.Closeable;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;

/**
 * An open transaction log in files: its files on disk, and its state in memory. Used by one thread, except for the
 * clock.
 */
public record LogFiles(LogDisk disk, SegmentWriter segments, LogState state, LogLeases leases, LogClock clock)
        implements Closeable {

    /**
     * Opens the log and reads its files.
     *
     * @param source the machine's clock
     * @param segmentBytes the length at which a segment (a file of the log) is full
     * @throws io.coordkit.txn.TxnException if the log is damaged or has an unknown format; nothing has been changed
     * @throws IOException if the disk cannot be read or written
     */
    public static LogFiles open(LogDisk disk, InstantSource source, long segmentBytes) throws IOException {
        boolean done = false;
        try {
            LogFileReader.Found found = LogFileReader.of(disk);
            LogClock clock = new LogClock(source, System::nanoTime, found.millis());
            SegmentWriter segments = new SegmentWriter(disk, segmentBytes, found);
            LogState state = LogState.of(found.changes());
            // Some of the changes may have been read from the system's cache only. This writes them to disk.
            segments.append(List.of(), true, clock.millis(), state::find);
            found.useless().forEach(segment -> SegmentFiles.remove(disk, segment));
            done = true;
            return new LogFiles(disk, segments, state, new LogLeases(clock), clock);
        } finally {
            if (!done) {
                disk.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            segments.close(clock.millis());
        } finally {
            disk.close();
        }
    }
}
