package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.DurationParser;
import io.coordkit.config.internal.IdKeys;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceDescription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The settings of an application, in the form that {@link io.coordkit.Coordkit} reads. A component is the name after
 * {@code coordkit.}, such as {@code locks}, {@code tcc}, {@code two-phase} or {@code ids.order}. Each component is
 * resolved only when a command asks for it, so a missing variable in one component does not disturb the others.
 */
public final class ApplicationSettings {
    /** What coordctl never uses. These values often come from variables that only the application has. */
    private static final Pattern UNUSED = Pattern.compile(
            "coordkit\\..+\\.(name|worker|datacenter)|coordkit\\.[^.]+\\.(participants|destinations|endpoints)\\..*");

    private static final Pattern BEAN = Pattern.compile("app:[^@:/]+");

    /** Addresses as other tools take them. Commands for transactions would silently use the settings instead. */
    private static final Pattern FOREIGN_ADDRESS =
            Pattern.compile("(?i)(postgres|mysql|mariadb).*|(?!(jdbc|file|memory|app):|[\\w+.-]+://).+");

    private static final Pattern OF_PARTS =
            Pattern.compile("coordkit\\.(locks|ids\\.[^.]+|tcc|two-phase|sagas|outbox)\\..*");

    private final ConfigSources sources;
    private final Set<String> ignored;
    private final Set<String> keys = new TreeSet<>();

    /** The keys that the application rejects if it does not know them. */
    private final Set<String> mustBeKnown = new TreeSet<>();

    private final @Nullable String uri;

    /** The keys to which {@link #uri} applies. */
    private final Set<String> keysOfUri = new TreeSet<>();

    private ApplicationSettings(ConfigSources sources, Set<String> ignored, @Nullable String uri) {
        this.sources = sources;
        this.ignored = ignored;
        this.uri = uri;
        List<String> variables = new ArrayList<>();
        for (ConfigSource source : sources.all()) {
            for (String written : source.keys("coordkit")) {
                String key = RelaxedKeys.ofProperty(written, keys);
                if (source.isEnvironment() && !written.contains(".")) {
                    variables.add(written);
                } else if (!source.isShared() && key.startsWith("coordkit.")) {
                    keys.add(key);
                    mustBeKnown.add(key);
                } else if (RelaxedKeys.isKnown(key)) {
                    keys.add(key);
                }
            }
        }
        variables.forEach(variable -> RelaxedKeys.ofVariable(variable, keys).ifPresent(keys::add));
        if (uri != null && !uri.startsWith("file:")) {
            keysOfUri.add("coordkit.locks.uri");
        }
        if (uri != null && (uri.startsWith("file:") || uri.startsWith("jdbc:"))) {
            String part = has("two-phase") && !has("tcc") ? "coordkit.two-phase" : "coordkit.tcc";
            keysOfUri.add(part + ".log");
            keys.remove(part + ".jdbc-url");
        }
        if (uri != null && uri.startsWith("jdbc:")) {
            Stream.of("sagas", "outbox")
                    .filter(this::has)
                    .forEach(part -> keysOfUri.add("coordkit." + part + ".database"));
        }
        keys.addAll(keysOfUri);
    }

    /** Reads the files. The parameters are the options of the command line, and the environment. */
    public static ApplicationSettings read(
            List<Path> files,
            @Nullable String profiles,
            @Nullable String uri,
            List<String> assignments,
            List<String> ignoredByOption,
            Map<String, String> variables) {
        Map<String, String> assigned = new HashMap<>();
        for (String assignment : assignments) {
            String[] pair = assignment.split("=", 2);
            if (pair.length < 2) {
                throw new ConfigurationException("--set needs KEY=VALUE, such as coordkit.tcc.home=orders");
            }
            assigned.put(pair[0].strip(), pair[1]);
        }
        if (profiles != null) {
            assigned.put("spring.profiles.active", profiles);
        }
        List<Path> named = files.isEmpty()
                ? ConfigSources.elements(variables.getOrDefault("COORDCTL_CONFIG", ""))
                        .map(Path::of)
                        .toList()
                : files;
        Set<String> ignored = new TreeSet<>(ignoredByOption);
        ConfigSources.elements(variables.getOrDefault("COORDCTL_IGNORE", "")).forEach(ignored::add);
        String address = (uri == null ? variables.getOrDefault("COORDCTL_URI", "") : uri).strip();
        boolean isAddressAlone = named.isEmpty() && !address.isEmpty();
        ConfigSources sources =
                ConfigFiles.load(named, OverridingSources.of(assigned, variables, ignored), ignored, !isAddressAlone);
        if (FOREIGN_ADDRESS.matcher(address).matches()) {
            throw new ConfigurationException("--uri or COORDCTL_URI must be written as in the settings, such as"
                    + " jdbc:postgresql://host/database, jdbc:mysql://host/database, redis://host or file:/directory");
        }
        return new ApplicationSettings(sources, ignored, address.isEmpty() ? null : address);
    }

    /**
     * Returns the address that {@code --uri} gives. If its scheme fits, it is already in the settings as
     * {@code locks.uri}, and as the {@code log} of {@code tcc}. If only {@code two-phase} has settings, it is the
     * {@code log} of that component instead. It is the {@code database} of sagas and the outbox if these have settings.
     */
    public Optional<String> uri() {
        return Optional.ofNullable(uri);
    }

    /** Whether the component has any setting. */
    public boolean has(String part) {
        return !names(part).isEmpty();
    }

