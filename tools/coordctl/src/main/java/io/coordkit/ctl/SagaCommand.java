package io.coordkit.ctl;

import io.coordkit.console.internal.saga.SagaSection;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.saga.SagaSignal;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.SettleChoice;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Groups the commands for sagas. */
@Command(
        name = "saga",
        description = "Show, retry, cancel and abandon sagas, resolve their calls, and send their signals.",
        subcommands = {
            SagaCommand.Ls.class,
            SagaCommand.Show.class,
            SagaCommand.Versions.class,
            SagaCommand.Retry.class,
            SagaCommand.Stop.class,
            SagaCommand.Settle.class,
            SagaCommand.Signal.class,
            SagaCommand.Cancel.class,
            SagaCommand.Abandon.class
        })
final class SagaCommand {
    private static final String ID = "The saga ID. Put -- before an ID that begins with -.";

    private SagaCommand() {}

    @Command(name = "ls", description = "List the sagas, oldest first.")
    static final class Ls implements Subcommand {
        @Option(
                names = "--state",
                paramLabel = "S",
                completionCandidates = CompletionCandidates.SagaStates.class,
                description =
                        "attention (needs an operator), unfinished, running, compensating, completed, compensated or abandoned.")
        private String state = "";

        @Option(names = "--name", paramLabel = "NAME", description = "Only sagas of the definition with this name.")
        private String name = "";

        @Option(names = "--older-than", paramLabel = "D", description = "Only sagas older than this, such as 5m.")
        private Duration olderThan = Duration.ZERO;

        @Option(
                names = "--participant",
                paramLabel = "P",
                description = "Only sagas with this participant. With --state attention, only those that wait for it.")
        private String participant = "";

