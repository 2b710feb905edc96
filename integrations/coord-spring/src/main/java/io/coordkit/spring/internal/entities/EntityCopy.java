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
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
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

    /** Leaves out the entities that the session has yet to insert or delete. */
    static List<EntityCopy> allOf(SessionImplementor session) {
        PersistenceContext context = session.getPersistenceContextInternal();
        IdentityHashMap<Object, EntityCopy> copies = new IdentityHashMap<>();
        for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
            EntityEntry entry = each.getValue();
            if (entry.isExistsInDatabase()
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
            return isChanged();
        } catch (RuntimeException e) { // of the application's getters and converters
            log.debug("An entity of {} could not be compared with its loaded state", typeName(), e);
            return true;
        }
    }

    private boolean isChanged() {
        return PropertyChanges.exist(session, entity, entry)
                || collections.entrySet().stream()
                        .anyMatch(
                                each -> isChanged(each.getKey(), each.getValue().getLoadedPersister()));
    }

    private static boolean isChanged(PersistentCollection<?> collection, CollectionPersister role) {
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

    private static Stream<?> elements(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values().stream();
        }
        return value instanceof Collection<?> collection ? collection.stream() : Stream.ofNullable(value);
    }

    /** Whether the entity refers to a new one that the own writes have stored. A cascade would insert that again. */
    boolean refersToInserted(EntityWrites writes) {
        return refersTo(other -> isInserted(other, writes));
    }

    /**
     * Whether a flush would silently write old values over those that SQL has stored. A reload would hide the conflicts
     * of an optimistic lock, and lose a changed one-to-one. So such entities do not count.
     */
    boolean mayOverwriteRow() {
        return !type.isVersioned()
                && !type.optimisticLockStyle().isAllOrDirty()
                && PropertyChanges.changedOneToOnes(entity, entry).findAny().isEmpty();
    }

    /**
     * Whether the row already has one of the entity's unsaved values. The own writes have then updated the row with SQL,
     * and a new version in it is no conflict. Reads the row only if there are such values.
     */
    boolean mirrorsRow() {
        if (!mayBeChanged()) {
            return false;
        }
        Type[] types = type.getPropertyTypes();
        Object[] values = type.getValues(entity);
        int[] changed =
                changedIn(values).filter(i -> types[i] instanceof BasicType).toArray();
        Object[] row = changed.length == 0 ? null : type.getDatabaseSnapshot(entry.getId(), session);
        return row != null && IntStream.of(changed).anyMatch(i -> types[i].isEqual(values[i], row[i]));
    }

    private boolean isInserted(Object other, EntityWrites writes) {
        return (writes.hasInserted(other) || writes.hasMerged(other)) && context.getEntry(other) == null;
    }

    /** Returns an action that undoes all later changes, apart from those inside the elements of collections. */
    Runnable remember() {
        List<Runnable> undo = new ArrayList<>(EntityStates.remember(session, entity, type));
        collections.forEach((collection, known) -> {
            if (!collection.wasInitialized() && !collection.isDirty()) {
                undo.add(() -> {
                    if (isChanged(collection, known.getLoadedPersister())) {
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
     * @param isCommitted true to keep the changes that the writes have neither stored nor overwritten
     * @param withCollections whether all loaded collections are out of date
     * @return false if the row is gone. The entity is detached then
     */
    boolean refresh(EntityWrites writes, boolean isCommitted, boolean withCollections) {
        Object proxy = context.getProxy(key());
        Object[] values = type.getValues(entity);
        boolean keepsCollections = isCommitted && !withCollections && !writes.hasMerged(entity);
        boolean isOnlyChanged = keepsCollections && !writes.mayInclude(key()) && mayOverwriteRow();
        // The rows of an inverse collection are those of its elements.
        BiPredicate<@Nullable Object, Boolean> isUnsaved = (collection, isInverse) ->
                keepsCollections && !(isInverse && holds(collection, other -> isInserted(other, writes)));
        IdentityHashMap<PersistentCollection<?>, CollectionEntry> outdated = new IdentityHashMap<>();
        collections.forEach((collection, known) -> {
            CollectionPersister role = known.getLoadedPersister();
            if (isChanged(collection, role)
                    ? !isUnsaved.test(collection, role.isInverse())
                    : collection.wasInitialized() && (withCollections || writes.hasCleared())) {
                outdated.put(collection, known);
            }
        });
        outdated.forEach((collection, known) -> {
            detachCollection(collection, known);
            collections.remove(collection);
        });
        Object[] lastState = isOnlyChanged ? entry.getLoadedState() : writes.lastState(key());
        if (!readRow(isCommitted ? lastState : null, outdated.values())) {
            return false;
        }
        if (proxy != null) {
            context.addProxy(key(), proxy);
        }
        context.getEntry(entity).setLockMode(entry.getLockMode());
        session.setReadOnly(entity, entry.isReadOnly());
        outdated.forEach((collection, known) -> {
            if (collection.wasInitialized()) {
                Hibernate.initialize(context.getCollection(keyOf(known)));
            }
        });
        if (isCommitted) {
            (isOnlyChanged ? changedIn(values) : changedOnlyIn(values))
                    .filter(i -> !type.getPropertyTypes()[i].isCollectionType() || isUnsaved.test(values[i], true))
                    .forEach(i -> EntityStates.change(entity, type, i, values[i]));
        }
        return true;
    }

    /** Returns the indexes of the properties that were changed in these earlier values, but not in the row. */
    private IntStream changedOnlyIn(Object[] values) {
        List<Integer> written = changedIn(type.getValues(entity)).boxed().toList();
        return changedIn(values).filter(i -> !written.contains(i));
    }

    /** Compares with the state that was loaded before the refresh. */
    private IntStream changedIn(Object[] values) {
        Object[] loaded = entry.getLoadedState();
        return loaded == null ? IntStream.empty() : PropertyChanges.between(session, entity, type, loaded, values);
    }

    /** @param written the state of a row that certainly exists, although {@code @SQLRestriction} may now hide it */
    private boolean readRow(Object @Nullable [] written, Collection<CollectionEntry> detached) {
        boolean isRead = false;
        try {
            detachRow();
            forgetLazyProperties();
            if (type.load(entry.getId(), entity, LockMode.NONE, session) == null) {
                if (written == null) {
                    return false;
                }
                attach(written, detached);
            }
            isRead = true;
            return true;
        } finally {
            if (!isRead) { // a flush would delete the rows of a collection without an owner
                collections.forEach(this::detachCollection);
            }
        }
    }

    private void attach(Object[] written, Collection<CollectionEntry> detached) {
        Object[] loaded = new Object[written.length];
        Object version = type.isVersioned() ? written[type.getVersionProperty()] : null;
        context.addEntity(entity, Status.MANAGED, loaded, key(), version, LockMode.NONE, true, type, false);
        EntityStates.adopt(session, entity, type, written);
        detached.forEach(this::renew);
        System.arraycopy(EntityStates.snapshot(session, type, type.getValues(entity)), 0, loaded, 0, loaded.length);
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

    /** Does not cascade either. */
    void detach() {
        collections.forEach(this::detachCollection);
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
