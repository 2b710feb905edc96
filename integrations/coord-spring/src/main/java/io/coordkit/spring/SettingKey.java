package io.coordkit.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * A key of {@code docs/reference/settings.md}. Some keys contain a name that the application chooses, such as the tag of ids.
 *
 * @param start the whole key, or the part before the chosen name
 * @param end the part after the chosen name, which may be empty. Null if the key has no such name
 * @param type the type of the value, as the page calls it
 */
record SettingKey(String start, @Nullable String end, String type) {
    static final String FILE = "io/coordkit/spring/settings.properties";

    static List<SettingKey> all() {
        try {
            return PropertiesLoaderUtils.loadProperties(new ClassPathResource(FILE, SettingKey.class.getClassLoader()))
                    .entrySet()
                    .stream()
                    .map(entry -> {
                        String[] parts = entry.getKey().toString().split("\\.<\\w+>\\.?", -1);
                        return new SettingKey(
                                parts[0],
                                parts.length == 1 ? null : parts[1],
                                entry.getValue().toString());
                    })
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("The jar of coord-spring lacks " + FILE + ". Keep its resources", e);
        }
    }

    /** Returns the chosen name in an environment variable, or empty if the variable is not for this key. */
    Optional<String> nameIn(String variable) {
        if (end == null) {
            return Optional.empty();
        }
        String pattern = start + ".(.+)" + (end.isEmpty() ? "" : "." + end);
        Matcher found = Pattern.compile(pattern.replace("-", "_?").replaceAll("\\.(?!\\+)", "_"))
                .matcher(variable.toLowerCase(Locale.ROOT));
        return found.matches() ? Optional.of(found.group(1).replace('_', end.isEmpty() ? '.' : '-')) : Optional.empty();
    }

    /** Returns the value of a property with this key, in the form that {@link io.coordkit.Coordkit} reads. */
    Optional<String> read(Binder binder, ConfigurationPropertyName property) {
        Bindable<?> target = switch (type) {
            case "duration" -> Bindable.of(Duration.class);
            case "number" -> Bindable.of(Long.class);
            case "boolean" -> Bindable.of(Boolean.class);
            case "list" -> Bindable.listOf(String.class);
            default -> Bindable.of(String.class);
        };
        Object value = binder.bind(property, target).orElse(null);
        return Optional.ofNullable(value)
                .map(bound -> bound instanceof List<?> list
                        ? String.join(",", list.stream().map(String::valueOf).toList())
                        : bound.toString());
    }
}
