package io.coordkit.spring.internal.entities;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One loaded entity of a session, with its collections. Is out of date after {@link #refresh}. Not thread-safe. */
final class EntityCopy {
    private static final Logger log = LoggerFactory.getLogger(EntityCopy.class);

    final Object entity;
    private final SessionImplementor session;
    private final PersistenceContext context;
    private final EntityEntry entry;
    private final EntityPersister type;
    private final IdentityHashMap<PersistentCollection<?>, CollectionEntry> collections = new IdentityHashMap<>(0);

    private EntityCopy(SessionImplementor session, Object entity, EntityEntry entry) {
        this.session = session;
        this.context = session.getPersistenceContextInternal();
        this.entity = entity;
        this.entry = entry;
        this.type = entry.getPersister();
    }

    /** Leaves out the entities that the session has yet to load, insert or delete. */
    static List<EntityCopy> allOf(SessionImplementor session) {
        PersistenceContext context = session.getPersistenceContextInternal();
        IdentityHashMap<Object, EntityCopy> copies = new IdentityHashMap<>();
        for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
            EntityEntry entry = each.getValue();
            if (entry.isExistsInDatabase()
                    && Hibernate.isInitialized(each.getKey())
                    && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY)) {
                copies.put(each.getKey(), new EntityCopy(session, each.getKey(), entry));
            }
        }
        context.forEachCollectionEntry(
                (collection, entry) -> {
                    EntityCopy owner = copies.get(collection.getOwner());
                    if (owner != null && entry.getLoadedPersister() != null) {
                        owner.collections.put(collection, entry);
                    }
                },
                false);
        return List.copyOf(copies.values());
    }

    /** Knows none of the entity's collections, so it only serves {@link #detach}. */
    static EntityCopy of(SessionImplementor session, Object entity) {
        return new EntityCopy(
                session, entity, session.getPersistenceContextInternal().getEntry(entity));
    }

    static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    EntityKey key() {
        return entry.getEntityKey();
    }

    String typeName() {
        return type.getEntityName();
    }

    /** Whether the entity or one of its collections differs from what the session has loaded, or cannot be compared. */
    boolean mayBeChanged() {
        try {
            return unsaved().findAny().isPresent()
                    || collections.entrySet().stream().anyMatch(each -> isChanged(each.getKey(), each.getValue()));
        } catch (RuntimeException e) { // of the application's getters and converters
            log.debug("An entity of {} could not be compared with its loaded state", typeName(), e);
            return true;
        }
    }

    private IntStream unsaved() {
        return PropertyChanges.unsaved(session, entity, context.getEntry(entity));
    }

    static boolean isChanged(PersistentCollection<?> collection, CollectionEntry known) {
        CollectionPersister role = known.getLoadedPersister();
        return collection.isDirty()
                || (collection.wasInitialized() && role.isMutable() && !collection.equalsSnapshot(role));
    }

    /** Whether a property or a collection has such an entity, or a collection had it when it was loaded. */
    boolean refersTo(Predicate<Object> entities) {
        return Stream.concat(Arrays.stream(type.getValues(entity)), collections.keySet().stream())
                .anyMatch(value -> holds(value, entities));
    }

    private static boolean holds(@Nullable Object value, Predicate<Object> entities) {
        List<@Nullable Object> all = new ArrayList<>();
        if (value instanceof PersistentCollection<?> collection) {
            collection.queuedAdditionIterator().forEachRemaining(all::add);
            elements(collection.getStoredSnapshot()).forEach(all::add);
        }
        if (Hibernate.isInitialized(value)) {
            elements(value).forEach(all::add);
        }
        return all.stream()
                .anyMatch(each ->
                        each != null && Hibernate.isInitialized(each) && entities.test(Hibernate.unproxy(each)));
    }

    static Stream<?> elements(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values().stream();
        }
        return value instanceof Collection<?> collection ? collection.stream() : Stream.ofNullable(value);
    }

    /** Returns an action that undoes all later changes, apart from those inside the elements of collections. */
    Runnable remember() {
        List<Runnable> undo = new ArrayList<>(EntityStates.remember(session, entity, type));
        collections.forEach((collection, known) -> {
            if (!collection.wasInitialized() && !collection.isDirty()) {
                undo.add(() -> {
                    if (isChanged(collection, known)) {
                        detachCollection(collection, known);
                        renew(known);
                    }
                });
            }
        });
        return () -> undo.forEach(Runnable::run);
    }

    /**
     * Reads the row into the same object. Hibernate's own {@code refresh} cascades. It would discard the caller's changes
     * to other entities, and fail on new or deleted ones. Collections stay if they can, because the caller may have them
     * in variables.
     *
     * @param isCommitted true to keep the changes of those properties whose columns still have the loaded values
     * @param withCollections whether all loaded collections are out of date
     * @return false if the row is gone. The entity is detached then. After an exception, call {@link #detach}
     */
    boolean refresh(EntityWrites writes, boolean isCommitted, boolean withCollections, LockMode mode) {
        Object proxy = context.getProxy(key());
        Object[] values = type.getValues(entity);
        int[] changed = isCommitted ? unsaved().toArray() : new int[0];
        boolean keepsCollections = isCommitted && !withCollections && !writes.hasMerged(entity);
        boolean isOnlyChanged = keepsCollections && !writes.mayInclude(key());
        Predicate<Object> isInserted = other -> writes.mayHaveInserted(other) && context.getEntry(other) == null;
        // The rows of an inverse association are those of its elements.
        BiPredicate<@Nullable Object, Boolean> isUnsaved =
                (collection, isInverse) -> keepsCollections && !(isInverse && holds(collection, isInserted));
        IdentityHashMap<PersistentCollection<?>, CollectionEntry> outdated = new IdentityHashMap<>();
        collections.forEach((collection, known) -> {
            if (isChanged(collection, known)
                    ? !isUnsaved.test(collection, known.getLoadedPersister().isInverse())
                    : collection.wasInitialized() && (withCollections || writes.hasCleared())) {
                outdated.put(collection, known);
            }
        });
        outdated.forEach(this::detachCollection);
        detachRow();
        forgetLazyProperties();
        if (LockingReads.load(session, type, entry.getId(), entity, mode)
                == null) { // deleted, or hidden by a restriction
            Object[] written = isOnlyChanged ? entry.getLoadedState() : writes.lastState(key());
            if (written == null || !isCommitted) {
                detach();
                return false;
            }
            attach(written, outdated.values());
        }
        if (proxy != null) {
            context.addProxy(key(), proxy);
        }
        outdated.forEach((collection, known) -> {
            if (collection.wasInitialized()) {
                Hibernate.initialize(context.getCollection(keyOf(known)));
            }
        });
        boolean isRowWritten = !isOnlyChanged || !outdated.isEmpty();
        for (int i : changed) {
            Type property = type.getPropertyTypes()[i];
            if (!(property.isCollectionType() || property instanceof OneToOneType) || isUnsaved.test(values[i], true)) {
                isRowWritten |= reapply(i, values[i], writes);
            }
        }
        if (!isRowWritten) {
            EntityStates.keepOptimisticLock(session, entity, entry, changed);
        }
        if (entity instanceof SelfDirtinessTracker tracker) { // with bytecode enhancement, a flush stores only these
            unsaved().forEach(i -> tracker.$$_hibernate_trackChange(type.getPropertyNames()[i]));
        }
        context.getEntry(entity).setLockMode(entry.getLockMode());
        session.setReadOnly(entity, entry.isReadOnly());
        return true;
    }

    /** Changes a reloaded property again, unless the row wins. Returns whether the change exactly mirrors the row. */
    private boolean reapply(int index, Object changed, EntityWrites writes) {
        Type property = type.getPropertyTypes()[index];
        Object row = type.getValues(entity)[index];
        row = EntityStates.isUnfetched(row) ? EntityStates.fetch(entity, type, index) : row;
        Object loaded = EntityStates.mayHaveDefault(entry, index) ? row : entry.getLoadedState()[index];
        List<Object> lost = new ArrayList<>();
        type.setValue(entity, index, PropertyChanges.reconcile(session, property, loaded, changed, row, lost));
        if (!lost.isEmpty() && !writes.hasMerged(entity)) {
            writes.warn(
                    "Local work has changed {} in the caller's entity, but the row has changed too. The entity takes"
                            + " the row's value. To avoid that, load and change the entity in the local work",
                    typeName() + "." + type.getPropertyNames()[index]);
        }
        return property instanceof BasicType && !PropertyChanges.differ(session, property, changed, row);
    }

    private void attach(Object[] written, Collection<CollectionEntry> detached) {
        EntityStates.adopt(session, entity, entry, written);
        Object[] loaded = EntityStates.snapshot(session, type, type.getValues(entity));
        Object version = type.getVersion(entity);
        context.addEntity(entity, Status.MANAGED, loaded, key(), version, LockMode.NONE, true, type, false);
        detached.forEach(this::renew);
    }

    /** Replaces a detached collection by one that is not loaded yet. */
    private void renew(CollectionEntry detached) {
        Type[] types = type.getPropertyTypes();
        for (int i = 0; i < types.length; i++) {
            if (types[i] instanceof CollectionType property
                    && property.getRole().equals(detached.getLoadedPersister().getRole())) {
                Object collection = property.getCollection(detached.getLoadedKey(), session, entity, false);
                type.setValue(entity, i, collection);
                Object[] loaded = context.getEntry(entity).getLoadedState();
                if (loaded != null) {
                    loaded[i] = collection;
                }
            }
        }
    }

    private void forgetLazyProperties() {
        var enhancement = type.getBytecodeEnhancementMetadata();
        var interceptor = enhancement.isEnhancedForLazyLoading() ? enhancement.extractInterceptor(entity) : null;
        if (interceptor != null) {
            interceptor.getInitializedLazyAttributeNames().clear();
        }
    }

    /** Does not cascade either. A flush would delete the rows of a collection without an owner, so those go too. */
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    void detach() {
        context.forEachCollectionEntry(
                (collection, known) -> {
                    if (collection.getOwner() == entity && known.getLoadedPersister() != null) {
                        detachCollection(collection, known);
                    }
                },
                true);
        detachRow();
    }

    private void detachCollection(PersistentCollection<?> collection, CollectionEntry known) {
        context.getBatchFetchQueue().removeBatchLoadableCollection(known);
        context.removeCollectionByKey(keyOf(known));
        context.removeCollectionEntry(collection);
        collection.unsetSession(session);
    }

    private void detachRow() {
        context.removeEntityHolder(key());
        context.removeEntry(entity);
    }

    private static CollectionKey keyOf(CollectionEntry entry) {
        return new CollectionKey(entry.getLoadedPersister(), entry.getLoadedKey());
    }
}
