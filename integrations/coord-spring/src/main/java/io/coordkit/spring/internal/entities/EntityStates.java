package io.coordkit.spring.internal.entities;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.springframework.core.annotation.AnnotationUtils;

/** Copies the property values of entities. Stateless. */
final class EntityStates {
    private EntityStates() {}

    /** Returns a copy that later changes of mutable values do not reach. It shares entities and collections. */
    static Object[] snapshot(SessionImplementor session, EntityPersister persister, Object[] state) {
        Type[] types = persister.getPropertyTypes();
        return IntStream.range(0, state.length)
                .mapToObj(i -> isUnfetched(state[i]) ? state[i] : types[i].deepCopy(state[i], session.getFactory()))
                .toArray();
    }

    /**
     * Gives an entity the state of a row that {@code @SQLRestriction} hides, apart from collections. Hibernate can read
     * only the basic columns of such a row. The others come from the state that another session has written.
     */
    static void adopt(SessionImplementor session, Object entity, EntityEntry entry, Object[] written) {
        EntityPersister persister = entry.getPersister();
        Type[] types = persister.getPropertyTypes();
        Object[] row = persister.getDatabaseSnapshot(entry.getId(), session);
        Object[] state = snapshot(session, persister, written);
        for (int i = 0; i < state.length; i++) {
            Object value =
                    isUnfetched(state[i]) && entry.getLoadedState() != null ? entry.getLoadedState()[i] : state[i];
            if (row != null && types[i] instanceof BasicType) {
                persister.setValue(entity, i, row[i]);
            } else if (!isUnfetched(value) && !hasCollection(types[i])) {
                boolean isReference = types[i].isEntityType() && value != null;
                persister.setValue(entity, i, isReference ? session.getReference(value) : value);
            }
        }
    }

    /** Reads a lazy property of an enhanced entity from the row, also if it has a value already. */
    static Object fetch(Object entity, EntityPersister persister, int index) {
        var interceptor = persister.getBytecodeEnhancementMetadata().extractInterceptor(entity);
        interceptor.getInitializedLazyAttributeNames().remove(persister.getPropertyNames()[index]);
        return interceptor.readObject(entity, persister.getPropertyNames()[index], null);
    }

    /** Whether the session may have left a column to its default, and has not read the row since. */
    static boolean mayHaveDefault(EntityEntry entry, int index) {
        EntityPersister type = entry.getPersister();
        return entry.getLoadedState()[index] == null
                && (!type.getPropertyInsertability()[index]
                        || AnnotationUtils.findAnnotation(type.getMappedClass(), DynamicInsert.class) != null)
                && entry.getMaybeLazySet() == null; // Hibernate sets this when it reads the entity from a row
    }

    /** Lets an update of a reloaded entity still conflict with other writers. It could otherwise store half a change. */
    static void keepOptimisticLock(SessionImplementor session, Object entity, EntityEntry old, int[] changed) {
        EntityEntry reloaded = session.getPersistenceContextInternal().getEntry(entity);
        var style = old.getPersister().optimisticLockStyle();
        if (old.getPersister().isVersioned() && !reloaded.isReadOnly()) {
            reloaded.forceLocked(entity, old.getVersion());
        } else if (style.isAllOrDirty()
                && PropertyChanges.unsaved(session, entity, reloaded).findAny().isPresent()) {
            Object[] row = reloaded.getLoadedState();
            IntStream compared = style.isAll() ? IntStream.range(0, row.length) : IntStream.of(changed);
            compared.forEach(i -> row[i] = old.getLoadedState()[i]);
        }
    }

    /** Returns actions that restore the entity's properties, and the elements of its loaded collections. */
    static List<Runnable> remember(SessionImplementor session, Object entity, EntityPersister type) {
        Object[] before = snapshot(session, type, type.getValues(entity));
        List<Runnable> undo = new ArrayList<>();
        undo.add(() -> PropertyChanges.between(session, type, before, type.getValues(entity))
                .forEach(i -> type.setValue(entity, i, isUnfetched(before[i]) ? fetch(entity, type, i) : before[i])));
        Arrays.stream(before).filter(Hibernate::isInitialized).forEach(value -> {
            if (value instanceof Collection<?> collection) {
                undo.add(rememberElements(collection));
            } else if (value instanceof Map<?, ?> map) {
                undo.add(rememberEntries(map));
            }
        });
        return undo;
    }

    private static <E> Runnable rememberElements(Collection<E> collection) {
        List<E> before = new ArrayList<>(collection);
        return () -> {
            if (!before.equals(new ArrayList<>(collection))) {
                collection.clear();
                collection.addAll(before);
            }
        };
    }

    private static <K, V> Runnable rememberEntries(Map<K, V> map) {
        Map<K, V> before = new LinkedHashMap<>(map);
        return () -> {
            if (!before.equals(map)) {
                map.clear();
                map.putAll(before);
            }
        };
    }

    private static boolean hasCollection(Type type) {
        return type.isCollectionType()
                || (type instanceof CompositeType parts
                        && Arrays.stream(parts.getSubtypes()).anyMatch(EntityStates::hasCollection));
    }

    @SuppressWarnings("ReferenceEquality") // equals would load a proxy
    static boolean isUnfetched(Object value) {
        return value == LazyPropertyInitializer.UNFETCHED_PROPERTY;
    }
}
