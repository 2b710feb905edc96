package io.coordkit.ctl;

import io.coordkit.console.internal.SettleActions;
import io.coordkit.internal.LogText;
import io.coordkit.txn.Payload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options by which an operator says what has happened to a call, as a mixin. */
final class SettleOptions {
    @Option(names = "--took-effect", description = "The call took effect, or you have done its work by hand.")
    private boolean tookEffect;

    @Option(names = "--no-effect", description = "The call has no effect, or you have undone it by hand.")
    private boolean noEffect;

    @Option(
            names = "--result",
            paramLabel = "TEXT",
            description = "With --took-effect: the call's result, as its codec writes it in UTF-8.")
    private @Nullable String text;

    @Option(names = "--result-file", paramLabel = "FILE", description = "As --result, but with all bytes of this file.")
    private @Nullable Path file;

    /** Returns the name of the chosen action. */
    String action() {
        if (tookEffect == noEffect) {
            throw new IllegalArgumentException("Give either --took-effect or --no-effect");
        }
        return tookEffect ? SettleActions.TOOK_EFFECT : SettleActions.NO_EFFECT;
    }

    Optional<Payload> result() {
        if (text != null && file != null) {
            throw new IllegalArgumentException("Give either --result or --result-file");
        }
        if (noEffect && (text != null || file != null)) {
            throw new IllegalArgumentException("Only a call that took effect has a result");
        }
        return Optional.ofNullable(text)
                .map(given -> given.getBytes(StandardCharsets.UTF_8))
                .or(() -> Optional.ofNullable(file).map(SettleOptions::read))
                .map(Payload::of);
    }

    private static byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(Payload.MAX_BYTES + 1);
            if (bytes.length > Payload.MAX_BYTES) {
                throw new IllegalArgumentException("A result may take 1 MiB, but " + file + " is larger");
            }
            return bytes;
        } catch (IOException e) {
            throw new IllegalArgumentException("--result-file cannot be read: " + LogText.brief(e), e);
        }
    }
}
