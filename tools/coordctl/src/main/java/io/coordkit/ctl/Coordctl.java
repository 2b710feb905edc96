package io.coordkit.ctl;

import io.coordkit.config.internal.DurationParser;
import io.coordkit.ctl.job.LostVariables;
import io.coordkit.internal.classpath.ModuleVersions;
import io.coordkit.internal.logging.LogText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command for operators. It reads and changes the stores directly, so it also works while the application is down. */
@Command(
        name = "coordctl",
        description = "Inspects and repairs the locks, IDs, transactions, sagas and messages of an application"
                + " that uses Coordkit. It connects directly to the stores, so it works while the"
                + " application is down.",
        subcommands = {
            LockCommand.class,
            TxnCommand.class,
            BranchCommand.Reservations.class,
            BranchCommand.Outside.class,
            InDoubtCommand.class,
            SagaCommand.class,
            MessageCommand.class,
            IdCommand.class,
            ConsoleCommand.class,
            SettingsCommand.class,
            DoctorCommand.class,
            SchemaCommand.class,
            CompletionCommand.class,
        },
        footer = {
            "",
            "Settings come from the application's own file, from --uri, or from variables",
            "such as COORDKIT_LOCKS_URI and COORDKIT_TCC_PASSWORD. See coordctl settings.",
            "",
            "If a transaction needs attention:",
            "  export COORDCTL_CONFIG=application.yml",
            "  coordctl txn show GID     which participant has failed, and why",
            "  coordctl txn retry GID    after you have repaired that participant",
            "  coordctl txn force --help if the participant is permanently lost",
            "",
            "For a saga or a message, begin with saga show ID or message show ID.",
            "",
            "Exit codes: 0 done, 1 failed, 2 invalid arguments or settings, 3 not found,",
            "4 busy or changed, 5 the store is unreachable."
        })
public final class Coordctl {
    @Mixin
    private final CommonOptions options = new CommonOptions();

    @Option(names = "--version", order = 108, description = "Print the version, and the number of the release.")
    private boolean version;

    private Coordctl() {}

    public static void main(String[] arguments) {
        Map<String, String> variables = LostVariables.restore(new HashMap<>(System.getenv()));
        // System.out would hide that a write has failed.
        System.exit(run(List.of(arguments), variables, new FileOutputStream(FileDescriptor.out), System.err));
    }

    /** Runs one command, and returns its exit code. */
    static int run(List<String> arguments, Map<String, String> variables, OutputStream out, OutputStream err) {
        Coordctl root = new Coordctl();
        Terminal terminal = new Terminal(out, err);
        int code = ExitCode.DONE;
        try {
            code = root.execute(arguments, variables, terminal);
            terminal.flush();
            return code;
        } catch (Terminal.ClosedPipe e) {
            return code;
        } catch (ParameterException e) {
            terminal.message(withoutSecrets(String.valueOf(e.getMessage()), arguments));
            if (e instanceof UnmatchedArgumentException unmatched
                    && !unmatched.getSuggestions().isEmpty()) {
                terminal.message("Did you mean " + String.join(" or ", unmatched.getSuggestions()) + "?");
            }
            terminal.message("See '" + e.getCommandLine().getCommandSpec().qualifiedName() + " --help'");
            return ExitCode.CALLED_WRONGLY;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            terminal.message("Interrupted");
            return ExitCode.FAILED;
        } catch (RuntimeException | LinkageError e) {
            terminal.failure(e, root.options.verbose);
            return ExitCode.of(e);
        }
    }

    /** Hides what a caller has meant as the value of a secret, as in {@code --password VALUE}. */
    private static String withoutSecrets(String message, List<String> arguments) {
        String shown = message;
        for (int i = 1; i < arguments.size(); i++) {
            if (arguments.get(i - 1).matches("(?i).*(password|secret)")) {
                shown = shown.replace("'" + arguments.get(i) + "'", "'***'");
            }
        }
        return shown;
    }

    static CommandLine commandLine() {
        return new Coordctl().parser();
    }

    private CommandLine parser() {
        CommandLine parser = new CommandLine(this)
                .registerConverter(Duration.class, Coordctl::duration)
                .registerConverter(Path.class, Coordctl::path)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true);
        keepOrder(parser);
        return parser;
    }

    /** A path would lose a slash of an address, and its password would no longer be recognized. */
    private static Path path(String text) {
        if (text.contains("://")) {
            throw new CommandLine.TypeConversionException("expected a file, but got an address");
        }
        return Path.of(text);
    }

    private static Duration duration(String text) {
        return DurationParser.withUnit(text)
                .filter(duration -> !duration.isNegative())
                .orElseThrow(() -> new CommandLine.TypeConversionException(
                        "'" + LogText.excerpt(text) + "' is no duration such as 500ms, 30s, 5m, 2h or 7d"));
    }

    /** Puts a command's own options before the common ones. */
    private static void keepOrder(CommandLine command) {
        command.getCommandSpec().usageMessage().sortOptions(false).abbreviateSynopsis(true);
        command.getSubcommands().values().forEach(Coordctl::keepOrder);
    }

    private int execute(List<String> arguments, Map<String, String> variables, Terminal terminal)
            throws InterruptedException {
        if (arguments.stream().anyMatch(argument -> argument.indexOf('\uFFFD') >= 0)) {
            // Otherwise a lock would silently get another name, for example under cron.
            throw new IllegalArgumentException("An argument has characters that the locale cannot represent."
                    + " Set a locale with UTF-8, such as LC_ALL=C.UTF-8");
        }
        ParseResult parsed = parser().parseArgs(arguments.toArray(String[]::new));
        List<CommandLine> commands = parsed.asCommandLineList();
        CommandLine last = commands.get(commands.size() - 1);
        if (version) {
            String number = Coordctl.class.getPackage().getImplementationVersion();
            terminal.line("coordctl " + Objects.requireNonNullElse(number, "(unknown version)")
                    + ModuleVersions.release()
                            .map(release -> " (release " + release + ")")
                            .orElse(""));
            return ExitCode.DONE;
        }
        if (commands.stream().anyMatch(CommandLine::isUsageHelpRequested)) {
            usage(last).lines().forEach(terminal::line);
            return ExitCode.DONE;
        }
        if (!(last.getCommand() instanceof Subcommand command)) {
            terminal.help(usage(last));
            return ExitCode.CALLED_WRONGLY;
        }
        StderrLog.show(options.verbose);
        MySqlUrls.register();
        try (CommandContext call = new CommandContext(options, variables, terminal)) {
            return command.run(call);
        }
    }

    private static String usage(CommandLine command) {
        StringWriter text = new StringWriter();
        command.usage(new PrintWriter(text), CommandLine.Help.Ansi.OFF);
        return text.toString();
    }
}
