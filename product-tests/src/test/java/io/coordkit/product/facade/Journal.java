package io.coordkit.product.facade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The file with the events of one process. That process writes it without a buffer, so a kill loses no line. The test
 * reads it meanwhile.
 */
final class Journal {
    private final Path file;
    private final String process;
    private final List<Event> events = new ArrayList<>();
    private long bytesRead;

    Journal(Path folder, String process) {
        this.file = folder.resolve(process + ".journal");
        this.process = process;
    }

    synchronized void write(Event.Action action, Transfer transfer, String detail) {
        String line = new Event(Instant.now(), process, action, transfer, detail).line();
        try {
            Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all events so far, without a line that is only half written. */
    synchronized List<Event> read() {
        if (Files.exists(file)) {
            try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
                byte[] rest = new byte[Math.toIntExact(in.length() - bytesRead)];
                in.seek(bytesRead);
                in.readFully(rest);
                String text = new String(rest, UTF_8);
                String lines = text.substring(0, text.lastIndexOf('\n') + 1);
                lines.lines().map(Event::parse).forEach(events::add);
                bytesRead += lines.getBytes(UTF_8).length;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return List.copyOf(events);
    }
}
