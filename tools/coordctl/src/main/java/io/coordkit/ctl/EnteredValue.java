package io.coordkit.ctl;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.Payload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the bytes that an operator gives as a text or as a file.
 *
 * @param name such as {@code result}, for the options {@code --result} and {@code --result-file}
 * @param meaning such as {@code the call's result}
 */
record EnteredValue(String name, String meaning, int maxBytes) {
    Optional<Payload> read(@Nullable String text, @Nullable Path file) {
        if (text != null && file != null) {
            throw new IllegalArgumentException("Give either --" + name + " or --" + name + "-file");
        }
        if (name.toUpperCase(Locale.ROOT).equals(text) || "TEXT".equals(text)) {
            throw new IllegalArgumentException("Write " + meaning + " in place of " + text + ". If that word is the "
                    + name + ", use --" + name + "-file");
        }
        return Optional.ofNullable(text)
                .map(given -> given.getBytes(StandardCharsets.UTF_8))
                .or(() -> Optional.ofNullable(file).map(this::bytesOf))
                .map(Payload::of);
    }

    private byte[] bytesOf(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                String limit = maxBytes < 1 << 20 ? (maxBytes >> 10) + " KiB" : (maxBytes >> 20) + " MiB";
                throw new IllegalArgumentException("A " + name + " may take " + limit + ", but " + file + " is larger");
            }
            return bytes;
        } catch (IOException e) {
            throw new IllegalArgumentException("--" + name + "-file cannot be read: " + LogText.brief(e), e);
        }
    }
}
