package io.coordkit.spring.internal.entities;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
import org.jspecify.annotations.Nullable;

/** One loaded entity of a session, with its collections. Is out of date after {@link #refresh}. Not thread-safe. */
final class EntityCopy {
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

    EntityKey key() {
        return entry.getEntityKey();
    }

    String typeName() {
        return type.getEntityName();
    }

    /** Whether the entity or one of its collections differs from what the session has loaded. */
    boolean isChanged() {
        return PropertyChanges.exist(session, entity, entry)
                || collections.entrySet().stream()
                        .anyMatch(
                                each -> isChanged(each.getKey(), each.getValue().getLoadedPersister()));
    }

    private static boolean isChanged(PersistentCollection<?> collection, CollectionPersister role) {
        return collection.isDirty()
                || (collection.wasInitialized() && role.isMutable() && !collection.equalsSnapshot(role));
    }

    /** Whether a property or a loaded collection has one of these entities. */
    boolean refersTo(Set<Object> entities) {
        return Stream.concat(Arrays.stream(type.getValues(entity)), collections.keySet().stream())
                .filter(Hibernate::isInitialized)
                .flatMap(EntityCopy::elements)
                .anyMatch(value -> Hibernate.isInitialized(value) && entities.contains(Hibernate.unproxy(value)));
    }

    private static Stream<?> elements(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values().stream();
        }
        return value instanceof Collection<?> collection ? collection.stream() : Stream.ofNullable(value);
    }

    /**
     * Reads the row into the same object. Hibernate's own {@code refresh} cascades. It would discard the caller's changes
     * to other entities, and fail on new or deleted ones. Collections stay if they can, because the caller may have them
     * in variables.
     *
     * @param withCollections whether loaded collections may be out of date, although the session has not changed them
     * @return false if the row is gone. The entity is detached then
     */
    boolean refresh(boolean withCollections) {
        Object proxy = context.getProxy(key());
        List<CollectionKey> loaded = new ArrayList<>();
        new IdentityHashMap<>(collections).forEach((collection, known) -> {
            if ((withCollections && collection.wasInitialized()) || isChanged(collection, known.getLoadedPersister())) {
                if (collection.wasInitialized()) {
                    loaded.add(keyOf(known));
                }
                detachCollection(collection, known);
                collections.remove(collection);
            }
        });
        if (!readRow()) {
            return false;
        }
        if (proxy != null) {
            context.addProxy(key(), proxy);
        }
        context.getEntry(entity).setLockMode(entry.getLockMode());
        session.setReadOnly(entity, entry.isReadOnly());
        loaded.forEach(key -> Hibernate.initialize(context.getCollection(key)));
        return true;
    }

    private boolean readRow() {
        boolean isRead = false;
        try {
            detachRow();
            forgetLazyProperties();
            isRead = type.load(entry.getId(), entity, LockMode.NONE, session) != null;
            return isRead;
        } finally {
            if (!isRead) { // a flush would delete the rows of a collection without an owner
                collections.forEach(this::detachCollection);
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
