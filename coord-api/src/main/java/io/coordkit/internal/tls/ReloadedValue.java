package io.coordkit.internal.tls;

import io.coordkit.internal.logging.LogText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value from files, which is loaded again after they have changed. The thread that needs the value looks at the files,
 * so there is nothing to close. While the files cannot be used, the last good value stays. Thread-safe.
 */
final class ReloadedValue<T> {
    private static final Duration CHECK_EVERY = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(ReloadedValue.class);

    @FunctionalInterface
    interface Loader<T> {
        T load(boolean isRenewal) throws IOException, GeneralSecurityException;
    }

    private final List<Path> files;
    private final Loader<T> loader;

    private final ReentrantLock checking = new ReentrantLock();
    // Guarded by checking.
    private T value;
    private List<ByteBuffer> loaded;
    private long checked = System.nanoTime();
    private String reported = "";

    private ReloadedValue(List<Path> files, Loader<T> loader, List<ByteBuffer> loaded, T value) {
        this.files = files;
        this.loader = loader;
        this.loaded = loaded;
        this.value = value;
    }

    static <T> ReloadedValue<T> from(List<Path> files, Loader<T> loader) throws IOException, GeneralSecurityException {
        // A pipe can be read only once.
        List<Path> watched = files.stream().allMatch(Files::isRegularFile) ? files : List.of();
        return new ReloadedValue<>(watched, loader, contents(watched), loader.load(false));
    }

    private static List<ByteBuffer> contents(List<Path> files) throws IOException {
        List<ByteBuffer> all = new ArrayList<>();
        for (Path file : files) {
            all.add(ByteBuffer.wrap(Files.readAllBytes(file)));
        }
        return all;
    }

    T get() {
        checking.lock();
        try {
            if (System.nanoTime() - checked >= CHECK_EVERY.toNanos()) {
                reload();
                checked = System.nanoTime();
            }
            return value;
        } finally {
            checking.unlock();
        }
    }

    private void reload() {
        try {
            List<ByteBuffer> now = contents(files);
            if (!now.equals(loaded)) {
                value = loader.load(true);
                loaded = now;
                log.info("New TLS connections use the renewed files {}", files);
            }
            reported = "";
        } catch (IOException | GeneralSecurityException | RuntimeException e) { // parsers throw all of them
            String problem = LogText.line(e.toString());
            if (!problem.equals(reported)) {
                log.warn(
                        "The changed TLS files {} cannot be used, so their last good content stays in use. Correct"
                                + " them; no restart is needed. Cause: {}",
                        files,
                        problem);
            }
            reported = problem;
        }
    }
}
