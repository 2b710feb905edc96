package io.coordkit.ctl.settings;

import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.DeclaredSettings;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.config.internal.SpringSetting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts Spring's relaxed spellings and the names of variables to the keys of {@code docs/reference/settings.md}. */
final class RelaxedKeys {
    private static final Pattern ELEMENT = Pattern.compile("\\[([^]]*)]|([^.\\[]+)");
    private static final Pattern SEPARATOR = Pattern.compile("[^\\p{L}\\p{N}]");

    static final Set<String> DURATIONS = words("duration");
    static final Set<String> FLAGS = words("boolean");
    static final Set<String> ADDRESSES = words("URI");

    /** All known words, by their uniform spelling. */
    private static final Map<String, String> KNOWN = Stream.concat(words(".*").stream(), Stream.of("two-phase"))
            .collect(Collectors.toUnmodifiableMap(RelaxedKeys::uniform, word -> word));

    /** After these words comes a name that the application has chosen. */
    private static final Set<String> BEFORE_NAMES = Set.of("ids", "databases", "participants", "destinations");

    /** The settings that {@code Coordkit.open} does not read. */
    static final Pattern OF_STARTER = pattern(
            Stream.of(SpringSetting.TABLE, ParticipantSetting.TABLE).flatMap(table -> table.rows().keySet().stream()));

    private static final Pattern DECLARED = pattern(DeclaredSettings.all().keySet().stream());

    private RelaxedKeys() {}

    /** Whether the key looks like one of Coordkit's. Only the start knows whether its component reads it. */
    static boolean isKnown(String key) {
        return KNOWN.containsValue(lastWord(key)) || DECLARED.matcher(key).matches();
    }

    /**
     * Returns the last words of the components' settings with such a type, without those for calls between services.
     */
    private static Set<String> words(String type) {
        return DeclaredSettings.all().entrySet().stream()
                .filter(row -> row.getValue().help().type().matches(type))
                .map(Map.Entry::getKey)
                .filter(key -> !SpringSetting.TABLE.rows().containsKey(key))
                .filter(key -> !key.matches(".*(>|\\.(endpoints|logs)\\..*)"))
                .map(RelaxedKeys::lastWord)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Pattern pattern(Stream<String> keys) {
        return Pattern.compile(keys.map(key -> key.replace(".", "\\.").replaceFirst("<\\w+>$", ".+"))
                .collect(Collectors.joining("|"))
                .replaceAll("<\\w+>", "[^.]+"));
    }

    static String uniform(String key) {
        return SEPARATOR.matcher(key).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /** Returns the environment variable that sets a key. */
    static String variable(String key) {
        return SEPARATOR.matcher(key).replaceAll("_").toUpperCase(Locale.ROOT);
    }

    static String lastWord(String key) {
        return key.substring(key.lastIndexOf('.') + 1);
    }

    /** Returns the known word that the end of a key resembles, if that end is not known itself. */
    static Optional<String> meantBy(String key) {
        String word = lastWord(key);
        return KNOWN.containsValue(word)
                ? Optional.empty()
                : KNOWN.values().stream()
                        .sorted()
                        .filter(known -> SpellingSuggestion.isMisspelling(word, known))
                        .findFirst();
    }

    /**
     * Returns the key for a property.
     *
     * @param earlier the keys found so far. A chosen name is spelt as in these keys
     */
    static String ofProperty(String property, Collection<String> earlier) {
        List<String> words = new ArrayList<>();
        ELEMENT.matcher(property).results().forEach(element -> {
            String word = element.group(element.group(1) == null ? 2 : 1);
            boolean isName = !words.isEmpty() && BEFORE_NAMES.contains(words.get(words.size() - 1));
            words.add(
                    isName
                            ? spelt(String.join(".", words), word, earlier).orElse(word)
                            : KNOWN.getOrDefault(uniform(word), hyphenated(word)));
        });
        return String.join(".", words);
    }

    /** Returns the key for a variable; empty if it is none of Coordkit's, because other programs set variables too. */
    static Optional<String> ofVariable(String variable, Collection<String> earlier) {
        String name = variable.toLowerCase(Locale.ROOT).replaceFirst("^coordkit_two_?phase_", "coordkit_two-phase_");
        List<String> words = List.of(name.split("_", -1));
        if (words.size() < 2 || !words.get(0).equals("coordkit")) {
            return Optional.empty();
        }
        int fixed = name.startsWith("coordkit_two-phase_databases_") ? 3 : 2;
        String start = String.join(".", words.subList(0, fixed));
        if (!BEFORE_NAMES.contains(lastWord(start))) {
            return end(words, 1)
                    .filter(end -> !end.equals(CommonSetting.NAME.name())) // as in the starter, it only overrides
                    .map(end -> "coordkit." + end)
                    .or(() -> end(words, 2).map(end -> start + "." + end));
        }
        Optional<String> shortest = Optional.empty();
        for (int i = words.size() - 1; i > fixed; i--) {
            String chosen = String.join("-", words.subList(fixed, i));
            Optional<String> known = spelt(start, chosen, earlier);
            Optional<String> key = end(words, i).map(end -> start + "." + known.orElse(chosen) + "." + end);
            if (key.isPresent() && known.isPresent()) {
                return key;
            }
            shortest = key.isPresent() ? key : shortest;
        }
        return shortest;
    }

    private static Optional<String> end(List<String> words, int from) {
        if (from + 1 < words.size() && words.get(from).equals("floor")) {
            return end(words, from + 1).map(end -> "floor." + end);
        }
        return Optional.ofNullable(KNOWN.get(uniform(String.join("", words.subList(from, words.size())))));
    }

    private static Optional<String> spelt(String start, String name, Collection<String> keys) {
        return keys.stream()
                .filter(key -> key.startsWith(start + "."))
                .map(key -> key.substring(start.length() + 1).split("\\.", -1)[0])
                .filter(other -> uniform(other).equals(uniform(name)))
                .findFirst();
    }

    private static String hyphenated(String word) {
        return word.replaceAll("(?<=[a-z])(?=[A-Z])|_", "-").toLowerCase(Locale.ROOT);
    }
}
