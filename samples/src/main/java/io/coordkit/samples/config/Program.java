package io.coordkit.samples.config;

import io.coordkit.CoordException;
import io.coordkit.samples.service.StartupException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Runs a command line and returns its exit code. If the program cannot start, it prints the reason in one line on
 * standard error, and the exit code is {@link #REFUSED}. Only defects are logged with a stack trace.
 */
public final class Program {
    /** The exit code for a wrong option, or if something that is needed is missing. */
    public static final int REFUSED = 2;

    /** The exit code for a defect of the program. */
    public static final int DEFECT = 70;

    private static final Logger log = LoggerFactory.getLogger(Program.class);

    private Program() {}

    /** Parses the arguments, runs the command, and returns the exit code. */
    public static int run(Callable<Integer> command, String... args) {
        CommandLine cli = new CommandLine(command);
        cli.getCommandSpec()
                .addOption(CommandLine.Model.OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .scopeType(CommandLine.ScopeType.INHERIT)
                        .description("Show this help and exit.")
                        .build());
        try (Configuration configuration = Configuration.of(cli.getCommandSpec(), System.getenv(), args)) {
            return run(cli, configuration, args);
        } catch (StartupException e) {
            return refuse(cli, String.valueOf(e.getMessage()));
        }
    }

    private static int run(CommandLine cli, Configuration configuration, String... args) {
        cli.setParameterExceptionHandler(
                (e, _) -> refuse(e.getCommandLine(), configuration.explain(e.getMessage() + "; see --help")));
        cli.setExecutionExceptionHandler((e, at, _) -> {
            if (e instanceof CoordException) {
                return refuse(at, configuration.explain(String.valueOf(e.getMessage())));
            }
            log.error("{} failed because of a defect in this program", at.getCommandName(), e);
            refuse(at, "internal error; see the log: " + e);
            return DEFECT;
        });
        return cli.execute(args);
    }

    private static int refuse(CommandLine cli, String message) {
        PrintWriter err = cli.getErr();
        err.println(cli.getCommandName() + ": " + message.strip().replaceAll("\\s*\\R\\s*", " "));
        err.flush();
        return REFUSED;
    }
}
