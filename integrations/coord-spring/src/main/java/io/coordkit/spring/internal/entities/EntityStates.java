package io.coordkit.spring.internal.entities;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;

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

    /** Gives an entity the state that another session has written, apart from collections. */
    static void adopt(SessionImplementor session, Object entity, EntityPersister persister, Object[] written) {
        Type[] types = persister.getPropertyTypes();
        Object[] state = snapshot(session, persister, written);
        for (int i = 0; i < state.length; i++) {
            if (!isUnfetched(state[i]) && !hasCollection(types[i])) {
                boolean isReference = types[i].isEntityType() && state[i] != null;
                persister.setValue(entity, i, isReference ? session.getReference(state[i]) : state[i]);
            }
        }
    }

    /** Sets a property so that a flush stores it, also if bytecode enhancement tracks the entity's changes. */
    static void change(Object entity, EntityPersister persister, int index, Object value) {
        persister.setValue(entity, index, value);
        if (entity instanceof SelfDirtinessTracker tracker) {
            tracker.$$_hibernate_trackChange(persister.getPropertyNames()[index]);
        }
    }

    /** Returns actions that restore the entity's properties, and the elements of its loaded collections. */
    static List<Runnable> remember(SessionImplementor session, Object entity, EntityPersister type) {
        Object[] before = snapshot(session, type, type.getValues(entity));
        List<Runnable> undo = new ArrayList<>();
        undo.add(() -> IntStream.concat(
                        PropertyChanges.between(session, entity, type, before, type.getValues(entity)),
                        IntStream.range(0, before.length).filter(i -> type.getPropertyTypes()[i].isAssociationType()))
                .forEach(i -> type.setValue(entity, i, before[i])));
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
    private static boolean isUnfetched(Object value) {
        return value == LazyPropertyInitializer.UNFETCHED_PROPERTY;
    }
}
