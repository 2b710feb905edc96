package io.coordkit.spring.internal.entities;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.collection.spi.PersistentIdentifierBag;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Reloads into the objects that the caller may have in variables. Stateless. */
final class InPlaceReload {
    private InPlaceReload() {}

    /**
     * Whether optimistic locking would report the row's changes. After a reload, it would miss that the caller sets
     * the value that the row has by now, as two buyers do who both count down from 10.
     *
     * @param theirs the sorted indexes of the properties that the row has changed
     */
    static boolean hidesConflict(EntityEntry entry, int[] theirs) {
        EntityPersister type = entry.getPersister();
        if (theirs.length == 0 || entry.isReadOnly()) {
            return false;
        }
        return type.isVersioned()
                ? Arrays.binarySearch(
                                theirs,
                                type.getVersionMapping().getVersionAttribute().getStateArrayPosition())
                        >= 0
                : type.optimisticLockStyle().isAllOrDirty();
    }

    /** Whether the caller has an unsaved change of a property that the row has changed too. */
    static boolean losesChange(SessionImplementor session, Object entity, EntityEntry entry, int[] theirs) {
        return theirs.length > 0
                && PropertyChanges.unsaved(session, entity, entry).anyMatch(i -> Arrays.binarySearch(theirs, i) >= 0);
    }

    /** Keeps the caller's unsaved changes. The rows must not have changed the same properties. */
    static void entities(SessionImplementor session, List<Object> entities, LockMode mode) {
        if (entities.isEmpty()) {
            return;
        }
        Set<Object> chosen = EntityCopy.identitySet();
        chosen.addAll(entities);
        try (EntityWrites none = new EntityWrites(session.getFactory())) {
            for (EntityCopy copy : EntityCopy.allOf(session)) {
                if (chosen.contains(copy.entity)) {
                    EntityPersister type = session.getEntityPersister(null, copy.entity);
                    Object[] before = type.getValues(copy.entity);
                    copy.refresh(none, true, false, mode);
                    Object[] after = type.getValues(copy.entity);
                    for (int i = 0; i < before.length; i++) {
                        if (takesOver(session, type.getPropertyTypes()[i], before[i], after[i])) {
                            type.setValue(copy.entity, i, before[i]);
                        }
                    }
                }
            }
        }
    }

    /** Gives a mutable value, such as an embeddable or a JSON map, the reloaded content. False if that is impossible. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    private static boolean takesOver(
            SessionImplementor session, Type type, @Nullable Object old, @Nullable Object now) {
        if (old == null || now == null || old == now || old.getClass() != now.getClass() || type.isAssociationType()) {
            return false;
        }
        if (!PropertyChanges.differ(session, type, old, now)) {
            return true;
        }
        if (type instanceof ComponentType parts) {
            return parts.replacePropertyValues(old, parts.getPropertyValues(now), session) == old;
        }
        try {
            return refill(old, now);
        } catch (UnsupportedOperationException immutable) {
            return false;
        }
    }

    /** Returns false if the collection has unsaved changes that it would lose, or cannot take other elements. */
    @SuppressWarnings("removal") // Hibernate 7 still has the collection's type
    static boolean collection(SessionImplementor session, PersistentCollection<?> old) {
        PersistenceContext context = session.getPersistenceContextInternal();
        CollectionEntry known = context.getCollectionEntry(old);
        if (known == null) { // its owner's row is gone
            return true;
        }
        CollectionPersister role = known.getLoadedPersister();
        // The rows of an inverse collection are those of its elements, so the changes of both sides can stay.
        boolean merges = EntityCopy.isChanged(old, known);
        if ((merges && (!role.isInverse() || role.hasIndex()))
                || role.isArray()
                || old instanceof PersistentIdentifierBag) {
            return false;
        }
        List<?> loaded = EntityCopy.elements(old.getStoredSnapshot()).toList();
        List<?> mine = EntityCopy.elements(old).toList();
        CollectionKey key = new CollectionKey(role, known.getLoadedKey());
        context.removeCollectionByKey(key);
        var fresh = (PersistentCollection<?>)
                role.getCollectionType().getCollection(known.getLoadedKey(), session, old.getOwner(), false);
        try {
            Hibernate.initialize(fresh);
            if (!isAlike(old, fresh)) { // the session's filters may hide the difference
                FormerElements.swap(session, old, fresh);
            }
        } finally {
            context.removeCollectionEntry(fresh);
            fresh.unsetSession(session);
            context.addCollectionByKey(key, old);
        }
        known.postInitialize(old, session);
        old.postAction();
        if (merges) {
            reapply(loaded, mine, (Collection<?>) old);
        }
        return true;
    }

    @SuppressWarnings("unchecked") // all have the same type of elements
    private static void reapply(List<?> loaded, List<?> mine, Collection<?> reloaded) {
        reloaded.removeIf(without(loaded, mine)::contains);
        Set<Object> added = without(mine, loaded);
        reloaded.forEach(added::remove);
        mine.stream().filter(added::contains).forEach(((Collection<Object>) reloaded)::add);
    }

    private static Set<Object> without(List<?> all, List<?> others) {
        Set<Object> rest = EntityCopy.identitySet();
        rest.addAll(all);
        others.forEach(rest::remove);
        return rest;
    }

    /** A bag's own {@code equals} compares only the identity. */
    private static boolean isAlike(Object one, Object other) {
        return (one instanceof List<?> first && other instanceof List<?> second)
                ? Arrays.equals(first.toArray(), second.toArray())
                : one.equals(other);
    }

    @SuppressWarnings("unchecked") // both have the same type of elements
    private static boolean refill(Object old, Object now) {
        if (old instanceof Map<?, ?> map) {
            map.clear();
            ((Map<Object, Object>) map).putAll((Map<?, ?>) now);
        } else if (old instanceof Collection<?> collection) {
            collection.clear();
            ((Collection<Object>) collection).addAll((Collection<?>) now);
        }
        return old instanceof Map || old instanceof Collection;
    }
}
