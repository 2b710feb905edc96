package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Looks keys up, and replaces placeholders such as {@code ${NAME:default}}.
 *
 * @param all the first source that has a key wins. If the application may lack that source, a key with another value
 *     than in the certain sources is rejected
 * @param profiles the active ones
 */
record ConfigSources(List<ConfigSource> all, List<String> profiles) {
    private static final int MAX_REPLACEMENTS = 200;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([\\w.-]+)");

    /** Returns the value without placeholders; empty if it is missing or blank. */
    Optional<String> get(String key) {
        return raw(key).map(text -> resolve(key, text).strip()).filter(text -> !text.isEmpty());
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
                .filter(source -> !source.isShared()
                        && source.doubt() == null
                        && !source.name().isEmpty())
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
        return resolve(key, text, new AtomicInteger());
    }

    /** @param replaced counts the replacements */
    private String resolve(String key, String text, AtomicInteger replaced) {
        StringBuilder result = new StringBuilder();
        int done = 0;
        for (int start = text.indexOf("${"); start >= 0; start = text.indexOf("${", done)) {
            int end = outside(text, start + 2, '}');
            if (end < 0) {
                break;
            }
            if (start > done && text.charAt(start - 1) == '\\') {
                result.append(text, done, start - 1).append(text, start, end + 1);
            } else {
                result.append(text, done, start).append(value(key, text.substring(start + 2, end), replaced));
            }
            done = end + 1;
        }
        return result.append(text, done, text.length()).toString();
    }

    private String value(String key, String placeholder, AtomicInteger replaced) {
        if (replaced.incrementAndGet() > MAX_REPLACEMENTS) {
            throw new ConfigurationException("The placeholders in " + key + " refer to each other in a circle");
        }
        int colon = outside(placeholder, 0, ':');
        String name = resolve(key, colon < 0 ? placeholder : placeholder.substring(0, colon), replaced);
        String value = find(name, source -> source.placeholder(name))
                .flatMap(source -> source.placeholder(name))
                .or(() -> colon < 0 ? Optional.empty() : Optional.of(placeholder.substring(colon + 1)))
                .orElseThrow(() -> new ConfigurationException(key + " needs ${" + name + "}, which is not set. Set"
                        + " the variable " + RelaxedKeys.variable(name) + " as in the application's environment"));
        return resolve(key, value, replaced);
    }

    /** Returns the position of a character outside all braces, or -1. */
    private static int outside(String text, int from, char wanted) {
        int depth = 0;
        for (int i = from; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == wanted && depth == 0) {
                return i;
            }
            depth += next == '{' ? 1 : next == '}' ? -1 : 0;
        }
        return -1;
    }
}
