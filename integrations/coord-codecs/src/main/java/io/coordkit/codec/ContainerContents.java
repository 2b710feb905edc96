package io.coordkit.codec;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives access to the contents of arrays, collections, maps and optional values, whatever their classes are. */
final class ContainerContents {
    private ContainerContents() {}

    record Pair(@Nullable Object sent, @Nullable Object read) {}

    /** Returns the content of an optional or a reference, an entry as a map, and an array of objects as a list. */
    static @Nullable Object unwrap(@Nullable Object value) {
        return switch (value) {
            case Optional<?> optional -> unwrap(optional.orElse(null));
            case AtomicReference<?> reference -> {
                Object content = reference.get();
                yield reference.equals(content) ? null : content; // Lombok's lazy getters store null in this way
            }
            case Map.Entry<?, ?> entry
            when ClassLayout.isOfJdk(entry.getClass()) -> Collections.singletonMap(entry.getKey(), entry.getValue());
            case Object[] array -> Arrays.asList(array);
            case null, default -> value;
        };
    }

    /** Whether there is no data. A mapper may be told to leave such values out. */
    static boolean isEmpty(@Nullable Object wrapped) {
        Object value = unwrap(wrapped);
        return value == null
                || "".equals(value)
                || (value instanceof Collection<?> collection && collection.isEmpty())
                || (value instanceof Map<?, ?> map && map.isEmpty())
                || (value.getClass().isArray() && Array.getLength(value) == 0);
    }

    /** Pairs the elements of two collections of the same size by their positions. */
    static List<Pair> inOrder(Collection<?> sent, Collection<?> read) {
        List<Pair> pairs = new ArrayList<>();
        Iterator<?> others = read.iterator();
        sent.forEach(element -> pairs.add(new Pair(element, others.next())));
        return pairs;
    }

    /** Pairs equal elements of two collections of the same size, and the others in the order of their texts. */
    static List<Pair> inAnyOrder(Collection<?> sent, Collection<?> read, Function<Object, String> text) {
        Map<Object, List<Object>> free = new HashMap<>();
        read.forEach(element ->
                free.computeIfAbsent(element, same -> new ArrayList<>()).add(element));
        List<Pair> pairs = new ArrayList<>();
        List<Object> unpaired = new ArrayList<>();
        for (Object element : sent) {
            List<Object> equal = free.get(element);
            if (equal == null || equal.isEmpty()) {
                unpaired.add(element);
            } else {
                pairs.add(new Pair(element, equal.remove(equal.size() - 1)));
            }
        }
        pairs.addAll(inOrder(
                sorted(unpaired.stream(), text), sorted(free.values().stream().flatMap(List::stream), text)));
        return pairs;
    }

    private static List<Object> sorted(Stream<Object> elements, Function<Object, String> text) {
        IdentityHashMap<Object, String> texts = new IdentityHashMap<>();
        return elements.sorted(
                        Comparator.comparing(element -> element == null ? "" : texts.computeIfAbsent(element, text)))
                .toList();
    }
}
