package io.coordkit.txn.core.internal.files;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.core.internal.files.LogChange.Chain;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes changes to the segments (files) of a transaction log. Each write is one frame. Not thread-safe.
 *
 * <p><b>After a failed write</b>, it is unknown how much of the last frame is on disk. After a failed force to disk
 * (fsync), this is unknown for all frames since the last successful force. Another force would not help, because it may
 * report success although data is lost (P. Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC
 * 2020). So a new segment begins. Its first frame tells how much of the previous segment is valid, and repeats all
 * later changes. Nothing is acknowledged before this frame is on disk. If it cannot be written either, for example on a
 * full disk, the next call tries again.
 *
 * <p><b>When a segment is full</b>, a new one begins in the same way. The few entries that still belong to the oldest
 * segments are written again, and these segments are removed.
 */
public final class SegmentWriter {
    private static final Logger logger = LoggerFactory.getLogger(SegmentWriter.class);
    private static final long MAX_UNFORCED = 1 << 20;

    private final LogDisk disk;
    private final long segmentBytes;
    private final SegmentUsage usage = new SegmentUsage();
    private final List<LogChange> unforced = new ArrayList<>();
    private long unforcedBytes;
    private long highest;
    private Chain chain;
    private LogDisk.@Nullable Appender appender;
    private long current;
    private long size;
    /** False if an {@link Error} has interrupted an update of {@link #usage}. No segment is removed then. */
    private boolean isUsageKnown = true;

    /**
     * Continues the log that was found. No request may be answered before the first {@link #append}.
     *
     * @param segmentBytes the length at which a segment is full
     */
    public SegmentWriter(LogDisk disk, long segmentBytes, LogFileReader.Found found) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.highest = found.highest();
        this.chain = found.chain();
        this.unforced.addAll(found.unproven());
        for (LogFileReader.Part part : found.parts()) {
            usage.size(part.segment(), part.bytes());
            part.changes().forEach(change -> usage.wrote(part.segment(), change));
        }
    }

    /**
     * Writes these changes.
     *
     * @param force whether to return only when the changes are on disk. Otherwise a crash may lose them
     * @param millis the log's time
     * @param state returns the entry of a transaction by its gid, with these changes applied
     * @throws IOException if the write failed. The caller must then undo the changes in memory. Some of them may be on
     *     disk, but the next successful write makes them invalid. After any other failure, the caller must also call
     *     {@link #giveUp}
     */
    public void append(List<LogChange> changes, boolean force, long millis, Function<String, Optional<LogEntry>> state)
            throws IOException {
        if (appender != null) {
            try {
                if (size < segmentBytes) {
                    extend(appender, changes, force, millis);
                } else {
                    begin(changes, millis, state);
                }
                return;
            } catch (IOException e) {
                logger.warn(
                        "The transaction log could not write to {} in {} and begins another file; {} bytes of {} are"
                                + " valid: {}",
                        SegmentFiles.name(highest),
                        disk.location(),
                        chain.previousEnd(),
                        SegmentFiles.name(chain.previous()),
                        e.toString());
            }
        }
        begin(changes, millis, state);
    }

    private void extend(LogDisk.Appender file, List<LogChange> changes, boolean force, long millis) throws IOException {
        byte[] frame = LogFrame.encode(current, size, chain.previousEnd(), millis, changes);
        boolean forced = force || unforcedBytes + frame.length > MAX_UNFORCED;
        file.write(frame);
        if (forced) {
            file.force();
        }
        size += frame.length;
        if (forced) {
            durable();
        } else {
            unforced.addAll(changes);
            unforcedBytes += frame.length;
        }
        wrote(changes, List.of());
    }

    private void durable() {
        chain = new Chain(current, size, chain.oldest());
        unforced.clear();
        unforcedBytes = 0;
    }

    private void wrote(List<LogChange> changes, List<Long> replaced) {
        boolean done = false;
        try {
            usage.drop(replaced);
            changes.forEach(change -> usage.wrote(current, change));
            usage.size(current, size);
            done = true;
        } finally {
            if (!done && isUsageKnown) {
                isUsageKnown = false;
                logger.error(
                        "The transaction log in {} had too little memory. Until this process restarts, the log removes"
                                + " no old files and needs more and more disk space. Restart the process soon. {}",
                        disk.location(),
                        Runbook.INTERNAL_TASK.see());
            }
        }
    }

    private void begin(List<LogChange> changes, long millis, Function<String, Optional<LogEntry>> state)
            throws IOException {
        giveUp();
        long segment = ++highest;
        List<Long> left = isUsageKnown ? usage.removable(segmentBytes) : List.of();
        long oldest = isUsageKnown ? usage.oldestWithout(left, segment) : chain.oldest();
        List<LogChange> first = new ArrayList<>();
        first.add(new Chain(chain.previous(), chain.previousEnd(), oldest));
        first.addAll(unforced);
        first.addAll(changes);
        for (long each : left) {
            usage.members(each)
                    .forEach(gid -> state.apply(gid).ifPresent(entry -> first.add(new LogChange.Put(entry))));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(LogFrame.preamble(LogFrame.FORMAT, segment));
        bytes.writeBytes(LogFrame.encode(segment, LogFrame.PREAMBLE, 0, millis, first));
        appender = write(segment, bytes.toByteArray());
        current = segment;
        size = bytes.size();
        chain = new Chain(segment, size, oldest);
        durable();
        wrote(first, left);
        left.forEach(each -> SegmentFiles.remove(disk, each));
    }

    private LogDisk.Appender write(long segment, byte[] bytes) throws IOException {
        String name = SegmentFiles.name(segment);
        LogDisk.Appender file = disk.create(name);
        boolean written = false;
        try {
            file.write(bytes);
            file.force();
            disk.forceNames();
            written = true;
            return file;
        } finally {
            if (!written) {
                close(file);
                SegmentFiles.remove(disk, segment);
            }
        }
    }

    /** Closes the current segment, so that the next call of {@link #append} begins a new one. */
    void giveUp() {
        if (appender != null) {
            close(appender);
            appender = null;
        }
    }

    private void close(LogDisk.Appender file) {
        try {
            file.close();
        } catch (IOException e) {
            logger.debug(
                    "A segment in {} could not be closed. Its valid part is on disk: {}",
                    disk.location(),
                    e.toString());
        }
    }

    /**
     * Writes a last frame after everything else is on disk. The frame tells how many bytes were on disk. So if some of
     * these bytes are broken at the next start, the file was damaged later, and not just left incomplete by a crash.
     */
    public void close(long millis) throws IOException {
        if (appender == null) {
            return;
        }
        try {
            if (!unforced.isEmpty()) {
                extend(appender, List.of(), true, millis);
            }
            extend(appender, List.of(), true, millis);
        } finally {
            giveUp();
        }
    }
}
