package io.coordkit.ctl;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.txn.TransactionSection;
import io.coordkit.internal.logging.SecretMasking;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the commands for transactions. */
@Command(
        name = "txn",
        description = "Show, retry and end the transactions of TCC and two-phase commit.",
        subcommands = {TxnCommand.Ls.class, TxnCommand.Show.class, TxnRetryCommand.class, TxnCommand.Force.class})
final class TxnCommand {
    private TxnCommand() {}

    @Command(name = "ls", description = "List the decided transactions, unfinished ones first, oldest first.")
    static final class Ls implements Subcommand {
        @Option(
                names = "--state",
                paramLabel = "S",
                completionCandidates = CompletionCandidates.TxnStates.class,
                description = "attention (needs an operator), unfinished, committing, aborting, committed or aborted.")
        private String state = "";

        @Option(
                names = "--older-than",
                paramLabel = "D",
                description = "Only transactions decided at least this long ago, such as 5m.")
        private Duration olderThan = Duration.ZERO;

        @Option(
                names = "--participant",
                paramLabel = "P",
                description =
                        "Only transactions with this participant. With --state attention, only those that wait for it.")
        private String participant = "";

        @Mixin
        private final RowLimit limit = new RowLimit();

        @Mixin
        private final TxnStores stores = new TxnStores();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            Map<String, String> filters = Map.of(
                    "state",
                    state.toLowerCase(Locale.ROOT),
                    "older-than",
                    olderThan.isZero() ? "" : olderThan.toString(),
                    "participant",
                    participant);
            return call.printer().list(stores.transactions(call), filters, limit);
        }
    }

    @Command(name = "show", description = "Show one transaction with its branches, what is wrong, and what to do.")
    static final class Show implements Subcommand {
        @Parameters(paramLabel = "GID", description = "The transaction ID. Put -- before an ID that begins with -.")
        private String gid = "";

        @Mixin
        private final TxnStores stores = new TxnStores();

        @Mixin
        private final DataOptions data = new DataOptions();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            return call.printer().show(stores.transactions(call), gid, data);
        }
    }

    @Command(
            name = "force",
            description = {
                "Force a transaction to end, without waiting for its participants.",
                "This changes neither the decision nor your data. It stops the open TCC branches that"
                        + " coordctl can see; resolve them afterwards with settle. Any other open branch still"
                        + " confirms or cancels automatically, so stop it before any manual work. txn show lists"
                        + " the branches.",
                "With --abort, a transaction ID that is not in the log is recorded as aborted, so that"
                        + " it can no longer commit."
            })
    static final class Force implements Subcommand {
        @Parameters(paramLabel = "GID", description = "The transaction ID. Put -- before an ID that begins with -.")
        private String gid = "";

        @Option(names = "--commit", description = "You expect that the decision is a commit.")
        private boolean commit;

        @Option(names = "--abort", description = "You expect that the decision is an abort, or that there is none.")
        private boolean abort;

        @Option(
                names = "--reason",
                paramLabel = "TEXT",
                required = true,
                description = "The reason, at most 300 characters. It is stored with your name.")
        private String reason = "";

        @Option(
                names = "--if-version",
                paramLabel = "V",
                description = "Act only if the transaction still has this version, which txn show prints.")
        private String version = "";

        @Mixin
        private final TxnStores stores = new TxnStores();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            if (commit == abort) {
                throw new IllegalArgumentException("Give either --commit or --abort, as the log has decided");
            }
            String action = commit ? TransactionSection.FORCE_COMMIT : TransactionSection.FORCE_ABORT;
            TransactionSection transactions = stores.transactions(call);
            // Another log may have decided the gid, or a database of two-phase commit may have committed it alone.
            if (abort && !stores.seesAll(call) && transactions.show(gid).isEmpty()) {
                return call.printer()
                        .result(
                                gid,
                                new ActionResult(
                                        ActionResult.Kind.NOT_FOUND,
                                        "Transaction '" + SecretMasking.hide(gid)
                                                + "' is not in this log. To abort it before its decision, coordctl must"
                                                + " see all logs and databases. Use --config, without --log and --uri"));
            }
            return call.printer().act(transactions, new ActionRequest(action, gid, version, call.operator(), reason));
        }
    }
}
