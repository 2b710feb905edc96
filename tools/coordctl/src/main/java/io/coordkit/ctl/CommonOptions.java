package io.coordkit.ctl;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options of all commands. They may stand before or after the command's name. */
final class CommonOptions {
    enum Format {
        TABLE,
        JSON
    }

    final List<Path> files = new ArrayList<>();
    final List<String> assignments = new ArrayList<>();
    final List<String> ignored = new ArrayList<>();

    @Option(
            names = "--profile",
            paramLabel = "NAMES",
            order = 101,
            scope = ScopeType.INHERIT,
            description = "Spring's active profiles, separated by commas.")
    @Nullable
    String profiles;

    @Option(
            names = "--uri",
            paramLabel = "URI",
            order = 102,
            scope = ScopeType.INHERIT,
            description = "The address of the store. Default: COORDCTL_URI, or the settings.")
    @Nullable
    String uri;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            order = 104,
            scope = ScopeType.INHERIT,
            description = "The output format. Default: table.")
    Format format = Format.TABLE;

    @Option(
            names = "--operator",
            paramLabel = "NAME",
            order = 105,
            scope = ScopeType.INHERIT,
            description = "Your name, which is recorded with each action. Default: COORDCTL_OPERATOR, or your login.")
    @Nullable
    String operator;

    @Option(
            names = {"-v", "--verbose"},
            order = 106,
            scope = ScopeType.INHERIT,
            description = "Also print stack traces and the drivers' log messages.")
    boolean verbose;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = 107,
            scope = ScopeType.INHERIT,
            description = "Print this help.")
    boolean help;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            order = 100,
            scope = ScopeType.INHERIT,
            description = "The application's properties or YAML file. Later files win. Default: COORDCTL_CONFIG.")
    void addFile(Path file) {
        files.add(file);
    }

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            order = 103,
            scope = ScopeType.INHERIT,
            description =
                    "One setting, such as coordkit.tcc.home=orders. It overrides files and environment variables.")
    void addAssignment(String assignment) {
        assignments.add(assignment);
    }

    @Option(
            names = "--ignore",
            paramLabel = "NAME",
            order = 103,
            scope = ScopeType.INHERIT,
            description = "Ignore a file, import or key that coordctl has rejected, if it affects no store. Also:"
                    + " COORDCTL_IGNORE.")
    void addIgnored(String name) {
        ignored.add(name);
    }
}
