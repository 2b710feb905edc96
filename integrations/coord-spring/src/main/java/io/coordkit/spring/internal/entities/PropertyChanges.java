package io.coordkit.spring.internal.entities;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.java.spi.FormatMapperBasedJavaType;
import org.jspecify.annotations.Nullable;

/**
 * Compares the states of an entity. Hibernate's own check is not enough. It reports every value whose class lacks
 * {@code equals}, misses a one-to-one that has its column in the other table, and can fail on a new entity. Stateless.
 */
final class PropertyChanges {
    private PropertyChanges() {}

    /** Returns the indexes of the properties whose changes a flush would store. */
    static IntStream unsaved(SessionImplementor session, Object entity, EntityEntry entry) {
        Object[] loaded = entry.getLoadedState();
        if (loaded == null) { // the entity is read-only
            return IntStream.empty();
        }
        EntityPersister persister = entry.getPersister();
        Object[] current = persister.getValues(entity);
        // A flush does not update the loaded state of a one-to-one. So only the session knows what is still unsaved.
        IntPredicate isUnsaved = i -> current[i] != null
                ? !session.contains(current[i])
                : persister.getPropertyCascadeStyles()[i].hasOrphanDelete()
                        && (EntityStates.isUnfetched(loaded[i]) || session.contains(loaded[i]));
        return between(session, persister, loaded, current)
                .filter(i -> !(persister.getPropertyTypes()[i] instanceof OneToOneType) || isUnsaved.test(i));
    }

    /** Returns the indexes of the updatable properties and of the associations that differ in two states. */
    static IntStream between(SessionImplementor session, EntityPersister persister, Object[] before, Object[] after) {
        Type[] types = persister.getPropertyTypes();
        return IntStream.range(0, types.length)
                .filter(i -> persister.getPropertyCheckability()[i] || types[i].isAssociationType())
                .filter(i -> differ(session, types[i], before[i], after[i]));
    }

    /**
     * Returns the changed value if the row still has the loaded one. Otherwise adds it to {@code lost}, and returns
     * the row's. Each field of an embedded value is decided separately.
     */
    static Object reconcile(
            SessionImplementor session, Type type, Object loaded, Object changed, Object row, List<Object> lost) {
        if (EntityStates.isUnfetched(loaded) || !differ(session, type, loaded, row) || isStoredAs(loaded, row)) {
            return changed;
        }
        if (type instanceof ComponentType parts
                && changed != null
                && changed.getClass().isInstance(row)) {
            Object[] fields = parts.getPropertyValues(row);
            for (int i = 0; i < fields.length; i++) {
                Object before = parts.getPropertyValue(loaded, i);
                Object after = parts.getPropertyValue(changed, i);
                if (differ(session, parts.getSubtypes()[i], before, after)) {
                    fields[i] = reconcile(session, parts.getSubtypes()[i], before, after, fields[i], lost);
                }
            }
            return parts.replacePropertyValues(type.deepCopy(row, session.getFactory()), fields, session);
        }
        lost.add(changed);
        return row;
    }

    /** After a write, the loaded state has the value that the session has sent. A column may round or pad that. */
    static boolean isStoredAs(Object sent, Object row) {
        if (sent instanceof BigDecimal exact && row instanceof BigDecimal stored) {
            return exact.setScale(stored.scale(), RoundingMode.HALF_UP).compareTo(stored) == 0;
        }
        if (sent instanceof String exact && row instanceof String stored) {
            return exact.stripTrailing().equals(stored.stripTrailing());
        }
        if (asTime(sent) instanceof Temporal exact && asTime(row) instanceof Temporal stored) {
            // The column has at least the digits of the row's value. Some databases round, others truncate.
            BigDecimal fraction = BigDecimal.valueOf(stored.get(ChronoField.NANO_OF_SECOND), 9);
            long step = fraction.stripTrailingZeros().ulp().movePointRight(9).longValue();
            return Duration.between(exact, stored).abs().compareTo(Duration.ofNanos(step)) < 0;
        }
        return false;
    }

    @SuppressWarnings("JavaUtilDate") // java.sql.Date has no toInstant
    private static @Nullable Object asTime(Object value) {
        if (value instanceof Date date) {
            return Instant.ofEpochMilli(date.getTime());
        }
        return value instanceof Temporal time && time.isSupported(ChronoField.NANO_OF_SECOND) ? time : null;
    }

    static boolean differ(SessionImplementor session, Type type, Object before, Object after) {
        if (EntityStates.isUnfetched(before) || EntityStates.isUnfetched(after)) {
            return !EntityStates.isUnfetched(after);
        }
        return type.isEntityType()
                ? !type.isEqual(before, after, session.getFactory())
                : type.isDirty(before, after, session)
                        && !(type instanceof BasicType<?> basic && areStoredAlike(basic, before, after));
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
