package io.coordkit.spring.internal.entities;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SessionImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.orm.jpa.EntityManagerHolder;

/**
 * The entities that a caller has loaded before its own writes, as a request with open-in-view has. Own writes use another
 * session. If they mark an order as paid, the caller's next flush would write the old state back. If they change the
 * caller's copy and then fail, that flush would store the change. So both kinds of copies are read again afterwards.
 *
 * <p>Needs Hibernate and {@code spring-orm}. Not thread-safe.
 *
 * <p>A copy with unsaved changes of the caller stays as it is. A {@code Set} of embeddables without {@code equals}
 * always counts as changed.
 */
public final class CallerEntities {
    private static final Logger log = LoggerFactory.getLogger(CallerEntities.class);

    private final SessionImplementor session;
    private final EntityWrites writes;

    /** The entities with changes of the caller, which a refresh would discard. */
    private final Set<Object> kept = identitySet();

    private CallerEntities(SessionImplementor session) {
        this.session = session;
        if (!session.isTransactionInProgress()) {
            keepChanged();
        }
        this.writes = new EntityWrites(session.getFactory());
    }

    /** Begins to watch the sessions among these resources of the current thread. Each needs a call of {@link #update}. */
    public static List<CallerEntities> watch(Collection<Object> resources) {
        List<CallerEntities> all = new ArrayList<>();
        for (Object resource : resources) {
            if (resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof SessionImplementor session) {
                all.add(new CallerEntities(session));
            }
        }
        return all;
    }

    /** Also notes the writes of the current thread, until the result is run. Any thread may call this. */
    Runnable watchThisThread() {
        return writes.includeThisThread();
    }

    /** Whether the session would need a connection of the pool to load a lazy relation. */
    public boolean mayBorrow() {
        return !session.isTransactionInProgress() && session.getStatistics().getEntityCount() > 0;
    }

    private void keepChanged() {
        EntityCopy.allOf(session).stream().filter(CallerEntities::mayBeChanged).forEach(copy -> kept.add(copy.entity));
    }

    /** The comparison calls the application's getters and converters. */
    private static boolean mayBeChanged(EntityCopy copy) {
        try {
            return copy.isChanged();
        } catch (RuntimeException e) {
            log.debug("An entity of {} could not be compared with its loaded state", copy.typeName(), e);
            return true;
        }
    }

    /**
     * Call this after the own writes, whatever their outcome is. A failure is only logged.
     *
     * @param mayRead false to detach the outdated entities, without a wait for the database
     */
    public void update(boolean mayRead) {
        writes.close();
        boolean wasConnected =
                session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected();
        Set<Object> pending = identitySet();
        try {
            List<EntityCopy> outdated = findOutdated();
            outdated.forEach(copy -> pending.add(copy.entity));
            if (mayRead) {
                refresh(outdated, pending, writes::mayIncludeCollectionsOf);
                session.afterOperation(true);
            }
            if (!wasConnected) { // the caller may now wait for confirms that need this connection
                ViewSessions.returnIfIdle(session);
            }
        } catch (RuntimeException e) { // each further entity could wait for the pool or the database again
            log.warn(
                    "The caller's entities could not be refreshed after own writes, so they are detached. The"
                            + " transaction's outcome stands. Load them again before you change them",
                    e);
        }
        if (!pending.isEmpty()) {
            EntityCopy.allOf(session).stream()
                    .filter(copy -> pending.contains(copy.entity))
                    .forEach(EntityCopy::detach);
        }
    }

    private List<EntityCopy> findOutdated() {
        boolean isInTransaction = session.isTransactionInProgress();
        if (isInTransaction) { // that transaction commits all changes, and an abort rolls it back
            keepChanged();
        }
        List<EntityCopy> outdated = new ArrayList<>();
        Set<String> unrefreshed = new TreeSet<>();
        Set<String> unstored = new TreeSet<>();
        for (EntityCopy copy : EntityCopy.allOf(session)) {
            boolean isWritten = writes.mayInclude(copy.key());
            if (kept.contains(copy.entity)) {
                if (isWritten || !isInTransaction) {
                    unrefreshed.add(copy.typeName());
                }
            } else if (isWritten) {
                outdated.add(copy);
            } else if (!isInTransaction && mayBeChanged(copy)) {
                outdated.add(copy);
                unstored.add(copy.typeName());
            }
        }
        warn(
                unrefreshed,
                "The caller of own writes has entities of {} with unsaved changes, so they are not refreshed. Saving"
                        + " them can undo the own writes. Save them before run, or load and change them in the own writes");
        warn(
                unstored,
                "Own writes have changed the caller's entities of {}, but have not stored them. They are read again,"
                        + " so unsaved changes are lost. Load the entities inside the own writes");
        return outdated;
    }

    private void warn(Set<String> types, String text) {
        if (!types.isEmpty() && writes.warnings().tryPass(types + text)) {
            log.warn(text, types);
        }
    }

    /** Also refreshes the entities that refer to a deleted one, because their cascade would try to insert it again. */
    private void refresh(List<EntityCopy> outdated, Set<Object> pending, Predicate<EntityKey> withCollections) {
        Set<Object> deleted = identitySet();
        for (EntityCopy copy : outdated) {
            if (!copy.refresh(withCollections.test(copy.key()))) {
                deleted.add(copy.entity);
            }
            pending.remove(copy.entity);
        }
        if (!deleted.isEmpty()) {
            List<EntityCopy> referring = EntityCopy.allOf(session).stream()
                    .filter(copy -> !kept.contains(copy.entity) && copy.refersTo(deleted))
                    .toList();
            referring.forEach(copy -> pending.add(copy.entity));
            refresh(referring, pending, any -> true);
        }
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }
}
