package io.coordkit.ctl;

import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.Advice;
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
        return tookEffect ? Advice.TOOK_EFFECT : Advice.NO_EFFECT;
    }

    Optional<Payload> result() {
        if (noEffect && (text != null || file != null)) {
            throw new IllegalArgumentException("Only a call that took effect has a result");
        }
        return new EnteredValue("result", "the call's result", Payload.MAX_BYTES).read(text, file);
    }
}
