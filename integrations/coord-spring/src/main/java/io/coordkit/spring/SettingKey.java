package io.coordkit.spring;

import io.coordkit.config.internal.DeclaredSettings;
import io.coordkit.config.internal.Setting;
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

/**
 * The key of a declared setting. Some keys contain a name that the application chooses, such as the tag of IDs.
 *
 * @param start the whole key, or the part before the chosen name
 * @param end the part after the chosen name, which may be empty. Null if the key has no such name
 * @param type the type of the value, as the page calls it
 */
record SettingKey(String start, @Nullable String end, String type) {
    static List<SettingKey> all() {
        return DeclaredSettings.all().entrySet().stream()
                .map(entry -> {
                    String[] parts = entry.getKey().split("\\.<\\w+>\\.?", -1);
                    Setting.Help help = entry.getValue().help();
                    return new SettingKey(parts[0], parts.length == 1 ? null : parts[1], help.type());
                })
                .toList();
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
