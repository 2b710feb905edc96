package io.coordkit.txn.core.internal.files;

import io.coordkit.CoordException.Kind;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.files.LogChange.Chain;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the files of a transaction log as the last process has left them. Changes nothing.
 *
 * <p>The files are called segments. The newest segment tells which segment came before it, and how much of that one is
 * valid. Earlier segments do the same, so they form a chain. Segments outside the chain were given up after a failure,
 * or were not needed any more. Not thread-safe.
 */
public final class LogFileReader {
    private static final Logger logger = LoggerFactory.getLogger(LogFileReader.class);

    /**
     * The content of the files.
     *
     * @param chain the reference to the end of the chain, which the next segment must contain
     * @param parts the segments in the chain, oldest first, each with the part that is certainly on disk
     * @param unproven the latest changes. They may have been read from the operating system's cache, and may not be on
     *     disk yet. So they must be written again before any request is answered
     * @param highest the highest number of a segment
     * @param useless segments outside the chain
     * @param millis the latest time in the log
     */
    public record Found(
            Chain chain, List<Part> parts, List<LogChange> unproven, long highest, List<Long> useless, long millis) {
        /** All changes, oldest first. */
        Stream<LogChange> changes() {
            return Stream.concat(parts.stream().flatMap(part -> part.changes().stream()), unproven.stream());
        }
    }

    /** The changes of one segment. */
    record Part(long segment, long bytes, List<LogChange> changes) {}

    private final LogDisk disk;
    private final SortedMap<Long, String> files;
    private long millis;

    private LogFileReader(LogDisk disk, SortedMap<Long, String> files) {
        this.disk = disk;
        this.files = files;
    }

    /**
     * Reads the files on that disk.
     *
     * @throws TxnException if the log is damaged or incomplete, or has an unknown format
     * @throws IOException if the files cannot be read
     */
    public static Found of(LogDisk disk) throws IOException {
        SortedMap<Long, String> files = SegmentFiles.of(disk);
        return new LogFileReader(disk, files).found();
    }

    private Found found() throws IOException {
        List<Long> useless = new ArrayList<>(files.keySet());
        long highest = files.isEmpty() ? 0 : files.lastKey();
        SegmentImage newest = newest();
        if (newest == null) {
            return new Found(new Chain(0, 0, highest + 1), List.of(), List.of(), highest, useless, 0);
        }
        if (newest.torn() > 0) {
            logger.warn(
                    "The transaction log's file {} in {} ends in {} bytes of an incomplete write, at offset {}. A crash"
                            + " has interrupted this write, and no caller has had an answer that depends on it. So"
                            + " these bytes are ignored",
                    newest.file(),
                    disk.location(),
                    newest.torn(),
                    newest.end());
        }
        Chain chain = chain(newest);
        List<LogChange> unproven = changes(newest.after(newest.durable()));
        if (newest.durable() > 0) {
            chain = new Chain(newest.number(), newest.durable(), chain.oldest());
        }
        Deque<Part> parts = new ArrayDeque<>();
        Chain link = chain;
        while (link.previous() >= Math.max(1, chain.oldest())) {
            SegmentImage image = link.previous() == newest.number() ? newest : image(link.previous());
            List<LogFrame> frames = image.upTo(link.previousEnd());
            parts.addFirst(new Part(image.number(), link.previousEnd(), changes(frames)));
            useless.remove(image.number());
            link = chain(image);
        }
        return new Found(chain, List.copyOf(parts), unproven, highest, useless, millis);
    }

    /** Returns the newest segment that contains a complete write. Newer segments without one are remains of a crash. */
    private @Nullable SegmentImage newest() throws IOException {
        List<Long> numbers = new ArrayList<>(files.keySet());
        for (int i = numbers.size() - 1; i >= 0; i--) {
            SegmentImage image = image(numbers.get(i));
            if (image.isBegun()) {
                return image;
            }
            logger.warn(
                    "The transaction log's file {} in {} is ignored, because a crash has interrupted its first write",
                    image.file(),
                    disk.location());
        }
        return null;
    }

    private SegmentImage image(long segment) throws IOException {
        String file = files.get(segment);
        if (file == null) {
            throw new TxnException(
                    Kind.NOT_CONFIGURED,
                    "The transaction log in " + disk.location() + " lacks the file " + SegmentFiles.name(segment)
                            + ", to which a newer one refers: restore it from a copy. Nothing was changed",
                    null);
        }
        return SegmentImage.of(file, segment, disk.read(file));
    }

    private static Chain chain(SegmentImage image) {
        List<LogChange> first = image.frames().get(0).changes();
        if (first.isEmpty() || !(first.get(0) instanceof Chain chain)) {
            throw SegmentImage.damaged(
                    image.file(), LogFrame.PREAMBLE, "the reference to the previous segment is missing");
        }
        return chain;
    }

    private List<LogChange> changes(List<LogFrame> frames) {
        millis = frames.stream().mapToLong(LogFrame::millis).reduce(millis, Math::max);
        return frames.stream()
                .flatMap(frame -> frame.changes().stream())
                .filter(change -> !(change instanceof Chain))
                .toList();
    }
}
