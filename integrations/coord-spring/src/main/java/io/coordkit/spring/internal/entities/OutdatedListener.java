package io.coordkit.spring.internal.entities;

import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;

/**
 * Tells each {@link OutdatedEntity} what Hibernate does with it. Hibernate has these listeners only for a whole
 * factory, so they are added at their first use, and stay. Stateless.
 */
final class OutdatedListener implements LoadEventListener, FlushEntityEventListener {
    private OutdatedListener() {}

    static void addTo(SessionImplementor session) {
        addTo(session.getFactory().getEventEngine().getListenerRegistry());
        RowLocks.watchQueries(session);
    }

    private static synchronized void addTo(EventListenerRegistry registry) {
        boolean[] isAdded = {false};
        registry.getEventListenerGroup(EventType.FLUSH_ENTITY)
                .fireEventOnEachListener(isAdded, (each, found) -> found[0] |= each instanceof OutdatedListener);
        if (!isAdded[0]) {
            registry.prependListeners(EventType.LOAD, new OutdatedListener());
            registry.prependListeners(EventType.FLUSH_ENTITY, new OutdatedListener());
            registry.appendListeners(EventType.LOCK, event -> RowLocks.reload(event.getSession()));
            registry.appendListeners(EventType.LOAD, (event, _) -> {
                if (RowLocks.locksRow(event.getLockMode())) {
                    RowLocks.reload(event.getSession());
                }
            });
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
            mark.beforeFind(session, entity, entry, RowLocks.locksRow(event.getLockMode()));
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