        @Mixin
        private final RowLimit limit = new RowLimit();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            Map<String, String> filters = Map.of(
                    "state",
                    state.toLowerCase(Locale.ROOT),
                    "name",
                    name,
                    "older-than",
                    olderThan.toString(),
                    "participant",
                    participant);
            return call.printer().list(AdminDatabase.sagas(call), filters, limit);
        }
    }

    @Command(name = "show", description = "Show one saga with its steps, what is wrong, and what to do.")
    static final class Show implements Subcommand {
        @Parameters(paramLabel = "ID", description = ID)
        private String id = "";

        @Mixin
        private final DataOptions data = new DataOptions();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            return call.printer().show(AdminDatabase.sagas(call), id, data);
        }
    }

    @Command(name = "versions", description = "Count the open sagas of each name and version.")
    static final class Versions implements Subcommand {
        @Override
        public int run(CommandContext call) throws InterruptedException {
            return call.printer().list(AdminDatabase.sagas(call).versions(), Map.of(), new RowLimit());
        }
    }

    @Command(
            name = "retry",
            description = {
                "Retry the current action or compensation of these sagas.",
                "Remove the cause first. A running process begins within a few seconds. If none is running, the next one that starts does so.",
                "If a signal has timed out, the saga waits for it again. A retry does not cut short a"
                        + " sleep or a wait for a signal."
            })
    static final class Retry implements Subcommand {
        @Parameters(paramLabel = "ID", description = "The saga IDs. Put -- before an ID that begins with -.")
        private final List<String> ids = new ArrayList<>();

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "Retry all sagas of this name that need attention.")
        private String name = "";

        @Option(
                names = "--participant",
                paramLabel = "P",
                description = "Retry all sagas that need attention and wait for this participant.")
        private String participant = "";

        @Option(
                names = "--checked",
                description = "Retry even if the call could take effect twice. Requires a single ID and --reason."
                        + " Prefer the command that saga show prints.")
        private boolean checked;

        @Option(names = "--reason", paramLabel = "TEXT", description = "The reason. It is stored with your name.")
        private String reason = BulkAction.NO_REASON;

        @Override
        public int run(CommandContext call) throws InterruptedException {
            if (ids.isEmpty() == (name.isEmpty() && participant.isEmpty())) {
                throw new IllegalArgumentException("Give either ids, or --name or --participant");
            }
            if (checked && (ids.size() != 1 || reason.equals(BulkAction.NO_REASON))) {
                throw new IllegalArgumentException("--checked needs exactly one id, and --reason");
            }
            BulkAction retries = new BulkAction(
                    call, AdminDatabase.sagas(call), checked ? SagaSection.RETRY_CHECKED : SagaSection.RETRY, reason);
            return ids.isEmpty() ? retries.ofAll(Map.of("name", name, "participant", participant)) : retries.of(ids);
        }
    }

    /** The arguments of a change that cannot be taken back, as a mixin. */
    static final class Change {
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
                description = "Act only if the saga still has this revision, which saga show prints.")
        private String revision = "";

        int run(CommandContext call, String action) throws InterruptedException {
            return run(call, action, Optional.empty());
        }

        int run(CommandContext call, String action, Optional<Payload> result) throws InterruptedException {
            return call.printer()
                    .act(
                            AdminDatabase.sagas(call),
                            new ActionRequest(action, id, revision, call.operator(), reason, result));
        }
    }

    @Command(
            name = "stop",
            description = {
                "Stop retrying a saga's current call, so that you can check it and resolve it manually.",
                "A call in flight to another service may still take effect. saga retry resumes the saga."
            })
    static final class Stop implements Subcommand {
        @Mixin
        private final Change change = new Change();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            return change.run(call, Advice.STOP);
        }
    }

    @Command(
            name = "settle",
            description = {
                "Resolve a saga's stopped call manually: choose what Coordkit does next.",
                "First run saga show, which names the call and prints this command. Then check whether"
                        + " the call took effect."
            })
    static final class Settle implements Subcommand {
        @Mixin
        private final Change change = new Change();

        @Mixin
        private final SettleOptions settlement = new SettleOptions();

        @Spec
        void explain(CommandSpec command) {
            SettleOptions.explain(command, SettleChoice.ofSagas());
        }

        @Override
        public int run(CommandContext call) throws InterruptedException {
            String action = settlement.action();
            Optional<Payload> result = settlement.result();
            if (change.revision.isEmpty()) {
                throw new IllegalArgumentException(
                        "Give --if-revision, with the revision that saga show printed before you checked the call");
            }
            return change.run(call, action, result);
        }
    }

    @Command(
            name = "signal",
            description = {
                "Send the signal that a saga waits for, or replace an unreadable value. First run saga show, which names the signal and prints this command.",
                "The value must contain the same identity, such as the payment ID, that the application"
                        + " would send. If the signal defines no identity, the whole value must be equal."
                        + " Otherwise the real signal fails in the application if it arrives later, and you must"
                        + " compare the two manually."
            })
    static final class Signal implements Subcommand {
        @Mixin
        private final Change change = new Change();

        @Option(
                names = "--value",
                paramLabel = "TEXT",
                description = "The signal's value, in its codec's format (UTF-8).")
        private @Nullable String text;

        @Option(
                names = "--value-file",
                paramLabel = "FILE",
                description = "Read the value from this file, byte for byte, including a trailing newline.")
        private @Nullable Path file;

        @Override
        public int run(CommandContext call) throws InterruptedException {
            Optional<Payload> value =
                    new EnteredValue("value", "the signal's value", SagaSignal.MAX_BYTES).read(text, file);
            if (value.isEmpty()) {
                throw new IllegalArgumentException("Give either --value or --value-file");
            }
            if (change.revision.isEmpty()) { // the saga may have moved on to another signal
                throw new IllegalArgumentException(
                        "Give --if-revision, with the revision that saga show printed for this signal");
            }
            return change.run(call, SagaSection.SIGNAL, value);
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Abort a saga, so that its steps and its accepted signals are compensated.",
                "The command is rejected once a step that cannot be undone has begun."
            })
    static final class Cancel implements Subcommand {
        @Mixin
        private final Change change = new Change();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            return change.run(call, SagaSection.CANCEL);
        }
    }

    @Command(
            name = "abandon",
            description = {
                "End a saga permanently, without compensation.",
                "Completed steps stay in effect, and a call in flight may still take effect. Accepted"
                        + " signals are not compensated. Repair the data manually."
            })
    static final class Abandon implements Subcommand {
        @Mixin
        private final Change change = new Change();

        @Override
        public int run(CommandContext call) throws InterruptedException {
            return change.run(call, SagaSection.ABANDON);
        }
    }
}
