package io.coordkit.ctl;

import io.coordkit.console.internal.outbox.MessageSection;
import io.coordkit.console.internal.section.ActionRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the commands for the messages of the outbox. */
@Command(
        name = "message",
        description = "Show, retry and skip the undelivered messages of the outbox.",
        subcommands = {
            MessageCommand.Backlog.class,
            MessageCommand.Ls.class,
            MessageCommand.Show.class,
            MessageCommand.Retry.class,
            MessageCommand.Skip.class
        })
final class MessageCommand {
    private MessageCommand() {}

    @Command(name = "backlog", description = "Count the messages of each destination, with the age of the oldest one.")
    static final class Backlog implements Subcommand {
        @Override
        public int run(CommandContext call) throws InterruptedException {
            return call.printer().list(AdminDatabase.messages(call).backlog(), Map.of(), new RowLimit());
        }
    }

    @Command(
            name = "ls",
            description = "List the undelivered messages by destination and key, in the order of delivery.")
    static final class Ls implements Subcommand {
        @Option(
                names = "--state",
                paramLabel = "S",
                completionCandidates = CompletionCandidates.MessageStates.class,
                description = "attention (has failed, and blocks its key) or skipped.")
        private String state = "";

        @Option(names = "--destination", paramLabel = "NAME", description = "Only messages for this destination.")
        private String destination = "";

        @Option(names = "--key", paramLabel = "KEY", description = "Only messages with this key.")
        private String key = "";

        @Option(names = "--older-than", paramLabel = "D", description = "Only messages older than this, such as 5m.")
        private Duration olderThan = Duration.ZERO;

        @Mixin
        private final RowLimit limit = new RowLimit();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            Map<String, String> filters = Map.of(
                    "state",
                    state.toLowerCase(Locale.ROOT),
                    "destination",
                    destination,
                    "key",
                    key,
                    "older-than",
                    olderThan.toString());
            return call.printer().list(AdminDatabase.messages(call), filters, limit);
        }
    }

    @Command(name = "show", description = "Show one message, what is wrong, and what to do.")
    static final class Show implements Subcommand {
        @Parameters(paramLabel = "ID", description = "The message ID.")
        private String id = "";

        @Mixin
        private final DataOptions data = new DataOptions();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            return call.printer().show(AdminDatabase.messages(call), id, data);
        }
    }

    @Command(name = "retry", description = "Retry failed messages now, without waiting for the backoff.")
    static final class Retry implements Subcommand {
        @Parameters(paramLabel = "ID", description = "The message IDs.")
        private final List<String> ids = new ArrayList<>();

        @Option(
                names = "--destination",
                paramLabel = "NAME",
                description = "Retry all failed messages of this destination.")
        private String destination = "";

        @Option(names = "--reason", paramLabel = "TEXT", description = "The reason. It is logged with your name.")
        private String reason = BulkAction.NO_REASON;

        @Override
        public int run(CommandContext call) throws InterruptedException {
            if (ids.isEmpty() == destination.isEmpty()) {
                throw new IllegalArgumentException("Give either ids or --destination");
            }
            BulkAction retries = new BulkAction(call, AdminDatabase.messages(call), MessageSection.RETRY, reason);
            return ids.isEmpty() ? retries.ofAll(Map.of("destination", destination)) : retries.of(ids);
        }
    }

    @Command(
            name = "skip",
            description = {
                "Skip a message permanently, so that later messages with its key are delivered.",
                "An earlier attempt may have reached the destination."
            })
    static final class Skip implements Subcommand {
        @Parameters(paramLabel = "ID", description = "The message ID.")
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
                description = "Act only if the message still has this revision, which message show prints. A retry"
                        + " that fails with the same error keeps the revision.")
        private String revision = "";

        @Option(
                names = "--if-failures",
                paramLabel = "N",
                description = "Act only if the message still has this number of failures. Each failed retry changes"
                        + " the number, so prefer --if-revision.")
        private String failures = "";

        @Override
        public int run(CommandContext call) throws InterruptedException {
            if (!revision.isEmpty() && !failures.isEmpty()) {
                throw new IllegalArgumentException("Give either --if-revision or --if-failures");
            }
            String seen = revision.isEmpty() ? failures : revision;
            return call.printer()
                    .act(
                            AdminDatabase.messages(call),
                            new ActionRequest(MessageSection.SKIP, id, seen, call.operator(), reason));
        }
    }
}
