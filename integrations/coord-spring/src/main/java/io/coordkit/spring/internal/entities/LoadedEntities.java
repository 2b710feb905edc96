package io.coordkit.spring.internal.entities;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;

/**
 * Remembers the entities that the current thread loads in any session of one factory, to find changes that nothing has
 * stored. Hibernate cannot tell: a repository's session is read-only, and closed when the call returns. Needs Hibernate.
 * Not thread-safe.
 */
public final class LoadedEntities implements AutoCloseable {
    private final SessionFactoryImplementor factory;
    private final List<Loaded> loaded = new ArrayList<>();
    private final EntityWrites writes;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Loaded(Object entity, EntityKey key, EntityPersister type, Object[] state) {}

    public LoadedEntities(SessionFactoryImplementor factory) {
        this.factory = factory;
        this.writes = new EntityWrites(factory, this::remember);
    }

    private void remember(PostLoadEvent event) {
        EntityPersister type = event.getPersister();
        if (type.isMutable() && event.getSession() != null) { // no stateless session ever stores a change by itself
            Object[] state = EntityStates.snapshot(event.getSession(), type, type.getValues(event.getEntity()));
            loaded.add(new Loaded(event.getEntity(), new EntityKey(event.getId(), type), type, state));
        }
    }

    /** Names a changed property of an entity that this thread has not written, such as {@code shop.Order.state}. */
    public Optional<String> findUnsavedChange() {
        if (loaded.isEmpty()) {
            return Optional.empty();
        }
        try (SessionImplementor session = factory.openTemporarySession()) {
            return List.copyOf(loaded).stream()
                    .filter(each -> !writes.mayInclude(each.key()))
                    .flatMap(each -> changes(session, each)
                            .mapToObj(i -> each.type().getEntityName() + "."
                                    + each.type().getPropertyNames()[i]))
                    .findFirst();
        }
    }

    @SuppressWarnings("ReferenceEquality") // equals would load a collection
    private IntStream changes(SessionImplementor session, Loaded copy) {
        EntityPersister type = copy.type();
        Object[] before = copy.state();
        Object[] now = type.getValues(copy.entity());
        return IntStream.range(0, now.length).filter(i -> {
            Type property = type.getPropertyTypes()[i];
            boolean wasUnfetched = EntityStates.isUnfetched(before[i]);
            if (property instanceof CollectionType role && now[i] instanceof PersistentCollection<?> collection) {
                return (!wasUnfetched && before[i] != collection) || isChanged(session, collection, role);
            }
            if (wasUnfetched) {
                return copy.entity() instanceof SelfDirtinessTracker tracker
                        && Arrays.asList(tracker.$$_hibernate_getDirtyAttributes())
                                .contains(type.getPropertyNames()[i]);
            }
            if (property instanceof CollectionType plain && !plain.isArrayType()) {
                return before[i] != now[i];
            }
            return (type.getPropertyCheckability()[i] || property.isEntityType())
                    && PropertyChanges.differ(session, property, before[i], now[i]);
        });
    }

    /** An element that is an entity has its own entry. Hibernate's comparison needs the collection's closed session. */
    private boolean isChanged(SessionImplementor session, PersistentCollection<?> collection, CollectionType role) {
        Type element = role.getElementType(factory);
        Object stored = collection.getStoredSnapshot();
        return collection.isDirty()
                || (element.isComponentType()
                        && collection.wasInitialized()
                        && stored != null
                        && EntityCopy.elements(collection.getValue())
                                .anyMatch(now -> EntityCopy.elements(stored)
                                        .allMatch(before -> PropertyChanges.differ(session, element, before, now))));
    }

    @Override
    public void close() {
        writes.close();
    }
}
