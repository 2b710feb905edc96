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

    @Command(name = "ls", description = "List the decided transactions: first the unfinished ones, oldest first.")
    static final class Ls implements Subcommand {
        @Option(
                names = "--state",
                paramLabel = "S",
                completionCandidates = CompletionCandidates.TxnStates.class,
                description = "attention (needs an operator), unfinished, committing, aborting, committed or aborted.")
        private String state = "";

        @Option(names = "--older-than", paramLabel = "D", description = "Only those decided so long ago, such as 5m.")
        private Duration olderThan = Duration.ZERO;

        @Option(
                names = "--participant",
                paramLabel = "P",
                description = "Only those with this participant. With --state attention, those that wait for it.")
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
        @Parameters(paramLabel = "GID", description = "The transaction's id. Put -- before one that begins with -.")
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
                "End a transaction by hand, without waiting for its participants.",
                "This changes neither a decision nor your data. It stops the open TCC branches that coordctl can see, and"
                        + " you settle them afterwards. Any other open branch still confirms or cancels itself, so stop it"
                        + " before any work by hand. txn show names the branches.",
                "With --abort, a gid that is not in the log is aborted, so that it cannot commit any more."
            })
    static final class Force implements Subcommand {
        @Parameters(paramLabel = "GID", description = "The transaction's id. Put -- before one that begins with -.")
        private String gid = "";

        @Option(names = "--commit", description = "You expect that the decision is a commit.")
        private boolean commit;

        @Option(names = "--abort", description = "You expect that the decision is an abort, or that there is none.")
        private boolean abort;

        @Option(
                names = "--reason",
                paramLabel = "TEXT",
                required = true,
                description = "Why, in at most 300 characters. The log keeps it with your name.")
        private String reason = "";

        @Option(
                names = "--if-version",
                paramLabel = "V",
                description = "Refuse unless the transaction still has this version, which txn show prints.")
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
