package io.coordkit.txn.outbox;

import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Collects the warnings of one class until it is closed. */
final class Warnings implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger log;

    Warnings() {
        this(DestinationCalls.class);
    }

    Warnings(Class<?> source) {
        log = Logger.getLogger(source.getName());
        log.setLevel(Level.WARNING);
        log.setFilter(line -> !lines.add(line.getMessage()));
    }

    void await(String... parts) {
        Patiently.await(
                "a warning with " + List.of(parts),
                Duration.ofMinutes(1),
                () -> lines.stream().anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
    }

    @Override
    public void close() {
        log.setFilter(null);
        log.setLevel(null);
    }
}
