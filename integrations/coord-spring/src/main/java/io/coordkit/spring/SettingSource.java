package io.coordkit.spring;

import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.SpringSetting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Reads the application's properties with Spring Boot's relaxed binding, and converts them to the keys and texts that
 * {@link io.coordkit.Coordkit} reads. Unknown keys stay as they are, so Coordkit finds misspelt ones and reports them.
 * Settings of the starter itself are left out.
 */
final class SettingSource {
    private static final String NAME = "coordkit." + CommonSetting.NAME.name();

    /** Other programs may set variables there that begin in the same way, so unknown ones are ignored. */
    private static final Set<String> SHARED = Set.of(
            StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
            StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);

    private final List<SettingKey> keys = SettingKey.all();
    private final List<String> properties = new ArrayList<>();
    private final List<String> variables = new ArrayList<>();
    private final List<String> mustBeKnown = new ArrayList<>();

    private SettingSource(ConfigurableEnvironment environment) {
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                for (String name : listed.getPropertyNames()) {
                    if (uniform(name).startsWith("coordkit")) {
                        boolean isVariable = source instanceof SystemEnvironmentPropertySource && !name.contains(".");
                        (isVariable ? variables : properties).add(name);
                    }
                    if (name.startsWith("coordkit.") && !SHARED.contains(source.getName())) {
                        mustBeKnown.add(name);
                    }
                }
            }
        }
    }

    static Map<String, String> read(Environment environment) {
        return new SettingSource((ConfigurableEnvironment) environment).values(environment);
    }

    /** As {@link #read}, and warns if a variable is ignored. Conditions read many times, so they do not warn. */
    static Map<String, String> readAndWarn(Environment environment) {
        Map<String, String> settings = read(environment);
        if (environment.containsProperty(NAME) && !settings.containsKey(NAME)) {
            LoggerFactory.getLogger(SettingSource.class)
                    .warn("COORDKIT_NAME alone does not name the service. To use it, set coordkit.name in a file too");
        }
        return settings;
    }

    /** Returns the tags of the IDs that have properties. */
    static Set<String> tags(Environment environment) {
        SettingSource source = new SettingSource((ConfigurableEnvironment) environment);
        return new TreeSet<>(source.names("coordkit.ids", false).keySet());
    }

    private Map<String, String> values(Environment environment) {
        Binder binder = Binder.get(environment);
        Map<String, String> settings = new TreeMap<>();
        Map<String, Map<String, ConfigurationPropertyName>> names = new TreeMap<>();
        for (SettingKey key : keys) {
            String end = key.end();
            Map<String, ConfigurationPropertyName> found = new TreeMap<>();
            if (end == null) {
                found.put(key.start(), ConfigurationPropertyName.of(key.start()));
            } else {
                names.computeIfAbsent(key.start(), start -> names(start, end.isEmpty()))
                        .forEach((name, root) -> found.put(
                                key.start() + "." + name + (end.isEmpty() ? "" : "." + end), root.append(end)));
            }
            found.forEach((text, property) -> {
                mustBeKnown.removeIf(
                        given -> parsed(given.replaceFirst("\\[\\d+]$", "")).equals(property));
                if (!SpringSetting.TABLE.rows().containsKey(text)) {
                    key.read(binder, property).ifPresent(value -> settings.put(text, value));
                }
            });
        }
        // Applications may already use this variable for something else, and a new name would rename their log.
        if (variables.stream().map(SettingSource::uniform).anyMatch(uniform(NAME)::equals)
                && properties.stream().map(SettingSource::parsed).noneMatch(parsed(NAME)::equals)) {
            settings.remove(NAME);
        }
        mustBeKnown.forEach(unknown -> settings.put(unknown, environment.getProperty(unknown, "")));
        return settings;
    }

    /**
     * Returns the names that the application has chosen below a key, and the properties that end with them. A variable
     * cannot spell all names, so it belongs to a name of another source if the two look alike.
     *
     * @param isLast whether the name ends the key, so that it may contain dots
     */
    private Map<String, ConfigurationPropertyName> names(String start, boolean isLast) {
        ConfigurationPropertyName parent = ConfigurationPropertyName.of(start);
        int first = parent.getNumberOfElements();
        Map<String, ConfigurationPropertyName> names = new LinkedHashMap<>();
        properties.stream()
                .map(SettingSource::parsed)
                .filter(parent::isAncestorOf)
                .map(property -> isLast ? property : property.chop(first + 1))
                .forEach(root -> names.putIfAbsent(
                        IntStream.range(first, root.getNumberOfElements())
                                .mapToObj(index -> root.getElement(index, ConfigurationPropertyName.Form.ORIGINAL))
                                .collect(Collectors.joining(".")),
                        root));
        for (String variable : variables) {
            List<String> possible = keys.stream()
                    .filter(key -> key.start().equals(start))
                    .flatMap(key -> key.nameIn(variable).stream())
                    .sorted(Comparator.comparingInt(String::length))
                    .toList();
            List<String> known =
                    names.keySet().stream().map(SettingSource::uniform).toList();
            if (!possible.isEmpty()
                    && possible.stream().map(SettingSource::uniform).noneMatch(known::contains)) {
                names.put(possible.get(0), parsed(start + "." + possible.get(0)));
            }
        }
        return names;
    }

    private static ConfigurationPropertyName parsed(String name) {
        return ConfigurationPropertyName.adapt(name, '.');
    }

    /** Spring treats names as equal if they differ only in case and separators. */
    private static String uniform(String name) {
        return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
    }
}
