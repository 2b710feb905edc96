package io.coordkit.config.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One setting of a {@link SettingTable}. If a method that takes {@link Settings} rejects a value, it throws a {@link
 * ConfigurationException} with the full key. Immutable.
 *
 * @param name the last part of the key
 * @param defaultText the default as a user would write it
 */
public record Setting<T extends Comparable<T>>(
        String name,
        BiFunction<Settings, String, Optional<T>> reader,
        @Nullable String defaultText,
        @Nullable T least,
        @Nullable T most,
        Help help) {
    private static final Pattern HYPHEN = Pattern.compile("-(.)");

    /** The columns of the page on settings, in Markdown. */
    public record Help(String type, String byDefault, String range, String meaning) {}

    /** Returns the value if it is set. */
    public Optional<T> find(Settings settings) {
        return reader.apply(settings, name).map(value -> inRange(settings, value));
    }

    /** As {@link #get(Settings)}, with a function that may reject the value by an {@link IllegalArgumentException}. */
    public <R> R convert(Settings settings, Function<T, R> convert) {
        try {
            return convert.apply(get(settings));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(key(settings) + ": " + e.getMessage(), e);
        }
    }

    /** Returns the value, or else the default. Without a default, the setting is required. */
    public T get(Settings settings) {
        if (defaultText == null) {
            settings.requireText(name);
        }
        return find(settings).orElseGet(() -> inRange(settings, byDefault()));
    }

    /** Opens what the value names. A refusal that names no setting of this component gets the key of this one. */
    public <R> R open(Settings settings, Function<T, R> opener) {
        return naming(settings, name, () -> opener.apply(get(settings)));
    }

    /** As {@link #open}, for any key of the settings. */
    public static <R> R naming(Settings settings, String key, Supplier<R> step) {
        try {
            return step.get();
        } catch (ConfigurationException e) {
            if (String.valueOf(e.getMessage()).contains(settings.fullKey(""))) {
                throw e;
            }
            String message = e.getMessage() + " (see " + settings.fullKey(key) + ")";
            Throwable cause = e.getCause();
            throw cause == null ? new ConfigurationException(message) : new ConfigurationException(message, cause);
        }
    }

    /** Returns this setting, or the one with its other name if only that is set. */
    public Setting<T> orAlias(Settings settings, Setting<T> alias) {
        return find(settings).isEmpty() && alias.find(settings).isPresent() ? alias : this;
    }

    /** Returns the constant that the value names, or else the default. */
    public <E extends Enum<E>> E choice(Settings settings, Class<E> type) {
        return settings.choice(name, type)
                .or(() -> defaults().choice(name, type))
                .orElseThrow();
    }

    /** Returns the default, which must exist. */
    public T byDefault() {
        return reader.apply(defaults(), name).orElseThrow();
    }

    /** Returns the argument of a builder if it is in range. Otherwise throws an {@link IllegalArgumentException}. */
    public T check(T argument) {
        return check(HYPHEN.matcher(name).replaceAll(at -> at.group(1).toUpperCase(Locale.ROOT)), argument);
    }

    /** As {@link #check(Comparable)}, for a parameter with another name. */
    public T check(String parameter, T argument) {
        problem(argument).ifPresent(problem -> {
            throw new IllegalArgumentException(parameter + problem);
        });
        return argument;
    }

    /** Returns the full key, for messages. */
    public String key(Settings settings) {
        return settings.fullKey(name);
    }

    /** Returns this setting with a beginning such as {@code worker-} before its name. */
    public Setting<T> after(String keyStart) {
        return new Setting<>(keyStart + name, reader, defaultText, least, most, help);
    }

    /** Returns this setting with a lower limit that follows from another setting. */
    public Setting<T> atLeast(T limit) {
        return new Setting<>(name, reader, defaultText, limit, most, help);
    }

    /** Returns this setting with an upper limit that follows from another setting. */
    public Setting<T> atMost(T limit) {
        return new Setting<>(name, reader, defaultText, least, limit, help);
    }

    private Settings defaults() {
        return new Settings("", defaultText == null ? Map.of() : Map.of(name, defaultText));
    }

    private T inRange(Settings settings, T value) {
        problem(value).ifPresent(problem -> {
            throw new ConfigurationException(key(settings) + problem);
        });
        return value;
    }

    private Optional<String> problem(T value) {
        if ((least == null || value.compareTo(least) >= 0) && (most == null || value.compareTo(most) <= 0)) {
            return Optional.empty();
        }
        String open = least + (value instanceof Duration ? " or longer" : " or greater");
        return Optional.of(
                " must be " + (most == null ? open : "between " + least + " and " + most) + ", was " + value);
    }
}
