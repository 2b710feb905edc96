package io.coordkit.config.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Declares the settings of one table in {@code docs/reference/settings.md}. A table changes only while the class that
 * declares it is initialized.
 */
public final class SettingTable {
    private final String prefix;
    private final Map<String, Setting<?>> rows = new LinkedHashMap<>();

    SettingTable(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the settings by their full keys, in which {@code <tag>} and {@code <name>} stand for chosen names. */
    public Map<String, Setting<?>> rows() {
        return Collections.unmodifiableMap(rows);
    }

    /** Returns the first word of each key, after the beginning that all of them have. */
    public Set<String> names() {
        return rows.keySet().stream()
                .map(key -> key.substring(prefix.length()).split("\\.", 2)[0])
                .collect(Collectors.toSet());
    }

    /** Returns the full key of one of this table's settings. */
    public String key(Setting<?> setting) {
        return rows.keySet().stream()
                .filter(key -> setting.equals(rows.get(key)))
                .findFirst()
                .orElseThrow();
    }

    /** Adds settings that an earlier table declares, with {@code keyStart} before their names. */
    void share(String keyStart, List<? extends Setting<?>> settings) {
        settings.forEach(setting -> rows.put(prefix + keyStart + setting.name(), setting));
    }

    Draft<String> text(String key) {
        return text(key, "text");
    }

    /** @param type what the text means, such as {@code URI}, {@code file} or {@code list} */
    Draft<String> text(String key, String type) {
        return new Draft<>(key, type, Settings::text);
    }

    /** The name of a service, a log or a process. */
    Draft<String> identifier(String key) {
        String range = "1 to 64 printable ASCII characters without spaces";
        BiFunction<Settings, String, Optional<String>> reader = (settings, name) -> {
            Optional<String> text = settings.text(name);
            if (text.isPresent() && !text.get().matches("[!-~]{1,64}")) {
                throw new ConfigurationException(
                        settings.fullKey(name) + " must be " + range + ", was '" + LogText.excerpt(text.get()) + "'");
            }
            return text;
        };
        return new Draft<>(key, "text", reader).range(range);
    }

    Draft<Boolean> flag(String key, boolean byDefault) {
        return new Draft<>(key, "boolean", Settings::flag).byDefault(byDefault);
    }

    Draft<Duration> duration(String key, String byDefault, String least, @Nullable String most) {
        return duration(key, least, most).byDefault(byDefault);
    }

    Draft<Duration> duration(String key, String least, @Nullable String most) {
        return new Draft<>(key, "duration", Settings::duration)
                .limits(parsed(least), most == null ? null : parsed(most))
                .range("`" + least + (most == null ? "` or longer" : "` to `" + most + "`"));
    }

    private static Duration parsed(String duration) {
        return DurationParser.withUnit(duration).orElseThrow();
    }

    Draft<Integer> number(String key) {
        return new Draft<>(key, "number", Settings::integer);
    }

    Draft<Integer> number(String key, int least) {
        return number(key).limits(least, null).range(least + " or greater");
    }

    Draft<Integer> number(String key, int least, int most) {
        return new Draft<Integer>(
                        key,
                        "number",
                        (all, name) -> all.number(name, least, most).map(Long::intValue))
                .limits(least, most)
                .range(String.format(Locale.ROOT, "%,d to %,d", least, most));
    }

    /** A number from 0, or a word that stands for {@link Integer#MAX_VALUE}. */
    Draft<Integer> numberOr(String word, String key) {
        return new Draft<Integer>(
                        key,
                        "text",
                        (all, name) ->
                                all.text(name).filter(word::equalsIgnoreCase).isPresent()
                                        ? Optional.of(Integer.MAX_VALUE)
                                        : all.integer(name))
                .limits(0, null)
                .range("0 or greater, or `" + word + "`");
    }

    Draft<Long> largeNumber(String key, long least, long most) {
        return new Draft<Long>(key, "number", (all, name) -> all.number(name, least, most)).limits(least, most);
    }

    /** A declaration, which {@link #help} completes. Texts for the page are in Markdown. */
    final class Draft<T extends Comparable<T>> {
        private final String key;
        private final String type;
        private final BiFunction<Settings, String, Optional<T>> reader;
        private @Nullable String defaultText;
        private @Nullable T least;
        private @Nullable T most;
        private String shownDefault = "none";
        private String range = "";

        private Draft(String key, String type, BiFunction<Settings, String, Optional<T>> reader) {
            this.key = key;
            this.type = type;
            this.reader = reader;
        }

        private Draft<T> limits(T newLeast, @Nullable T newMost) {
            least = newLeast;
            most = newMost;
            return this;
        }

        Draft<T> byDefault(Object value) {
            defaultText = value.toString();
            shownDefault = "`" + value + "`";
            return this;
        }

        /** Says what applies if the setting is not set. The words follow the default, if there is one. */
        Draft<T> unset(String words) {
            shownDefault = defaultText == null ? words : shownDefault + words;
            return this;
        }

        /** Describes the valid values. */
        Draft<T> range(String words) {
            range = words;
            return this;
        }

        Setting<T> help(String meaning) {
            String name = key.substring(key.lastIndexOf('.') + 1);
            Setting.Help help = new Setting.Help(type, shownDefault, range, meaning);
            Setting<T> setting = new Setting<>(name, reader, defaultText, least, most, help);
            rows.put(prefix + key, setting);
            return setting;
        }
    }
}
