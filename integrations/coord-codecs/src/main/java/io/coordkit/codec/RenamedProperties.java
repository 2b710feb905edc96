package io.coordkit.codec;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Looks for the two traces of a renamed property: a 0 or false that nobody has sent, and a value of the same JSON type
 * that the reader has ignored. It compares the given JSON with what the codec writes for the object that it has read
 * from it. Both are trees of maps and lists. Not thread-safe.
 *
 * <p>It misses a property whose default is not 0 or false, and one that the mapper leaves out when it is 0.
 */
final class RenamedProperties {
    private final Set<String> aliases;
    private final List<Defaulted> defaulted = new ArrayList<>();
    private final List<Object> ignored = new ArrayList<>();

    /** @param type {@code Number} or {@code Boolean} */
    private record Defaulted(String name, Class<?> type) {}

    private RenamedProperties(Set<String> aliases) {
        this.aliases = aliases;
    }

    /**
     * Returns the name of the first property that has got its default, while the reader has ignored a value of its type.
     *
     * @param settable the declared properties that are not computed
     * @param aliases the further names under which the reader takes properties
     */
    static Optional<String> find(
            @Nullable Object given, @Nullable Object written, Set<String> settable, Set<String> aliases) {
        RenamedProperties traces = new RenamedProperties(aliases);
        traces.compare(given, written);
        return traces.defaulted.stream()
                .filter(property -> hasData(traces.ignored, property.type()))
                .map(Defaulted::name)
                .filter(settable::contains)
                .findFirst();
    }

    /** Also looks into objects and lists, because a property may have moved there. */
    private static boolean hasData(@Nullable Object value, Class<?> type) {
        if ((value instanceof Map<?, ?> members ? members.values() : value) instanceof Collection<?> inner) {
            return inner.stream().anyMatch(each -> hasData(each, type));
        }
        return type.isInstance(value) && !StrictJson.isEmpty(value);
    }

    private void compare(@Nullable Object given, @Nullable Object written) {
        if (given instanceof Map<?, ?> members && written instanceof Map<?, ?> kept) {
            compareObjects(members, kept);
        } else if (given instanceof List<?> elements && written instanceof List<?> kept) {
            for (int index = 0; index < Math.min(elements.size(), kept.size()); index++) {
                compare(elements.get(index), kept.get(index));
            }
        }
    }

    private void compareObjects(Map<?, ?> given, Map<?, ?> written) {
        List<Object> ofAliases = new ArrayList<>();
        given.forEach((name, value) -> {
            if (aliases.contains(name) && !written.containsKey(name)) {
                ofAliases.add(value);
            }
        });
        List<Object> underOtherNames = new ArrayList<>();
        written.forEach((name, value) -> {
            if (given.containsKey(name)) {
                compare(given.get(name), value);
            } else if (!StrictJson.isEmpty(value)) {
                underOtherNames.add(value);
            } else if ((value instanceof Number || value instanceof Boolean) && !ofAliases.remove(value)) {
                defaulted.add(
                        new Defaulted(String.valueOf(name), value instanceof Number ? Number.class : Boolean.class));
            }
        });
        given.forEach((name, value) -> {
            if (!written.containsKey(name) && !underOtherNames.contains(value)) {
                ignored.add(value);
            }
        });
    }
}
