package io.coordkit.samples.data;

import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Checks a file that the user has named, before it is read. */
public final class InputFiles {
    /** The largest file, in bytes. */
    static final int MAX_BYTES = 32 * 1024 * 1024;

    private InputFiles() {}

    /**
     * Checks that this is a regular file within the size limit.
     *
     * @param name the name of the file, for messages
     * @throws StartupException if it is not
     */
    public static void check(String name, Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new StartupException(name + (Files.exists(file) ? " is not a file" : " does not exist"));
        }
        if (Files.size(file) > MAX_BYTES) {
            throw new StartupException(String.format(
                    Locale.ROOT, "%s is larger than %,d bytes; split it into several files", name, MAX_BYTES));
        }
    }
}