    /** Returns the names directly below a component, such as the tags below {@code ids}. */
    public Set<String> names(String part) {
        String start = "coordkit." + part + ".";
        Set<String> below =
                keys(part).stream().map(key -> key.substring(start.length())).collect(Collectors.toSet());
        return part.equals("ids")
                ? IdKeys.tags(below)
                : below.stream().map(key -> key.split("\\.", -1)[0]).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the settings of a component, with the defaults from {@code coordkit.schema} and
     * {@code coordkit.key-prefix}. Addresses such as {@code app:database} are replaced by real ones. Do not call
     * {@code refuseUnread}, because coordctl needs only some of the keys.
     *
     * @throws ConfigurationException if a value of this component cannot be resolved
     */
    public Settings part(String part) {
        Map<String, String> values = values(part);
        // The name of the log depends on these keys, even if only the application knows their values.
        keys(part + ".participants").forEach(key -> values.putIfAbsent(key, ""));
        return new PartSettings(ServiceDescription.of(values)).of(part);
    }

    /**
     * As {@link #part}, for a command that cannot work without the component.
     *
     * @throws ConfigurationException if the component has no settings; the message says how to give them
     */
    public Settings require(String part) {
        if (!has(part)) {
            throw new ConfigurationException("There are no settings that begin with coordkit." + part
                    + ". Name the application's file with --config, or the store with --uri");
        }
        return part(part);
    }

    /** As {@link #part}, with Spring's own database as the setting {@code jdbc-url}, and with its account. */
    public Settings onOwnDatabase(String part) {
        Map<String, String> database = new TreeMap<>();
        String start = "coordkit." + part + ".";
        SpringClients.replace(sources, ignored, database, start + "jdbc-url", "app:database");
        return part(part)
                .withDefaults(database.entrySet().stream()
                        .collect(Collectors.toMap(
                                each -> each.getKey().substring(start.length()), Map.Entry::getValue)));
    }

    /** Returns any value of the application, such as one of Spring's. An address such as {@code app:redis} stays. */
    public Optional<String> property(String key) {
        return keysOfUri.contains(key) ? uri() : sources.get(key);
    }

    /** Returns the full keys of a component. */
    public List<String> keys(String part) {
        return keys.stream()
                .filter(key -> key.startsWith("coordkit." + part + "."))
                .toList();
    }

    /**
     * Returns the settings for all components, and the keys of no component that the starter does not know, without
     * values.
     */
    public Map<String, String> outsideParts() {
        Map<String, String> others = new TreeMap<>();
        mustBeKnown.stream()
                .filter(OF_PARTS.asMatchPredicate()
                        .or(RelaxedKeys.OF_STARTER.asMatchPredicate())
                        .negate())
                .forEach(key -> others.put(key, ""));
        others.putAll(values(""));
        return others;
    }

    /** Returns Spring's active profiles. */
    public List<String> profiles() {
        return sources.profiles();
    }

    /** Returns the files and config trees that apply. The first one wins. */
    public List<String> files() {
        return sources.files();
    }

    /** Returns Coordkit's settings, and those of Spring's clients that stand for an address such as {@code app:redis}. */
    public List<SettingRow> rows() {
        List<SettingRow> rows = new ArrayList<>();
        keys.forEach(key -> row(key).ifPresent(rows::add));
        rows.stream()
                .flatMap(row -> SpringClients.followed(row.value()))
                .distinct()
                .toList()
                .forEach(key -> row(key).ifPresent(rows::add));
        return rows;
    }

    private Optional<SettingRow> row(String key) {
        String origin = keysOfUri.contains(key) ? "--uri" : sources.origin(key);
        try {
            return property(key).map(value -> SettingRow.masked(key, value, origin));
        } catch (ConfigurationException e) {
            return Optional.of(new SettingRow(key, "(unknown)", origin));
        }
    }

    /** As {@link #part}, by full keys and without defaults. */
    public Map<String, String> values(String part) {
        String start = "coordkit." + part + ".";
        Map<String, String> values = new TreeMap<>();
        for (String key : keys) {
            if (key.startsWith(start) || CommonSetting.TABLE.rows().containsKey(key)) {
                value(key).ifPresent(value -> values.put(key, value));
            }
        }
        new TreeMap<>(values).forEach((key, value) -> {
            if (RelaxedKeys.ADDRESSES.contains(RelaxedKeys.lastWord(key))
                    && BEAN.matcher(value).matches()
                    && !UNUSED.matcher(key).matches()) {
                SpringClients.replace(sources, ignored, values, key, value);
            }
        });
        return values;
    }

    private Optional<String> value(String key) {
        String word = RelaxedKeys.lastWord(key);
        if (keysOfUri.contains(key)) {
            return uri();
        }
        if (UNUSED.matcher(key).matches()) {
            try {
                return sources.get(key);
            } catch (ConfigurationException e) {
                return Optional.empty();
            }
        }
        if (word.equals("client") || word.equals("worker-client")) {
            return Optional.empty(); // coordctl has one library for Redis, and both store the same data
        }
        RelaxedKeys.meantBy(key)
                .ifPresent(meant -> LoggerFactory.getLogger(ApplicationSettings.class)
                        .warn("The setting {} is unknown, and is ignored. Did you mean {}?", key, meant));
        return sources.get(key)
                .map(text -> RelaxedKeys.FLAGS.contains(word) ? flag(text) : text)
                .map(text -> RelaxedKeys.DURATIONS.contains(word)
                        ? DurationParser.ofSetting(text).map(Duration::toString).orElse(text)
                        : text);
    }

    /** Converts Spring's other words for booleans. */
    static String flag(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> "true";
            case "false", "no", "off", "0" -> "false";
            default -> text;
        };
    }
}
