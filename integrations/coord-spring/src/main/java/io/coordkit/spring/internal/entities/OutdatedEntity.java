package io.coordkit.spring.internal.entities;

import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.lock.internal.engine.LocksInUse;
import jakarta.persistence.OptimisticLockException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.jspecify.annotations.Nullable;

/**
 * The mark of an entity that could not be reloaded at a lock: its snapshot is too old, or the caller and the row have
 * changed the same property. {@code find} does not return it under that lock. Before Hibernate writes it, a locking
 * read compares it with its row. The mark lives in Hibernate's entry, so a refresh or a detach removes it. Not thread-safe.
 */
final class OutdatedEntity implements EntityEntryExtraState {
    private final Set<Object> collections = EntityCopy.identitySet();
    private @Nullable EntityEntryExtraState next;
    private String lock = "";
    private long grantedAt;
    private boolean rowMayDiffer;
    private boolean rowIsGone;

    private OutdatedEntity() {}

    static OutdatedEntity mark(SessionImplementor session, EntityEntry entry, String lock, long grantedAt) {
        OutdatedEntity mark = entry.getExtraState(OutdatedEntity.class);
        if (mark == null) {
            mark = new OutdatedEntity();
            entry.addExtraState(mark);
            Listener.addTo(session.getFactory().getEventEngine().getListenerRegistry());
        }
        if (!mark.isOutdated()) {
            mark.lock = lock;
            mark.grantedAt = grantedAt;
        }
        return mark;
    }

    static void forgetCollection(EntityEntry owner, PersistentCollection<?> collection) {
        OutdatedEntity mark = owner.getExtraState(OutdatedEntity.class);
        if (mark != null) {
            mark.collections.remove(collection);
        }
    }

    static void forgetRow(EntityEntry entry) {
        OutdatedEntity mark = entry.getExtraState(OutdatedEntity.class);
        if (mark != null) {
            mark.rowMayDiffer = false;
            mark.rowIsGone = false;
        }
    }

    void rowMayDiffer() {
        rowMayDiffer = true;
    }

    /** The entity stays in the session until {@code find} asks for it, so that a change of it fails at the flush. */
    void rowIsGone() {
        rowIsGone = true;
    }

    void add(PersistentCollection<?> collection) {
        collections.add(collection);
    }

    private boolean isOutdated() {
        return rowMayDiffer || !collections.isEmpty();
    }

    private void beforeFind(SessionImplementor session, Object entity, EntityEntry entry) {
        if (rowIsGone) {
            EntityCopy.of(session, entity).detach();
            return;
        }
        Optional<String> inUse = isOutdated() ? LocksInUse.grantedAfter(grantedAt - 1) : Optional.empty();
        if (inUse.isPresent()) {
            throw new IllegalStateException("Finding " + entry.getEntityName() + " under lock '" + inUse.get()
                    + "' is rejected, because the entity was loaded before the lock and could not be reloaded. "
                    + SnapshotWatch.remedy() + ", and change the entity only under the lock");
        }
    }

    private void beforeFlush(SessionImplementor session, Object entity, EntityEntry entry) {
        PersistenceContext context = session.getPersistenceContextInternal();
        boolean writesRow = rowMayDiffer
                && PropertyChanges.unsaved(session, entity, entry).findAny().isPresent();
        List<PersistentCollection<?>> written = collections.stream()
                .<PersistentCollection<?>>map(PersistentCollection.class::cast)
                .filter(each -> isChanged(each, context.getCollectionEntry(each)))
                .toList();
        if (!writesRow && written.isEmpty()) {
            return;
        }
        boolean differs;
        try (CurrentRows rows = new CurrentRows(session)) {
            differs = (writesRow && rows.differsLocked(entity, entry))
                    || written.stream()
                            .anyMatch(each -> rows.differsLocked(
                                    context.getCollectionEntry(each).getLoadedPersister(), each));
        }
        if (differs) {
            throw new OptimisticLockException(
                    entry.getEntityName() + " was loaded before lock '" + lock + "' and could not"
                            + " be reloaded. Another transaction has changed it, so it is not written. "
                            + SnapshotWatch.remedy()
                            + ", and change the entity only under the lock");
        }
        rowMayDiffer &= !writesRow;
        written.forEach(collections::remove);
    }

    private static boolean isChanged(PersistentCollection<?> collection, @Nullable CollectionEntry known) {
        return known != null && known.getLoadedPersister() != null && EntityCopy.isChanged(collection, known);
    }

    @Override
    public void addExtraState(EntityEntryExtraState state) {
        if (next == null) {
            next = state;
        } else {
            next.addExtraState(state);
        }
    }

    @Override
    public <T extends EntityEntryExtraState> @Nullable T getExtraState(Class<T> type) {
        return next == null ? null : type.isInstance(next) ? type.cast(next) : next.getExtraState(type);
    }

    /** Hibernate has listeners only for a whole factory. This one is added at its first use, and stays. Stateless. */
    private static final class Listener implements LoadEventListener, FlushEntityEventListener {
        static synchronized void addTo(EventListenerRegistry registry) {
            boolean[] isAdded = {false};
            registry.getEventListenerGroup(EventType.FLUSH_ENTITY)
                    .fireEventOnEachListener(isAdded, (each, found) -> found[0] |= each instanceof Listener);
            if (!isAdded[0]) {
                registry.prependListeners(EventType.LOAD, new Listener());
                registry.prependListeners(EventType.FLUSH_ENTITY, new Listener());
            }
        }

        @Override
        public void onLoad(LoadEvent event, LoadType type) {
            if (!type.equals(GET) || event.getEntityClassName() == null) {
                return;
            }
            SessionImplementor session = event.getSession();
            var persister = session.getFactory().getMappingMetamodel().findEntityDescriptor(event.getEntityClassName());
            if (persister == null
                    || !persister.getIdentifierType().getReturnedClass().isInstance(event.getEntityId())) {
                return; // Hibernate reports that
            }
            PersistenceContext context = session.getPersistenceContextInternal();
            Object entity = context.getEntity(session.generateEntityKey(event.getEntityId(), persister));
            EntityEntry entry = entity == null ? null : context.getEntry(entity);
            OutdatedEntity mark = entry == null ? null : entry.getExtraState(OutdatedEntity.class);
            if (entity != null && entry != null && mark != null) {
                mark.beforeFind(session, entity, entry);
            }
        }

        @Override
        public void onFlushEntity(FlushEntityEvent event) {
            OutdatedEntity mark = event.getEntityEntry().getExtraState(OutdatedEntity.class);
            if (mark != null) {
                mark.beforeFlush(event.getSession(), event.getEntity(), event.getEntityEntry());
            }
        }
    }
}
