package io.coordkit.samples.config;

import io.coordkit.CoordException;
import io.coordkit.samples.service.Shown;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Finds the options of a program that are not on its command line. The first place with a value wins: the command line,
 * an environment variable, the file of {@code --config}, and etcd. Only an option in etcd can change while the program
 * runs.
 *
 * <p>Secrets are no options, because all users of a machine can read command lines. They come from environment variables
 * or from files of their own. Thread-safe.
 */
public final class Configuration implements IDefaultValueProvider, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Configuration.class);

    private final CommandSpec program;
    private final List<String> arguments;
    private final List<Source> sources = new ArrayList<>();
    private final Map<String, Consumer<Optional<String>>> followers = new ConcurrentHashMap<>();
    private final AtomicBoolean watching = new AtomicBoolean();
    private @Nullable EtcdOptions etcd;

    private Configuration(CommandSpec program, String... arguments) {
        this.program = program;
        this.arguments = List.of(arguments);
    }

    /**
     * Adds {@code --config} and {@code --config-etcd} to a program, and reads the places that they name.
     *
     * @param variables the environment variables
     * @param arguments the command line
     * @throws io.coordkit.samples.service.StartupException if a place cannot be read
     */
    public static Configuration of(CommandSpec program, Map<String, String> variables, String... arguments) {
        Configuration configuration = new Configuration(program, arguments);
        Environment environment = new Environment(program.name(), variables);
        PlaceFlags.addTo(program, environment);
        PlaceFlags flags = PlaceFlags.of(arguments);
        if (!flags.help()) {
            configuration.sources.add(environment);
            configuration.open(environment, flags);
        }
        program.defaultValueProvider(configuration);
        return configuration;
    }

    /** Returns the configuration of a program; empty if {@link #of} was not called for it. */
    public static Optional<Configuration> find(CommandSpec program) {
        return program.defaultValueProvider() instanceof Configuration configuration
                ? Optional.of(configuration)
                : Optional.empty();
    }

    private void open(Environment environment, PlaceFlags flags) {
        Path file = flags.file() != null
                ? flags.file()
                : environment.value(PlaceFlags.FILE).map(Path::of).orElse(null);
        if (file != null) {
            sources.add(new FileDefaults(file, program));
        }
        if (flags.etcd() != null) {
            etcd = EtcdOptions.open("--" + PlaceFlags.ETCD, flags.etcd(), program.name());
        } else {
            source(PlaceFlags.ETCD)
                    .ifPresent(place -> etcd = EtcdOptions.open(
                            place.place(PlaceFlags.ETCD),
                            place.value(PlaceFlags.ETCD).orElseThrow(),
                            program.name()));
        }
        if (etcd != null) {
            sources.add(etcd);
        }
    }

    private Optional<Source> source(String option) {
        return sources.stream().filter(place -> place.value(option).isPresent()).findFirst();
    }

    private static String name(OptionSpec option) {
        return option.longestName().replaceFirst("^-+", "");
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? source(name(option))
                        .flatMap(place -> place.value(name(option)))
                        .orElse(null)
                : null;
    }

    /** Adds to a message where the options come from that it names. */
    public String explain(String message) {
        StringBuilder explained = new StringBuilder(message);
        for (OptionSpec option : program.options()) {
            boolean isNamed = message.matches("(?s).*" + option.longestName() + "(?![\\w-]).*");
            if (isNamed && !isArgument(option)) {
                source(name(option))
                        .ifPresent(place -> explained
                                .append(" (")
                                .append(option.longestName())
                                .append(" comes from ")
                                .append(place.place(name(option)))
                                .append(')'));
            }
        }
        return explained.toString();
    }

    private boolean isArgument(OptionSpec option) {
        return Arrays.stream(option.names())
                .anyMatch(
                        name -> arguments.stream().anyMatch(word -> word.equals(name) || word.startsWith(name + "=")));
    }

    /**
     * Follows an option while the program runs, if its value can come from etcd.
     *
     * @param option its name, such as {@code --limit}
     * @param change receives the changed value, or nothing if the option has its default again. If the value is
     *     malformed, it throws an {@link IllegalArgumentException} and keeps the former value
     */
    public void follow(String option, Consumer<Optional<String>> change) {
        followers.put(option.replaceFirst("^-+", ""), change);
        if (etcd != null && watching.compareAndSet(false, true)) {
            etcd.watch(this::changed);
        }
    }

    private void changed(String name) {
        OptionSpec option = program.findOption("--" + name);
        if (option == null || etcd == null) {
            log.warn("The changed etcd key for {} has no effect, because there is no such option", Shown.quoted(name));
            return;
        }
        String key = etcd.place(name);
        Consumer<Optional<String>> follower = followers.get(name);
        Source winner = sources.stream()
                .filter(place -> place != etcd && place.value(name).isPresent())
                .findFirst()
                .orElse(etcd);
        if (isArgument(option) || winner != etcd) {
            log.info(
                    "The changed {} has no effect, because the {} wins",
                    key,
                    isArgument(option) ? "command line" : winner.place(name));
        } else if (follower == null) {
            log.info("The changed {} takes effect at the next start", key);
        } else {
            apply(key, etcd.value(name), follower);
        }
    }

    private static void apply(String key, Optional<String> value, Consumer<Optional<String>> follower) {
        try {
            follower.accept(value);
        } catch (IllegalArgumentException | CoordException e) {
            log.warn("The changed {} is refused, and the former value stays in use: {}", key, e.getMessage());
        }
    }

    /** Ends the connection to etcd. */
    @Override
    public void close() {
        if (etcd != null) {
            etcd.close();
        }
    }
}
