package io.coordkit.ctl.doctor;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the stores that have no server. */
final class LocalChecks {
    private static final long MIN_FREE_MEGABYTES = 1_000;

    private LocalChecks() {}

    static void memory(Checklist list) {
        list.check(
                "durability",
                "",
                () -> list.warn(
                        "Locks in memory exclude only the threads of one process",
                        "Use a server if several processes run"));
    }

    /** Does not open the log, because that would write to it. */
    static void directory(ConfiguredStore store, Checklist list) {
        list.check("directory", "The directory can be written to, and its disk has room", () -> {
            Path directory = Path.of(URI.create(store.uri()));
            if (!Files.exists(directory)) {
                list.unchecked(
                        "The directory does not exist here",
                        "Run coordctl on the application's machine, after its first start");
            } else if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
                list.problem(
                        "This user cannot write to the directory",
                        "Give it to the user of the application, and run coordctl as that user");
            } else {
                space(directory, list);
            }
        });
    }

    private static void space(Path directory, Checklist list) throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace() / 1_000_000;
        if (free < MIN_FREE_MEGABYTES) {
            list.warn("The disk has only " + free + " MB left", "Free disk space. A full disk stops all transactions");
        }
    }
}
