package io.coordkit.testkit.lock;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A file in which several processes record when they have acquired a lock and when they are about to release it.
 * Appends of short lines do not interleave, so the lines are in the order of the events.
 */
final class LockJournal {
    private final Path file;

    LockJournal(Path file) {
        this.file = file;
    }

    /** What has happened to the process that wrote the line. */
    enum Kind {
        /** The process has acquired the lock. */
        ENTER,
        /** The process still holds the lock and is about to release it. */
        LEAVE,
        /** The process was told that it has lost the lock. */
        LOST,
        /** The process has the lock and will keep it. */
        STAY
    }

    record Line(Kind kind, long token, long pid) {
        static Line parse(String text) {
            String[] parts = text.split(" ", -1);
            return new Line(Kind.valueOf(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
        }
    }

    void append(Kind kind, long token) {
        String line = kind + " " + token + " " + ProcessHandle.current().pid() + "\n";
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
            channel.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Leaves out a line that another process is still appending. */
    List<Line> lines() {
        try {
            String text = Files.exists(file) ? Files.readString(file) : "";
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(Line::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long entries(long pid) {
        return lines().stream()
                .filter(line -> line.kind() == Kind.ENTER && line.pid() == pid)
                .count();
    }

    boolean stays(long pid) {
        return lines().stream().anyMatch(line -> line.kind() == Kind.STAY && line.pid() == pid);
    }

    /**
     * Finds the lines in which a process acquired the lock while another process still had it. Holders that were told
     * of a loss do not count, and neither does the process that the test has killed. A process that pauses right after
     * it has acquired the lock may write its line when it has already lost the lock.
     */
    static List<String> overlaps(List<Line> lines, long killed) {
        List<String> overlaps = new ArrayList<>();
        Map<Long, Line> inside = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            Line line = lines.get(i);
            if (line.kind() == Kind.ENTER && !isLostLater(lines.subList(i, lines.size()), line)) {
                for (Line other : inside.values()) {
                    if (other.pid() != killed && !isLostLater(lines.subList(i, lines.size()), other)) {
                        overlaps.add(line + " while " + other);
                    }
                }
                inside.put(line.pid(), line);
            } else if (line.kind() != Kind.STAY) {
                inside.remove(line.pid());
            }
        }
        return overlaps;
    }

    private static boolean isLostLater(List<Line> rest, Line holder) {
        return rest.contains(new Line(Kind.LOST, holder.token(), holder.pid()));
    }

    /**
     * The fencing tokens of all holders, in the order in which they acquired the lock. Holders that were told of a loss
     * do not count.
     */
    static List<Long> tokens(List<Line> lines) {
        return lines.stream()
                .filter(line -> line.kind() == Kind.ENTER && !isLostLater(lines, line))
                .map(Line::token)
                .toList();
    }
}
