package io.coordkit.testkit.lock.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;

/** One row in the table of lock faults. It shows which fault was caused, which lock was tested, and what happened. */
record FaultReport(String lock, String fault, ResourceHistory history, Optional<Duration> nextHolder) {
    private static final Path TABLE = Path.of("target", "lock-faults.md");

    /** Prints the row, and appends it to the table of this module. */
    void publish() {
        String row = "| " + lock + " | " + fault + " | " + history.entries() + " | " + history.writes() + " | "
                + history.staleAccepted().size() + " | " + history.refused() + " | "
                + history.overlaps(Duration.ZERO).size() + " | "
                + nextHolder.map(took -> took.toMillis() + " ms").orElse("never") + " |";
        System.out.println("FAULT " + row);
        try {
            Files.createDirectories(TABLE.toAbsolutePath().getParent());
            Files.writeString(TABLE, row + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
