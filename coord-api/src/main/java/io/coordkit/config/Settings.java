package io.coordkit.config;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.DurationParser;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.internal.logging.LogText;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings whose keys begin with a common prefix. The values are stored as text, and each method for reading
 * converts a value to its type. Messages about a wrong value contain the complete key. If a key is set but never read,
 * it is probably misspelt, and {@link #refuseUnread} reports it as an error. Names of choices may be written in upper
 * or lower case.
 *
 * <p>Thread-safe.
 */
public final class Settings {
    /** The name of a client. An address such as {@code app:password@host} only lacks its scheme. */
    private static final Pattern CLIENT = Pattern.compile("app:([^@:/]+)");

    /** No settings. */
    public static final Settings NONE = new Settings("", Map.of());

    private final String prefix;
    private final Map<String, String> values;
    private final Map<String, String> defaults;
    private final Set<String> read;
    private final Map<String, Object> clients;

    /**
     * Creates settings from a map.
     *
     * @param prefix the common beginning of the full keys, such as {@code coordkit.locks.}, for error messages. It is
     *     empty or ends in a dot
     * @param values the settings; their keys lack the prefix. Numbers, booleans and other values from a YAML reader are
     *     converted to text
     */
    public Settings(String prefix, Map<String, ?> values) {
        this(prefix, SettingText.ofAll(prefix, values), Map.of(), ConcurrentHashMap.newKeySet(), Map.of());
    }

    private Settings(
            String prefix,
            Map<String, String> values,
            Map<String, String> defaults,
            Set<String> read,
            Map<String, Object> clients) {
        this.prefix = prefix;
        this.values = values;
        this.defaults = defaults;
        this.read = read;
        this.clients = clients;
    }

    /**
     * Returns the same settings with client objects of the application, to which values such as {@code app:redis}
     * refer. This replaces earlier client objects.
     *
     * @param objects the client objects by name, such as {@code redis}
     */
    public Settings withClients(Map<String, ?> objects) {
        return new Settings(prefix, values, defaults, read, Map.copyOf(objects));
    }

    /**
     * Returns the application's client object for an address such as {@code app:redis}. Empty for any other kind of
     * address, such as {@code redis://cache:6379}.
     *
     * @throws ConfigurationException if the application has not passed a client of that name
     */
    public Optional<Object> client(String address) {
        Matcher found = CLIENT.matcher(address.strip());
        if (!found.matches()) {
            return Optional.empty();
        }
        Object client = clients.get(found.group(1));
        if (client == null) {
            throw new ConfigurationException("A setting is '" + found.group() + "', but the application has passed "
                    + (clients.isEmpty() ? "no clients" : "only the clients " + new TreeSet<>(clients.keySet()))
                    + ". Pass it to CoordkitConfig.withClients");
        }
        return Optional.of(client);
    }

    /**
     * Returns the settings whose keys begin with {@code name} and a dot. For example, in {@code below("locks")}, the
     * setting {@code locks.uri} has the key {@code uri}. This object no longer reports these settings as unread, so
     * call {@link #refuseUnread} on the returned object too.
     */
    public Settings below(String name) {
        Map<String, String> cut = cut(values, name);
        cut.keySet().forEach(key -> read.add(name + "." + key));
        return new Settings(prefix + name + ".", cut, cut(defaults, name), ConcurrentHashMap.newKeySet(), clients);
    }

    private static Map<String, String> cut(Map<String, String> all, String name) {
        Map<String, String> cut = new TreeMap<>();
        all.forEach((key, value) -> {
            if (key.startsWith(name + ".")) {
                cut.put(key.substring(name.length() + 1), value);
            }
        });
        return cut;
    }

    /**
     * Returns these settings with default values for keys that are not set, in addition to earlier defaults.
     * A key that was read in one of the two
     * objects counts as read in both.
     */
    public Settings withDefaults(Map<String, String> others) {
        Map<String, String> all = new TreeMap<>(defaults);
        all.putAll(others);
        return new Settings(prefix, values, Map.copyOf(all), read, clients);
    }

    /** Returns the whole key of a setting, for example {@code coordkit.locks.uri} for {@code uri}. For messages. */
    public String fullKey(String key) {
        return prefix + key;
    }

    /** Internal: applications should not call this method. */
    public Set<String> keys() {
        return new TreeSet<>(values.keySet());
    }

    /** Internal: applications should not call this method. */
    public Map<String, String> unread() {
        Map<String, String> unread = new TreeMap<>(defaults);
        unread.putAll(values);
        unread.keySet().removeAll(read);
        return unread;
    }

    /** Returns the part of each key before its first dot, for example {@code locks} for the key {@code locks.uri}. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        values.keySet().forEach(key -> names.add(key.contains(".") ? key.substring(0, key.indexOf('.')) : key));
        return names;
    }

    /**
     * Returns the value of a setting as text, without blanks at its ends. Empty if the value is missing or blank and
     * there is no default.
     */
    public Optional<String> text(String key) {
        read.add(key);
        return Optional.ofNullable(values.get(key))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .or(() -> Optional.ofNullable(defaults.get(key)));
    }

    /**
     * Returns the value of a required setting as text.
     *
     * @throws ConfigurationException if it is not set
     */
    public String requireText(String key) {
        return text(key).orElseThrow(() -> new ConfigurationException(prefix + key + " must be set" + misspelt(key)));
    }

    private String misspelt(String key) {
        return values.keySet().stream()
                .filter(given -> !read.contains(given) && SpellingSuggestion.isMisspelling(given, key))
                .findFirst()
                .map(given -> ". Is " + prefix + given + " misspelt?")
                .orElse("");
    }

    /**
     * Returns the value as a duration, if it is set. It is a whole number with a unit, such as {@code 500ms}, {@code
     * 30s}, {@code 5m}, {@code 2h} or {@code 7d}, or has the ISO-8601 format, such as {@code PT30S}.
     *
     * @throws ConfigurationException if the value is malformed
     */
    public Optional<Duration> duration(String key) {
        return parsed(
                key,
                "a duration such as 30s, 5m, 500ms or PT30S",
                value -> DurationParser.withUnit(value).orElseThrow(() -> new IllegalArgumentException("no duration")));
    }

    /**
     * Returns the value as a whole number, if it is set.
     *
     * @throws ConfigurationException if the value is malformed
     */
    public Optional<Integer> integer(String key) {
        return number(key, Integer.MIN_VALUE, Integer.MAX_VALUE).map(Long::intValue);
    }

    /**
     * Returns the value as a whole number from {@code least} to {@code most}, if it is set.
     *
     * @throws ConfigurationException if the value is anything else; the message contains the range
     */
    public Optional<Long> number(String key, long least, long most) {
        return parsed(key, "a whole number between " + least + " and " + most, value -> {
            BigInteger number = new BigInteger(value);
            if (number.compareTo(BigInteger.valueOf(least)) < 0 || number.compareTo(BigInteger.valueOf(most)) > 0) {
                throw new IllegalArgumentException("out of range");
            }
            return number.longValue();
        });
    }

    /**
     * Returns the value as a boolean, if it is set. It may be written in upper or lower case.
     *
     * @throws ConfigurationException if the value is neither {@code true} nor {@code false}
     */
    public Optional<Boolean> flag(String key) {
        return parsed(key, "true or false", value -> switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("neither true nor false");
        });
    }

    /**
     * Returns the enum constant that the setting names, if it is set. The name may be written in upper or lower case,
     * with hyphens or underscores.
     *
     * @throws ConfigurationException if no constant has that name; the message lists all names and suggests the most
     *     similar one
     */
    public <E extends Enum<E>> Optional<E> choice(String key, Class<E> type) {
        return choice(key, Arrays.asList(type.getEnumConstants()), value -> SpellingSuggestion.plain(value.name()));
    }

    /**
     * Returns the element that the setting names, if it is set. The name may be written in upper or lower case, with
     * hyphens or underscores.
     *
     * @param values the possible elements
     * @param name returns the name of an element
     * @throws ConfigurationException if no element has that name; the message lists all names and suggests the most
     *     similar one
     */
    public <T> Optional<T> choice(String key, Collection<T> values, Function<T, String> name) {
        return text(key).map(text -> chosen(key, text, values, name));
    }

    /**
     * Returns the enum constants that the setting names, separated by commas. The list is empty if the setting is
     * missing.
     *
     * @throws ConfigurationException if one of the names is unknown, as in {@link #choice(String, Class)}
     */
    public <E extends Enum<E>> List<E> choices(String key, Class<E> type) {
        return text(key).stream()
                .flatMap(text -> Arrays.stream(text.split(",")))
                .map(text -> chosen(key, text.strip(), Arrays.asList(type.getEnumConstants()), Enum::name))
                .toList();
    }

    private <T> T chosen(String key, String text, Collection<T> choices, Function<T, String> name) {
        return choices.stream()
                .filter(choice -> SpellingSuggestion.plain(name.apply(choice)).equals(SpellingSuggestion.plain(text)))
                .findFirst()
                .orElseThrow(() -> {
                    List<String> names = choices.stream().map(name).toList();
                    return new ConfigurationException(prefix + key + " must be one of " + String.join(", ", names)
                            + ", was '" + LogText.excerpt(text) + "'" + SpellingSuggestion.hint(text, names));
                });
    }

    private <T> Optional<T> parsed(String key, String what, Function<String, T> parse) {
        return text(key).map(value -> {
            try {
                return parse.apply(value);
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException(
                        prefix + key + " must be " + what + ", was '" + LogText.excerpt(value) + "'", e);
            }
        });
    }

    /**
     * Throws an exception if a key was set but never read. Call this method after all settings have been read.
     *
     * @throws ConfigurationException if there is such a key; the message names all of them and suggests similar valid
     *     keys
     */
    public void refuseUnread() {
        refuseOthersThan(read);
    }

    /**
     * Throws an exception if the part of a key before its first dot is unknown. This method can be called before any
     * setting is read.
     *
     * @param names the valid first parts
     * @throws ConfigurationException if there is such a key; the message names all of them and suggests similar valid
     *     names
     */
    public void refuseNamesOtherThan(Set<String> names) {
        Set<String> known = values.keySet().stream()
                .filter(key -> key.contains(".") && names.contains(key.substring(0, key.indexOf('.'))))
                .collect(Collectors.toCollection(TreeSet::new));
        known.addAll(names);
        refuseOthersThan(known);
    }

    private void refuseOthersThan(Set<String> known) {
        Set<String> free = new TreeSet<>(known);
        free.removeAll(values.keySet());
        String unknown = new TreeSet<>(values.keySet())
                .stream()
                        .filter(key -> !known.contains(key))
                        .map(key -> prefix + key + nearest(key, free))
                        .collect(Collectors.joining(", "));
        if (!unknown.isEmpty()) {
            throw new ConfigurationException("Unknown setting " + unknown);
        }
    }

    /**
     * Returns a hint with the most similar known key, or an empty text. If no known key is similar to the whole key,
     * only the part before its first dot is compared.
     */
    private String nearest(String key, Set<String> known) {
        int dot = key.indexOf('.');
        return SpellingSuggestion.to(key, known)
                .or(() -> dot < 0
                        ? Optional.empty()
                        : SpellingSuggestion.to(key.substring(0, dot), known).map(name -> name + key.substring(dot)))
                .map(name -> " (did you mean " + prefix + name + "?)")
                .orElse("");
    }
}
