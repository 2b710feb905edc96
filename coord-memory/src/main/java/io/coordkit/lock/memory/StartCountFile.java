package io.coordkit.lock.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.coordkit.ConfigurationException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Counts in a file how often a lock store was started. The file contains one line of ten digits, so one small write
 * replaces the old number.
 */
final class StartCountFile {
    private static final int MAX_ERA = (1 << 21) - 1;
    private static final int LINE = 11;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,10}");

    private StartCountFile() {}

    /**
     * Adds one to the number in the file. Returns the new number when it is on disk. Processes that start at the same
     * time get different numbers.
     */
    static int raise(Path file) {
        try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE)) {
            var unusedUntilTheChannelCloses = channel.lock();
            int era = read(file, channel) + 1;
            if (era > MAX_ERA) {
                throw new ConfigurationException("era-file " + file + " has reached " + MAX_ERA
                        + " starts, the most that fits into a token. Use a new file and raise the era of SqlFence");
            }
            channel.write(
                    ByteBuffer.wrap(String.format(Locale.ROOT, "%010d\n", era).getBytes(US_ASCII)), 0);
            channel.force(true);
            return era;
        } catch (IOException | OverlappingFileLockException e) {
            throw new ConfigurationException("era-file " + file + " cannot be updated: " + e, e);
        }
    }

    private static int read(Path file, FileChannel channel) throws IOException {
        if (channel.size() == 0) {
            return 0;
        }
        ByteBuffer bytes = ByteBuffer.allocate(LINE + 1);
        while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
            // reads until the buffer is full or the file ends
        }
        String text = new String(bytes.array(), 0, bytes.position(), US_ASCII).strip();
        if (!NUMBER.matcher(text).matches() || Long.parseLong(text) > MAX_ERA) {
            throw new ConfigurationException("era-file " + file + " must hold one whole number up to " + MAX_ERA
                    + ", holds '" + text.replaceAll("\\P{Print}", "?") + "'");
        }
        return Integer.parseInt(text);
    }
}
