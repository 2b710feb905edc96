package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One document of a file, the environment, or the command line. Keys are equal if they have the same letters and digits.
 *
 * @param name the origin of the values, for people
 * @param isShared whether other programs set values here too, so that the application ignores unknown keys
 * @param doubt null if the application certainly has this source
 */
record ConfigSource(
        String name,
        Map<String, String> written,
        Map<String, String> relaxed,
        boolean isShared,
        boolean isEnvironment,
        @Nullable Doubt doubt) {

    /**
     * Marks a source that the application may or may not have.
     *
     * @param subject the argument of {@code --ignore} for it
     * @param remedy what to do if the application has it
     */
    record Doubt(String subject, String remedy) {}

    static ConfigSource of(String name, Map<String, String> written) {
        return new ConfigSource(name, written, relaxed(written), false, false, null);
    }

    static ConfigSource shared(String name, Map<String, String> written, boolean isEnvironment) {
        return new ConfigSource(name, written, relaxed(written), true, isEnvironment, null);
    }

    private static Map<String, String> relaxed(Map<String, String> written) {
        Map<String, String> relaxed = new HashMap<>();
        new TreeSet<>(written.keySet()).forEach(key -> relaxed.put(RelaxedKeys.uniform(key), written.get(key)));
        return relaxed;
    }

    ConfigSource possible(Doubt reason) {
        return new ConfigSource(name, written, relaxed, isShared, isEnvironment, reason);
    }

    /** Refuses to continue if the value of this key is a guess. */
    void requireCertain(String key) {
        if (doubt != null) {
            throw new ConfigurationException(name + " sets " + key + ", but coordctl cannot tell whether the"
                    + " application uses that value. If it does, " + doubt.remedy() + ". If not, add --ignore '"
                    + doubt.subject() + "'");
        }
    }

    /** Returns the value of a key. The elements of a list are joined by commas. */
    Optional<String> get(String key) {
        String uniform = RelaxedKeys.uniform(key);
        String single = written.containsKey(key) ? written.get(key) : relaxed.get(uniform);
        if (single != null) {
            return Optional.of(single);
        }
        List<String> elements = new ArrayList<>();
        while (relaxed.containsKey(uniform + elements.size())) {
            elements.add(relaxed.get(uniform + elements.size()));
        }
        return elements.isEmpty() ? Optional.empty() : Optional.of(String.join(",", elements));
    }

    /** As {@link #get}. But Spring takes a placeholder such as {@code DB_HOST} literally, except for variables. */
    Optional<String> placeholder(String key) {
        return isEnvironment || key.matches("[a-z0-9.\\[\\]-]+") ? get(key) : Optional.ofNullable(written.get(key));
    }

    /** Returns the keys with this beginning as they are written, without the indexes of lists. */
    List<String> keys(String start) {
        return written.keySet().stream()
                .filter(key -> RelaxedKeys.uniform(key).startsWith(RelaxedKeys.uniform(start)))
                .map(key -> key.replaceFirst("\\[\\d+]$", ""))
                .sorted()
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
