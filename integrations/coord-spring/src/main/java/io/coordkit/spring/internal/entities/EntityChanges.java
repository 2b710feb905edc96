package io.coordkit.spring.internal.entities;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;

/**
 * Finds the changes that a piece of code has made in the sessions of its transaction, flushed or not. Needs Hibernate
 * and {@code spring-orm}. Stateless.
 */
public final class EntityChanges {
    private EntityChanges() {}

    /**
     * Returns a check for the sessions among these resources of the current thread. It looks only at the entities that
     * the code has loaded or persisted, so that the beginning takes constant time.
     */
    public static BooleanSupplier fromNow(Collection<Object> resources) {
        List<BooleanSupplier> checks =
                inTransaction(resources).map(EntityChanges::fromNow).toList();
        return () -> checks.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /** Flushes the sessions among these resources, unless one is busy: an entity listener may be the caller. */
    public static void flush(Collection<Object> resources) {
        inTransaction(resources).forEach(session -> {
            PersistenceContext context = session.getPersistenceContextInternal();
            boolean isBusy = context.isFlushing() || context.getCascadeLevel() > 0 || !context.isLoadFinished();
            if (!isBusy && session.getHibernateFlushMode() != FlushMode.MANUAL) {
                session.flush();
            }
        });
    }

    /** Returns a value for each session among these resources. It changes when the session loads, locks or writes. */
    public static List<Object> states(Collection<Object> resources) {
        return inTransaction(resources).map(EntityChanges::stateOf).toList();
    }

    /** Whether a session among these resources has an unflushed change, or can only roll back. */
    public static boolean isAnyDirty(Collection<Object> resources) {
        return inTransaction(resources)
                .anyMatch(session -> session.accessTransaction().getRollbackOnly()
                        || EntityCopy.allOf(session).stream().anyMatch(EntityCopy::mayBeChanged));
    }

    private static Stream<SessionImplementor> inTransaction(Collection<Object> resources) {
        return ViewSessions.among(resources).stream().filter(SessionImplementor::isTransactionInProgress);
    }

    /** Hibernate replaces the loaded state or the snapshot when it reads or writes the rows. Both compare by identity. */
    private static Object stateOf(SessionImplementor session) {
        PersistenceContext context = session.getPersistenceContextInternal();
        Set<Object> snapshots = EntityCopy.identitySet();
        context.forEachCollectionEntry((collection, entry) -> snapshots.add(entry.getSnapshot()), false);
        snapshots.remove(null);
        var entries = Arrays.stream(context.reentrantSafeEntityEntries())
                .map(Map.Entry::getValue)
                .map(each ->
                        Arrays.asList(each.getLoadedState(), each.getVersion(), each.getStatus(), each.getLockMode()));
        return List.of(snapshots, entries.toList());
    }

    private static BooleanSupplier fromNow(SessionImplementor session) {
        int known = session.getPersistenceContextInternal().getNumberOfManagedEntities();
        return () -> {
            var entries = session.getPersistenceContextInternal().reentrantSafeEntityEntries();
            var added = Arrays.stream(entries).skip(known).toList(); // a session keeps the order of arrival
            Set<Object> entities = EntityCopy.identitySet();
            added.forEach(each -> entities.add(each.getKey()));
            return added.stream().anyMatch(each -> isWritten(each.getValue()))
                    || EntityCopy.allOf(session).stream()
                            .anyMatch(copy -> entities.contains(copy.entity) && copy.mayBeChanged());
        };
    }

    /** Hibernate gives an entity the mode {@code WRITE} when it inserts or updates the row. */
    private static boolean isWritten(EntityEntry entry) {
        return !entry.isExistsInDatabase()
                || entry.getStatus() == Status.DELETED
                || entry.getLockMode() == LockMode.WRITE;
    }
}
