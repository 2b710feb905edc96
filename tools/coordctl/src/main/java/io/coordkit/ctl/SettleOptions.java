package io.coordkit.ctl;

import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.SettleChoice;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options by which an operator chooses what Coordkit does next with a call, as a mixin. */
final class SettleOptions {
    @Option(names = "--took-effect", description = "For most calls: " + SettleChoice.CONTINUE + ". See below.")
    private boolean tookEffect;

    @Option(names = "--no-effect", description = "For most calls: " + SettleChoice.RUN_AGAIN + ". See below.")
    private boolean noEffect;

    @Option(
            names = "--result",
            paramLabel = "TEXT",
            description = "With --took-effect: the call's result, in its codec's format (UTF-8).")
    private @Nullable String text;

    @Option(
            names = "--result-file",
            paramLabel = "FILE",
            description = "Read the result from this file, byte for byte.")
    private @Nullable Path file;

    /** Ends the help of a command with what each option does for each kind of call. */
    static void explain(CommandSpec command, List<SettleChoice> choices) {
        String[] paragraphs = choices.stream()
                .map(choice -> "%n" + choice.call() + ", " + choice.flag() + ": " + choice.label() + "%n"
                        + choice.text() + ".")
                .toArray(String[]::new);
        command.usageMessage().footer(paragraphs);
    }

    /** Returns the name of the chosen action. */
    String action() {
        if (tookEffect == noEffect) {
            throw new IllegalArgumentException("Give either --took-effect or --no-effect");
        }
        return tookEffect ? Advice.TOOK_EFFECT : Advice.NO_EFFECT;
    }

    Optional<Payload> result() {
        if (noEffect && (text != null || file != null)) {
            throw new IllegalArgumentException("Only a call that is settled with --took-effect has a result");
        }
        return new EnteredValue("result", "the call's result", Payload.MAX_BYTES).read(text, file);
    }
}
