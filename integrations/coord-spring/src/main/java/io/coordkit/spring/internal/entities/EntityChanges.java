package io.coordkit.spring.internal.entities;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;

/**
 * Finds the changes that a piece of code has made in the sessions of its transaction, flushed or not. Looks only at the
 * entities that this code has loaded or persisted, so that the beginning takes constant time. Needs Hibernate and
 * {@code spring-orm}. Stateless.
 */
public final class EntityChanges {
    private EntityChanges() {}

    /** Returns a check for the sessions among these resources of the current thread. */
    public static BooleanSupplier fromNow(Collection<Object> resources) {
        List<BooleanSupplier> checks = ViewSessions.among(resources).stream()
                .filter(SessionImplementor::isTransactionInProgress)
                .map(EntityChanges::fromNow)
                .toList();
        return () -> checks.stream().anyMatch(BooleanSupplier::getAsBoolean);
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
