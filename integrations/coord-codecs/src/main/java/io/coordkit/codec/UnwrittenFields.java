package io.coordkit.codec;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Finds fields that the mapper leaves out, in a value that has no copy to compare it with. */
final class UnwrittenFields {
    private UnwrittenFields() {}

    /** Returns such a field that has data. */
    static Optional<DataField> withData(JsonCodec<?> codec, Object value) {
        return find(codec, value, (field, owner) -> !field.isUnset(owner));
    }

    /** Returns an unset field of a class whose objects are all written as {@code {}}. Its true value is unknown. */
    static Optional<DataField> ofEmptyObject(JsonCodec<?> codec, Object value) {
        return find(
                codec,
                value,
                (field, owner) -> codec.layout(owner.getClass()).names().isEmpty() && field.isUnset(owner));
    }

    private static Optional<DataField> find(JsonCodec<?> codec, Object root, BiPredicate<DataField, Object> counts) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> open = new ArrayList<>();
        open.add(root);
        while (!open.isEmpty()) {
            Object value = ContainerContents.unwrap(open.remove(open.size() - 1));
            if (value == null || !seen.add(value)) {
                continue;
            }
            if (value instanceof Collection<?> collection) {
                open.addAll(collection);
            } else if (value instanceof Map<?, ?> map) {
                open.addAll(map.values());
            }
            ClassLayout layout = codec.layout(value.getClass());
            for (DataField field : layout.unwritten()) {
                if (counts.test(field, value)) {
                    return Optional.of(field);
                }
            }
            layout.fields().stream().filter(DataField::isProperty).forEach(field -> open.add(field.get(value)));
        }
        return Optional.empty();
    }
}
