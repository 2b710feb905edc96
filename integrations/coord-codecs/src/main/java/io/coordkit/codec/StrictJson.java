package io.coordkit.codec;

import io.coordkit.txn.internal.StrictReader;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds typing errors in JSON. It compares the given JSON with what the codec writes for the object that it has read
 * from it. So it follows each mapper and annotation, also those that switch off Jackson's own checks.
 *
 * <p>Both sides are trees of maps, lists, texts, numbers and booleans. Messages name only declared properties, because
 * other names are data.
 *
 * @param declared the names of the properties of all classes that the mapper has read
 * @param computed those of them that only a getter gives. They need not be typed
 * @param comparesValues false if the codec writes other values each time, for example to encrypt them
 */
record StrictJson(Set<String> declared, Set<String> computed, boolean comparesValues) {
    static void check(JsonCodec<?> codec, byte[] bytes) throws IOException {
        String json = StrictReader.text(bytes);
        Object given;
        try {
            given = codec.tree(json);
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    "The JSON is malformed, has a property twice, or has text after its end: " + codec.reason(e));
        }
        Object value = codec.readForComparison(bytes); // the difference names a misspelt property better
        String written = SortedJson.of(codec.print(value, true));
        boolean isStable = written.equals(SortedJson.of(codec.print(value, true)));
        Optional<String> fault = new StrictJson(codec.declaredNames(), computedNames(codec), isStable)
                .difference(given, codec.tree(written), "");
        if (fault.isPresent()) {
            throw new IOException(fault.get());
        }
    }

    static Set<String> computedNames(JsonCodec<?> codec) {
        Set<String> computed = new HashSet<>();
        // A class without such properties is created in a way of its own, for example from a map.
        if (!codec.settable.isEmpty()) {
            computed.addAll(codec.declaredNames());
        }
        computed.removeAll(codec.settable);
        codec.beans.keySet().stream()
                .flatMap(type -> codec.layout(type).fields().stream())
                .forEach(field -> computed.remove(field.field().getName()));
        return computed;
    }

    private Optional<String> difference(@Nullable Object given, @Nullable Object written, String path) {
        if (given instanceof Map<?, ?> members && written instanceof Map<?, ?> kept) {
            return ofObjects(members, kept, path);
        }
        if (given instanceof List<?> elements && written instanceof List<?> kept) {
            return ofLists(elements, kept, path);
        }
        if (written != null && !kind(given).equals(kind(written))) {
            return Optional.of(subject(path) + " must be " + kind(written));
        }
        boolean isKept = given == null || (written != null && (!comparesValues || isSame(given, written)));
        return isKept ? Optional.empty() : changed(path);
    }

    private Optional<String> ofObjects(Map<?, ?> given, Map<?, ?> written, String path) {
        for (Map.Entry<?, ?> member : given.entrySet()) {
            Object name = member.getKey();
            boolean isWritten = written.containsKey(name);
            if (!isWritten && !declared.contains(name)) {
                return Optional.of(subject(path) + " has an unknown property");
            }
            if (!isWritten && !isEmpty(member.getValue())) { // a mapper may leave out empty values
                return Optional.of(subject(inside(path, name)) + " would be lost");
            }
        }
        return written.keySet().stream()
                .filter(name -> !computed.contains(name))
                .flatMap(name -> given.containsKey(name)
                        ? difference(given.get(name), written.get(name), inside(path, name)).stream()
                        : Stream.of(missing(path, name)))
                .findFirst();
    }

    private String missing(String path, Object name) {
        return declared.contains(name)
                ? subject(inside(path, name)) + " is missing"
                : subject(path) + " lacks a property";
    }

    /** The elements of a set are written in another order. */
    private Optional<String> ofLists(List<?> given, List<?> written, String path) {
        if (given.size() != written.size()) {
            return changed(path);
        }
        for (int index = 0; index < given.size(); index++) {
            Object element = given.get(index);
            Optional<String> fault = difference(element, written.get(index), path);
            if (fault.isPresent()
                    && written.stream()
                            .allMatch(other -> difference(element, other, path).isPresent())) {
                return fault;
            }
        }
        return Optional.empty();
    }

    private static boolean isSame(Object given, Object written) {
        if (given instanceof Number) {
            return new BigDecimal(given.toString()).compareTo(new BigDecimal(written.toString())) == 0;
        }
        // A UUID may have capital letters, and a time has several notations.
        return given.toString().equalsIgnoreCase(written.toString()) || isSameTime(given, written);
    }

    private static boolean isSameTime(Object given, Object written) {
        try {
            return OffsetDateTime.parse(given.toString()).isEqual(OffsetDateTime.parse(written.toString()));
        } catch (DateTimeParseException e) {
            return false;
        }
    }

    static boolean isEmpty(@Nullable Object value) {
        return value == null
                || List.of("", false, List.of(), Map.of()).contains(value)
                || (value instanceof Number && isSame(value, 0));
    }

    private static String kind(@Nullable Object value) {
        if (value instanceof Map || value instanceof List) {
            return value instanceof Map ? "an object" : "a list";
        }
        if (value instanceof Number || value instanceof Boolean) {
            return value instanceof Number ? "a number" : "true or false";
        }
        return value == null ? "null" : "text";
    }

    private static Optional<String> changed(String path) {
        return Optional.of(subject(path) + " would be read as another value");
    }

    private String inside(String path, Object name) {
        return (path.isEmpty() ? "" : path + ".") + (declared.contains(name) ? name : "*");
    }

    private static String subject(String path) {
        return path.isEmpty() ? "The JSON" : "Property '" + path + "'";
    }
}
