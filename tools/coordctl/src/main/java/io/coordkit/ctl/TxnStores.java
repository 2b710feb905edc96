package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.console.internal.Section;
import io.coordkit.console.internal.TransactionSection;
import io.coordkit.txn.core.internal.OutsideLogs;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.TxnDesk;
import io.coordkit.txn.twophase.SettingsTwoPhaseProvider;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Opens the transaction logs and the XA databases from the settings. As a mixin, it adds the option {@code --log}. */
final class TxnStores {
    static final String TWO_PHASE = "two-phase";

    private static final List<String> PARTS = List.of("tcc", TWO_PHASE);

    @Option(
            names = "--log",
            paramLabel = "tcc|two-phase",
            completionCandidates = Candidates.Logs.class,
            description = "Use only this log, if the application has two.")
    private @Nullable String only;

    /** Returns the sections for the console; none if the application has no transactions. */
    static List<Section> sections(Invocation call) {
        return TransactionSection.of(configured(call));
    }

    TransactionSection transactions(Invocation call) {
        if (only != null && !PARTS.contains(only)) {
            throw new IllegalArgumentException("--log must be tcc or two-phase, was '" + only + "'");
        }
        List<TxnDesk> desks = only == null ? configured(call) : List.of(desk(call, only));
        if (desks.isEmpty()) {
            throw new ConfigurationException("There are no settings that begin with coordkit.tcc or coordkit.two-phase."
                    + " Name the application's file with --config, or the transaction log with --uri");
        }
        return new TransactionSection(desks);
    }

    /** Whether {@link #transactions} has all logs and databases of the application. One address cannot tell. */
    boolean seesAll(Invocation call) {
        return only == null && call.application().uri().isEmpty();
    }

    private static List<TxnDesk> configured(Invocation call) {
        return PARTS.stream()
                .filter(call.application()::has)
                .map(part -> desk(call, part))
                .toList();
    }

    static TxnDesk desk(Invocation call, String part) {
        Settings settings = call.application().require(part);
        LogAccess log = call.closeLater(OutsideLogs.open(settings));
        TxnDesk desk = new TxnDesk(log, List.of(), null);
        return part.equals(TWO_PHASE) ? desk.with(new SettingsTwoPhaseProvider().access(settings, log)) : desk;
    }
}
