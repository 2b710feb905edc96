package io.coordkit.testkit.lock;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;

/** Records each time that a virtual thread blocks while it is pinned to its carrier thread. */
final class PinnedThreads implements AutoCloseable {
    private static final String EVENT = "jdk.VirtualThreadPinned";
    private static final String REASON = "pinnedReason";

    private final Recording recording = new Recording();

    private PinnedThreads() {
        recording.enable(EVENT).withoutThreshold().withStackTrace();
        recording.start();
    }

    static PinnedThreads recording() {
        return new PinnedThreads();
    }

    /**
     * Ends the recording. Returns one stack trace for each time that a pinned thread blocked. Each stack trace lists
     * classes and methods, innermost first. It begins with the reason that Java gives.
     */
    List<String> stop() {
        try {
            Path file = Files.createTempFile("coordkit-pinned-", ".jfr");
            try {
                recording.stop();
                recording.dump(file);
                return RecordingFile.readAllEvents(file).stream()
                        .filter(event -> event.getEventType().getName().equals(EVENT))
                        .map(PinnedThreads::stack)
                        .toList();
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String stack(RecordedEvent event) {
        if (event.getStackTrace() == null) {
            return "no stack";
        }
        String frames = event.getStackTrace().getFrames().stream()
                .map(PinnedThreads::frame)
                .collect(Collectors.joining(" < "));
        return event.getString(REASON) + ": " + frames;
    }

    private static String frame(RecordedFrame frame) {
        return frame.getMethod().getType().getName() + "." + frame.getMethod().getName();
    }

    @Override
    public void close() {
        recording.close();
    }
}
