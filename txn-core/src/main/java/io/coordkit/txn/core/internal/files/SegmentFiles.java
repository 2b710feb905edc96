package io.coordkit.txn.core.internal.files;

import java.io.IOException;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and removes the files of a transaction log by their numbers. These files are called segments. Not thread-safe.
 */
public final class SegmentFiles {
    private static final Logger logger = LoggerFactory.getLogger(SegmentFiles.class);
    private static final Pattern NAME = Pattern.compile("txn-(\\d{18})\\.log");

    private SegmentFiles() {}

    public static String name(long segment) {
        return String.format(Locale.ROOT, "txn-%018d.log", segment);
    }

    private static OptionalLong number(String file) {
        Matcher matcher = NAME.matcher(file);
        return matcher.matches() ? OptionalLong.of(Long.parseLong(matcher.group(1))) : OptionalLong.empty();
    }

    /** Returns the files of all segments by their numbers. Ignores other files. */
    public static SortedMap<Long, String> of(LogDisk disk) throws IOException {
        SortedMap<Long, String> found = new TreeMap<>();
        for (String file : disk.files()) {
            number(file).ifPresent(segment -> found.put(segment, file));
        }
        return found;
    }

    /** Removes the file of a segment that is not needed. If that fails, the next start tries again. */
    public static void remove(LogDisk disk, long segment) {
        try {
            disk.delete(name(segment));
        } catch (IOException e) {
            logger.warn(
                    "{} in {} is not needed any more but could not be removed: {}",
                    name(segment),
                    disk.location(),
                    e.toString());
        }
    }
}
