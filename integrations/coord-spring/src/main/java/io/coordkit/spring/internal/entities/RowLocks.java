package io.coordkit.spring.internal.entities;

import java.lang.reflect.Proxy;
import java.util.Map;
import org.hibernate.LockMode;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;

/**
 * Reloads each {@link OutdatedEntity} whose row the application has locked. A locking read sees the latest row. Of all
 * loaded rows, it would cause deadlocks.
 *
 * <p>Hibernate has no event for a query that returns a loaded entity. But it ends each query by initializing the eager
 * collections that are still pending, so a stand-in for one gets that call. Not thread-safe.
 */
@SuppressWarnings("serial") // a session does not serialize its listeners
final class RowLocks implements SessionEventListener {
    private static final String IS_WATCHED = RowLocks.class.getName();

    private final SessionImplementor session;
    private final PersistentCollection<?> standIn;
    private boolean isDue;

    private RowLocks(SessionImplementor session) {
        this.session = session;
        this.standIn = (PersistentCollection<?>) Proxy.newProxyInstance(
                RowLocks.class.getClassLoader(), new Class<?>[] {PersistentCollection.class}, (_, _, _) -> {
                    afterQuery();
                    return null;
                });
    }

    static void watchQueries(SessionImplementor session) {
        if (!session.getProperties().containsKey(IS_WATCHED)) {
            session.setProperty(IS_WATCHED, true);
            session.addEventListeners(new RowLocks(session));
        }
    }

    @Override
    public void jdbcExecuteStatementEnd() {
        isDue = true;
        session.getPersistenceContextInternal().addNonLazyCollection(standIn);
    }

    private void afterQuery() {
        if (isDue) {
            isDue = false;
            reload(session);
        }
    }

    static boolean locksRow(LockMode mode) {
        return mode.greaterThan(LockMode.OPTIMISTIC_FORCE_INCREMENT) && mode != LockMode.WRITE;
    }

    static void reload(SessionImplementor session) {
        PersistenceContext context = session.getPersistenceContextInternal();
        if (context.isFlushing() || context.getCascadeLevel() > 0) {
            return;
        }
        for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
            EntityEntry entry = each.getValue();
            OutdatedEntity mark = entry.getExtraState(OutdatedEntity.class);
            if (mark != null && locksRow(entry.getLockMode()) && entry.getStatus() != Status.DELETED) {
                mark.afterRowLock(session, each.getKey(), entry);
            }
        }
    }
}
