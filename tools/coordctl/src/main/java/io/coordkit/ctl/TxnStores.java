package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.txn.TransactionSection;
import io.coordkit.internal.assembly.TwoPhaseProvider;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.core.internal.detached.DetachedLogs;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.TxnOperatorView;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Opens the transaction logs and the XA databases from the settings. As a mixin, it adds the option {@code --log}. */
final class TxnStores {
    static final String TWO_PHASE = "two-phase";

    private static final List<String> PARTS = List.of("tcc", TWO_PHASE);

    @Option(
            names = "--log",
            paramLabel = "tcc|two-phase",
            completionCandidates = CompletionCandidates.Logs.class,
            description = "Use only this transaction log, if the application has two.")
    private @Nullable String only;

    /** Returns the sections for the console; none if the application has no transactions. */
    static List<Section> sections(CommandContext call) {
        return TransactionSection.of(configured(call), ParticipantDatabase.ifKnown(call));
    }

    TransactionSection transactions(CommandContext call) {
        if (only != null && !PARTS.contains(only)) {
            throw new IllegalArgumentException("--log must be tcc or two-phase, was '" + LogText.excerpt(only) + "'");
        }
        List<TxnOperatorView> operatorViews = only == null ? configured(call) : List.of(operatorView(call, only));
        if (operatorViews.isEmpty()) {
            throw new ConfigurationException("There are no settings that begin with coordkit.tcc or coordkit.two-phase."
                    + " Name the application's file with --config, or the transaction log with --uri");
        }
        return new TransactionSection(operatorViews, ParticipantDatabase.ifKnown(call));
    }

    /** Whether {@link #transactions} has all logs and databases of the application. One address cannot tell. */
    boolean seesAll(CommandContext call) {
        return only == null && call.application().uri().isEmpty();
    }

    private static List<TxnOperatorView> configured(CommandContext call) {
        return PARTS.stream()
                .filter(call.application()::has)
                .map(part -> operatorView(call, part))
                .toList();
    }

    static TxnOperatorView operatorView(CommandContext call, String part) {
        Settings settings = call.application().require(part);
        LogAccess log = call.closeLater(DetachedLogs.open(settings));
        TxnOperatorView operatorView = new TxnOperatorView(log, List.of(), null);
        return part.equals(TWO_PHASE)
                ? operatorView.with(ServiceLoader.load(TwoPhaseProvider.class)
                        .findFirst()
                        .orElseThrow()
                        .access(settings, log))
                : operatorView;
    }
}
