package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.txn.BranchSection;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.SettleChoice;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The commands for the branches in a participant's database. Both kinds of participants have the same ones. */
@Command(
        subcommands = {
            BranchCommand.Ls.class,
            BranchCommand.Show.class,
            BranchCommand.Stop.class,
            BranchCommand.Retry.class,
            BranchCommand.Settle.class
        })
abstract class BranchCommand {
    private static final String ID =
            "The transaction ID and the branch number, such as order-17/1. Put -- before an ID that"
                    + " begins with -.";

    @Command(name = "outside", description = "Show, stop and resolve TCC branches that call external services.")
    static final class Outside extends BranchCommand {}

    @Command(name = "reservation", description = "Show, stop and resolve TCC branches that only write to a database.")
    static final class Reservations extends BranchCommand {}

    abstract static class OnBranches implements Subcommand {
        @ParentCommand
        private @Nullable BranchCommand kind;

        /** Fails if the table is missing, because an empty list would hide a wrong database. */
        BranchSection section(CommandContext call) {
            BranchSection section = new BranchSection(kind instanceof Outside, ParticipantDatabase.require(call));
            if (!section.hasTable()) {
                throw new ConfigurationException(section.title() + " have no table in this database, or the account may"
                        + " not read it. Name the participant's database with --uri, and check coordkit.schema. For "
                        + (kind instanceof Outside
                                ? "reservations, use coordctl reservation"
                                : "external branches, use coordctl outside"));
            }
            return section;
        }
    }

    @Command(name = "ls", description = "List the branches that are open or need attention.")
    static final class Ls extends OnBranches {
        @Option(names = "--state", paramLabel = "attention", description = "Only branches that need attention.")
        private String state = "";

        @Option(names = "--participant", paramLabel = "P", description = "Only branches of this participant.")
        private String participant = "";

        @Mixin
        private final RowLimit limit = new RowLimit();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            Map<String, String> filters = Map.of("state", state.toLowerCase(Locale.ROOT), "participant", participant);
            return call.printer().list(section(call), filters, limit);
        }
    }

    @Command(name = "show", description = "Show one branch, what is wrong, and what to do.")
    static final class Show extends OnBranches {
        @Parameters(paramLabel = "ID", description = ID)
        private String id = "";

        @Mixin
        private final DataOptions data = new DataOptions();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            return call.printer().show(section(call), id, data);
        }
    }

    abstract static class Change extends OnBranches {
        @Parameters(paramLabel = "ID", description = ID)
        private String id = "";

        @Option(
                names = "--reason",
                paramLabel = "TEXT",
                required = true,
                description = "The reason, at most 300 characters. It is stored with your name.")
        private String reason = "";

        @Option(
                names = "--if-revision",
                paramLabel = "R",
                description = "Act only if the branch still has this revision, which show prints.")
        String revision = "";

        int act(CommandContext call, String action, Optional<Payload> result) throws InterruptedException {
            return call.printer()
                    .act(section(call), new ActionRequest(action, id, revision, call.operator(), reason, result));
        }
    }

    @Command(name = "stop", description = "Stop retrying a call, so that you can check it and resolve it manually.")
    static final class Stop extends Change {
        @Override
        public int run(CommandContext call) throws InterruptedException {
            return act(call, Advice.STOP, Optional.empty());
        }
    }

    @Command(name = "retry", description = "Retry a stopped call. If you have changed data, use settle instead.")
    static final class Retry extends Change {
        @Override
        public int run(CommandContext call) throws InterruptedException {
            return act(call, BranchSection.RETRY, Optional.empty());
        }
    }

    @Command(
            name = "settle",
            description = "Resolve a stopped call manually: choose what Coordkit does next. Requires --if-revision.")
    static final class Settle extends Change {
        @Mixin
        private final SettleOptions settlement = new SettleOptions();

        @Spec
        void explain(CommandSpec command) {
            SettleOptions.explain(command, SettleChoice.ofBranches());
        }

        @Override
        public int run(CommandContext call) throws InterruptedException {
            if (revision.isEmpty()) {
                throw new IllegalArgumentException("Give --if-revision, as show has printed it before your check");
            }
            return act(call, settlement.action(), settlement.result());
        }
    }
}
