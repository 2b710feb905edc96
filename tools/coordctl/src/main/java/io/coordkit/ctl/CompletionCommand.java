package io.coordkit.ctl;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** Prints the script with which shells complete commands and options. */
@Command(
        name = "completion",
        description = "Print the completion script for bash and zsh.",
        footer = {"", "Add this to ~/.bashrc or ~/.zshrc:", "  source <(coordctl completion)"})
final class CompletionCommand implements Subcommand {
    /** picocli offers the constants of an enum in upper case, and the help names them in lower case. */
    private static final Pattern VALUES = Pattern.compile("_option_args=\\(.*\\)");

    /** This option of zsh, with its comment. It would end the completion for all aliases of the user. */
    private static final Pattern COMPLETE_ALIASES = Pattern.compile(" *#.*\\R *setopt COMPLETE_ALIASES\\R");

    @Override
    public int run(CommandContext call) {
        String script = VALUES.matcher(AutoComplete.bash("coordctl", Coordctl.commandLine()))
                .replaceAll(values -> Matcher.quoteReplacement(values.group().toLowerCase(Locale.ROOT)));
        call.printer().text(COMPLETE_ALIASES.matcher(script).replaceFirst(""));
        return ExitCode.DONE;
    }
}
