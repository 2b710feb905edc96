package io.coordkit.spring.internal.locked;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.spel.support.StandardTypeConverter;
import org.springframework.util.ObjectUtils;

/**
 * Keeps SpEL from turning several elements into one text, as it does for {@code +}. Two calls with a common element
 * would otherwise get different locks. Thread-safe.
 */
final class JoinedElements extends StandardTypeConverter {
    static final String REJECTION = "joins several elements to one name, so none of them would be locked. Give the"
            + " collection its own braces, as in sku:#{#skus}. For an array, add each = true; for an Optional, append"
            + " .get(); for another Iterable, pass a List. For one lock on a composite key, append .toString(), or"
            + " pass an array to T(java.util.Arrays).toString";

    /** Returns whether the text of this value would be that of its elements. */
    static boolean hasElements(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return hasElements(optional.orElse(null));
        }
        if (value instanceof Path || value instanceof byte[] || value instanceof char[]) { // each is one key
            return false;
        }
        return value instanceof Collection
                || value instanceof Map
                || ObjectUtils.isArray(value)
                // A single value may be iterable too, as a text in a JSON tree is.
                || (value instanceof Iterable<?> iterable && iterable.iterator().hasNext());
    }

    /** Without a conversion, {@code +} would call {@code toString}, and this class would not see the value. */
    @Override
    public boolean canConvert(@Nullable TypeDescriptor source, TypeDescriptor target) {
        return super.canConvert(source, target)
                || (source != null
                        && target.getType() == String.class
                        && Stream.of(Iterable.class, Map.class, Optional.class, Object[].class)
                                .anyMatch(type -> type.isAssignableFrom(source.getType())));
    }

    @Override
    public @Nullable Object convertValue(
            @Nullable Object value, @Nullable TypeDescriptor source, TypeDescriptor target) {
        if (value != null && target.getType() == String.class) {
            if (hasElements(value)) {
                throw new EvaluationException("it " + REJECTION);
            }
            if (!super.canConvert(source, target) && canConvert(source, target)) {
                return value.toString();
            }
        }
        return super.convertValue(value, source, target);
    }
}
