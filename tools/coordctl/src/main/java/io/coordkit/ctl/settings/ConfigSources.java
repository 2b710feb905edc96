package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.Utf8File;
import io.coordkit.internal.logging.Addresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Looks keys up, and replaces placeholders such as {@code ${NAME:default}}.
 *
 * @param all the first source that has a key wins. If the application may lack that source, a key with another value
 *     than in the certain sources is rejected
 * @param profiles the active ones
 */
record ConfigSources(List<ConfigSource> all, List<String> profiles) {
    private static final int MAX_LOOKUPS = 400;
    private static final PropertyPlaceholderHelper SPRING = new PropertyPlaceholderHelper("${", "}", ":", '\\', false);
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([\\w.-]+)");

    /** Returns the value without placeholders; empty if it is missing or blank. */
    Optional<String> get(String key) {
        return raw(key).map(
                        text -> Utf8File.requireDecoded(key, resolve(key, text).strip(), origin(key)))
                .filter(text -> !text.isEmpty());
    }

    /** Returns the elements of a list. */
    List<String> list(String key) {
        return get(key).stream().flatMap(ConfigSources::elements).toList();
    }

    static Stream<String> elements(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).filter(element -> !element.isEmpty());
    }

    Optional<String> raw(String key) {
        return find(key, source -> source.get(key)).flatMap(source -> source.get(key));
    }

    private Optional<ConfigSource> find(String key, Function<ConfigSource, Optional<String>> value) {
        List<ConfigSource> having =
                all.stream().filter(source -> value.apply(source).isPresent()).toList();
        Optional<ConfigSource> certain =
                having.stream().filter(source -> source.doubt() == null).findFirst();
        having.stream()
                .takeWhile(source -> source.doubt() != null)
                .filter(source -> !value.apply(source).equals(certain.flatMap(value)))
                .forEach(source -> source.requireCertain(key));
        return certain;
    }

    List<String> files() {
        return all.stream()
                .dropWhile(source -> !source.isEnvironment())
                .filter(source -> !source.isShared() && source.doubt() == null)
                .map(ConfigSource::name)
                .distinct()
                .toList();
    }

    /** Returns the source of a key and those of its placeholders, for people. Empty if the key is not set. */
    String origin(String key) {
        return all.stream()
                .flatMap(source -> source.get(key).stream().map(text -> source.name() + placeholders(text)))
                .findFirst()
                .orElse("");
    }

    private String placeholders(String text) {
        return PLACEHOLDER
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .flatMap(name -> all.stream()
                        .filter(source -> source.placeholder(name).isPresent())
                        .limit(1)
                        .map(source -> ", " + name + " from " + source.name()))
                .collect(Collectors.joining());
    }

    /** @param key the key with this text, for messages */
    String resolve(String key, String text) {
        List<String> names = new ArrayList<>();
        try {
            return SPRING.replacePlaceholders(text, name -> {
                if (name.contains(":")) { // Spring first tries the name together with its default
                    return null;
                }
                names.add(name);
                if (names.size() > MAX_LOOKUPS) {
                    throw new ConfigurationException(key + " has more than " + MAX_LOOKUPS + " placeholders");
                }
                return placeholder(name).orElse(null);
            });
        } catch (PlaceholderResolutionException e) { // not passed on, because it quotes the value
            String last = names.isEmpty() ? "" : names.get(names.size() - 1);
            throw new ConfigurationException(
                    placeholder(last).isPresent()
                            ? "The placeholders in " + key + " refer to each other in a circle"
                            : notSet(key, text, last));
        }
    }

    private static String notSet(String key, String text, String name) {
        String placeholder = "${" + name + "}";
        String whole = "(?s)(.*[:/=@,])?" + Pattern.quote(placeholder) + "([:/@,?&;)].*)?";
        boolean isNoSecret = SettingRow.isSecret(key)
                ? text.strip().equals(placeholder)
                : Addresses.masked(text).contains(placeholder) || text.matches(whole);
        return isNoSecret || !text.contains(placeholder)
                ? key + " needs " + placeholder + ", which is not set. Set the variable " + RelaxedKeys.variable(name)
                        + " as in the application's environment"
                : key + " has a placeholder that is not set. Its name is not shown, because it may be part of a"
                        + " password. Set its variable, or write \\${ for the characters ${";
    }

    private Optional<String> placeholder(String name) {
        return find(name, source -> source.placeholder(name)).flatMap(source -> source.placeholder(name));
    }
}
