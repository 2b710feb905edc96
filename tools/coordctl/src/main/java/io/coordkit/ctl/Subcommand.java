package io.coordkit.ctl;

/**
 * A command that does something, such as {@code lock ls}. A command that only groups others, such as {@code lock}, needs
 * nothing but its annotation. Options of the type {@code Duration} accept {@code 30s} and {@code PT30S}.
 */
interface Subcommand {
    /**
     * Runs the command. If it throws an exception, coordctl prints the message, and {@link ExitCode} chooses the code.
     *
     * @return a code of {@link ExitCode}
     */
    int run(CommandContext call) throws InterruptedException;
}
