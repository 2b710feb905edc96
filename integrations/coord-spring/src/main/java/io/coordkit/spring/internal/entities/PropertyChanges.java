package io.coordkit.spring.internal.entities;

import java.util.Objects;
import java.util.stream.IntStream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.java.spi.FormatMapperBasedJavaType;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a flush would store a change of an entity's properties. Hibernate's own check is not enough. It reports
 * every value whose class lacks {@code equals}, and misses a one-to-one that has its column in the other table. Stateless.
 */
final class PropertyChanges {
    private PropertyChanges() {}

    static boolean exist(SessionImplementor session, Object entity, EntityEntry entry) {
        Object[] loaded = entry.getLoadedState();
        if (loaded == null) { // the entity is read-only
            return false;
        }
        EntityPersister persister = entry.getPersister();
        Object[] current = persister.getValues(entity);
        if (between(session, entity, persister, loaded, current).findAny().isPresent()) {
            return true;
        }
        // A flush does not update the loaded state of a one-to-one. So only the session knows what is still unsaved.
        return changedOneToOnes(entity, entry)
                .anyMatch(i -> current[i] != null
                        ? !session.contains(current[i])
                        : persister.getPropertyCascadeStyles()[i].hasOrphanDelete() && session.contains(loaded[i]));
    }

    /** Returns the indexes of the properties that an update from one state to the other would store. */
    static IntStream between(
            SessionImplementor session, Object entity, EntityPersister persister, Object[] before, Object[] after) {
        Type[] types = persister.getPropertyTypes();
        int[] dirty = persister.findDirty(after, before, entity, session);
        return IntStream.of(dirty == null ? new int[0] : dirty)
                .filter(i -> !(types[i] instanceof BasicType<?> basic && areStoredAlike(basic, before[i], after[i])));
    }

    /** Returns the indexes of the one-to-ones without a column that no longer have their loaded object. */
    @SuppressWarnings("ReferenceEquality") // equals would load a proxy
    static IntStream changedOneToOnes(Object entity, EntityEntry entry) {
        Object[] loaded = entry.getLoadedState();
        EntityPersister persister = entry.getPersister();
        return IntStream.range(0, loaded == null ? 0 : loaded.length)
                .filter(i -> persister.getPropertyTypes()[i] instanceof OneToOneType
                        && loaded[i] != LazyPropertyInitializer.UNFETCHED_PROPERTY
                        && loaded[i] != persister.getValue(entity, i));
    }

    private static <T> boolean areStoredAlike(BasicType<T> type, @Nullable Object one, @Nullable Object other) {
        Class<T> values = type.getJavaTypeDescriptor().getJavaTypeClass();
        if (!values.isInstance(one) || !values.isInstance(other)) {
            return false;
        }
        if (type.getValueConverter() != null) {
            return Objects.deepEquals(type.convertToRelationalValue(one), type.convertToRelationalValue(other));
        }
        return type.getJavaTypeDescriptor() instanceof FormatMapperBasedJavaType<T> document
                && document.toString(values.cast(one)).equals(document.toString(values.cast(other)));
    }
}
