package io.coordkit.samples.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Unmatched;

/** The options that name the places of other options. They are read before all others. */
@Command
final class PlaceFlags {
    static final String FILE = "config";
    static final String ETCD = "config-etcd";

    @Option(names = "--" + FILE)
    private @Nullable Path file;

    @Option(names = "--" + ETCD)
    private @Nullable String etcd;

    @Option(names = {"-h", "--help"})
    private boolean help;

    @Unmatched
    private List<String> unusedOthers = new ArrayList<>();

    private PlaceFlags() {}

    /** Reads these options only. If they are malformed, they count as missing, and the program rejects them later. */
    static PlaceFlags of(String... arguments) {
        PlaceFlags flags = new PlaceFlags();
        try {
            new CommandLine(flags).parseArgs(arguments);
            return flags;
        } catch (ParameterException e) {
            return new PlaceFlags();
        }
    }

    @Nullable
    Path file() {
        return file;
    }

    @Nullable
    String etcd() {
        return etcd;
    }

    boolean help() {
        return help;
    }

    /** Adds these options to a program, so that it accepts and describes them. */
    static void addTo(CommandSpec program, Environment environment) {
        program.addOption(OptionSpec.builder("--" + FILE)
                .paramLabel("FILE")
                .type(Path.class)
                .description(
                        "Read options from this properties file in UTF-8, with lines such as 'port = 7001'. Write each"
                                + " backslash twice. An option on the command line"
                                + " wins over the environment variable " + environment.name("NAME")
                                + ", the variable over the file, and the file over etcd.")
                .showDefaultValue(CommandLine.Help.Visibility.NEVER)
                .build());
        program.addOption(OptionSpec.builder("--" + ETCD)
                .paramLabel("URI")
                .type(String.class)
                .description("Read options from the keys coordkit/" + environment.program()
                        + "/NAME of etcd at etcd://HOST:PORT. Changes of limits take effect at once.")
                .showDefaultValue(CommandLine.Help.Visibility.NEVER)
                .build());
    }
}
