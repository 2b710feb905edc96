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
        description = "Show, retry, cancel and abandon sagas, settle their calls, and send their signals.",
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
    private static final String ID = "The saga's id. Put -- before one that begins with -.";

    private SagaCommand() {}

    @Command(name = "ls", description = "List the sagas, the earliest start first.")
    static final class Ls implements Subcommand {
        @Option(
                names = "--state",
                paramLabel = "S",
                completionCandidates = CompletionCandidates.SagaStates.class,
                description =
                        "attention (needs an operator), unfinished, running, compensating, completed, compensated or abandoned.")
        private String state = "";

        @Option(names = "--name", paramLabel = "NAME", description = "Only those of the definition with this name.")
        private String name = "";

        @Option(names = "--older-than", paramLabel = "D", description = "Only those started so long ago, such as 5m.")
        private Duration olderThan = Duration.ZERO;

        @Option(
                names = "--participant",
                paramLabel = "P",
                description = "Only those with this participant. With --state attention, those that wait for it.")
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
                "Let a process repeat the current action or compensation of these sagas.",
                "Remove the cause first. A running process begins within a few seconds. If none is running, the next one that starts does so.",
                "A saga whose signal is overdue waits for it again. A retry ends no wait."
            })
    static final class Retry implements Subcommand {
        @Parameters(paramLabel = "ID", description = "The sagas' ids. Put -- before one that begins with -.")
        private final List<String> ids = new ArrayList<>();

        @Option(names = "--name", paramLabel = "NAME", description = "Retry all of this name that need attention.")
        private String name = "";

        @Option(
                names = "--participant",
                paramLabel = "P",
                description = "Retry all that need attention and wait for this participant.")
        private String participant = "";

        @Option(
                names = "--checked",
                description =
                        "Run the call again, even if that could do its work twice. Needs one id and --reason. Prefer the command that saga show prints.")
        private boolean checked;

        @Option(names = "--reason", paramLabel = "TEXT", description = "Why. The saga keeps it with your name.")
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
                description = "Why, in at most 300 characters. The saga keeps it with your name.")
        private String reason = "";

        @Option(
                names = "--if-revision",
                paramLabel = "R",
                description = "Refuse unless the saga still has this revision, which saga show prints.")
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
                "End the repeats of a saga's current call, so that you can check and settle it.",
                "A call to another service that has begun may still take effect. saga retry lets the saga continue."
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
                "Choose what Coordkit does next with the stopped call of a saga.",
                "First run saga show, which names the call and prints this command. Then check the call."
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
                "The value must have the identity that the application would send, such as the payment's id. If the signal has no identity, the whole value must be equal. Otherwise a later signal fails in the application, and a person must then compare the two."
            })
    static final class Signal implements Subcommand {
        @Mixin
        private final Change change = new Change();

        @Option(
                names = "--value",
                paramLabel = "TEXT",
                description = "The signal's value, as its codec writes it in UTF-8.")
        private @Nullable String text;

        @Option(
                names = "--value-file",
                paramLabel = "FILE",
                description = "As --value, but with all bytes of this file, also a last line end.")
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
                "This is refused once a step that cannot be undone has begun."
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
                "End a saga for good, without compensating anything.",
                "Steps that are done stay done, and a call that has begun may still take effect. Accepted signals are not compensated. Repair the data yourself."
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
