package io.coordkit.codec;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A field that holds data of its object.
 *
 * @param isProperty whether the mapper writes a property of the field's name
 * @param accessor the getter of that property, or else a method that is named like the field
 */
record DataField(Field field, boolean isProperty, @Nullable Method accessor) {

    /** Returns the value as the application sees it. A getter may fill in a default or a cache. */
    @Nullable
    Object get(Object owner) {
        if (accessor != null) {
            try {
                return accessor.invoke(owner);
            } catch (ReflectiveOperationException | IllegalArgumentException e) {
                return stored(owner); // the method may need a field that is ignored, or belong to a subclass
            }
        }
        return stored(owner);
    }

    /** Returns null also if the class of the owner lacks this field. */
    @Nullable
    Object stored(Object owner) {
        try {
            return field.getDeclaringClass().isInstance(owner) ? field.get(owner) : null;
        } catch (IllegalAccessException e) { // its module is not open
            return null;
        }
    }

    /** Whether the field is null, empty, zero or false. */
    boolean isUnset(Object owner) {
        Object value = stored(owner);
        return ContainerContents.isEmpty(value)
                || Objects.equals(value, Array.get(Array.newInstance(field.getType(), 1), 0));
    }

    @Override
    public String toString() {
        return "property '" + field.getName() + "' of "
                + field.getDeclaringClass().getName();
    }
}
