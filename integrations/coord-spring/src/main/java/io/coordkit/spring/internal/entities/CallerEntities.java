package io.coordkit.spring.internal.entities;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.SessionImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entities that a caller has loaded before its local work, as a request with open-in-view has. Local work uses
 * another session. If it marks an order as paid, the caller's next flush would write the old state back. If they merge
 * the caller's copy, that flush would insert its new children again. So such copies are read again after a commit. An
 * unsaved change stays for the caller to save, if the row still has the loaded value. Otherwise the row wins, because
 * the change may only mirror an SQL update. Without a commit, the local work's changes to the copies are discarded.
 *
 * <p>Needs Hibernate and {@code spring-orm}. Not thread-safe.
 *
 * <p>A copy that the caller had changed before is read again only if it was merged. A {@code Set} of embeddables without
 * {@code equals} always counts as changed. In a row that {@code @SQLRestriction} hides, only basic columns can win.
 */
public final class CallerEntities {
    private static final Logger log = LoggerFactory.getLogger(CallerEntities.class);

    private final SessionImplementor session;
    private final EntityWrites writes;

    /** The entities with changes of the caller, which only a merge has stored. */
    private final Set<Object> kept = EntityCopy.identitySet();

    /** Each gives one of these entities its state from before the local work. */
    private final List<Runnable> undo = new ArrayList<>();

    private CallerEntities(SessionImplementor session) {
        this.session = session;
        rememberChanged();
        this.writes = new EntityWrites(session.getFactory());
    }

    /** Begins to watch the sessions among these resources of the current thread. Each needs a call of {@link #update}. */
    public static List<CallerEntities> watch(Collection<Object> resources) {
        return ViewSessions.among(resources).stream().map(CallerEntities::new).toList();
    }

    /** Also notes the writes of the current thread, until the result is run. Any thread may call this. */
    Runnable watchThisThread() {
        return writes.includeThisThread();
    }

    /** Whether the session would need a connection of the pool to load a lazy relation. */
    public boolean mayBorrow() {
        return !session.isTransactionInProgress() && session.getStatistics().getEntityCount() > 0;
    }

    private void rememberChanged() {
        undo.clear();
        if (!session.isTransactionInProgress()) {
            for (EntityCopy copy : keepChanged()) {
                try {
                    undo.add(copy.remember());
                } catch (RuntimeException e) { // of the application's getters and converters
                    log.debug("The state of an entity of {} could not be copied", copy.typeName(), e);
                }
            }
        }
    }

    private List<EntityCopy> keepChanged() {
        List<EntityCopy> changed = EntityCopy.allOf(session).stream()
                .filter(EntityCopy::mayBeChanged)
                .toList();
        changed.forEach(copy -> kept.add(copy.entity));
        return changed;
    }

    /** Call this before the local work runs again. It would otherwise change the copies a second time. */
    public void discardChanges() {
        reload(false, true);
        rememberChanged();
    }

    /**
     * Call this after the local work, whatever its outcome is. A failure is only logged.
     *
     * @param isCommitted false after an abort, and if the outcome is unknown
     * @param mayRead false to detach the outdated entities, without a wait for the database
     */
    public void update(boolean isCommitted, boolean mayRead) {
        writes.close();
        reload(isCommitted, mayRead);
    }

    private void reload(boolean isCommitted, boolean mayRead) {
        boolean wasConnected =
                session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected();
        Queue<EntityCopy> outdated = new ArrayDeque<>();
        try {
            findOutdated(isCommitted, outdated);
            if (mayRead) {
                if (!isCommitted) {
                    undo.forEach(Runnable::run);
                }
                refresh(outdated, isCommitted, false);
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
        outdated.forEach(EntityCopy::detach);
    }

    private void findOutdated(boolean isCommitted, Queue<EntityCopy> outdated) {
        boolean isInTransaction = session.isTransactionInProgress();
        if (isInTransaction) { // that transaction commits all changes, and an abort rolls it back
            keepChanged();
        }
        for (EntityCopy copy : EntityCopy.allOf(session)) {
            boolean isWritten = writes.mayInclude(copy.key());
            if (isCommitted && writes.hasMerged(copy.entity) && (isWritten || copy.mayBeChanged())) {
                kept.remove(copy.entity);
                outdated.add(copy);
            } else if (kept.contains(copy.entity)) {
                if (isWritten || !isInTransaction) {
                    writes.warn(
                            "The caller has entities of {} with unsaved changes, so they are not refreshed. Saving"
                                    + " them can undo the local work. Save them before run, or in the local work",
                            copy.typeName());
                }
            } else if (isWritten || (!isInTransaction && copy.mayBeChanged())) {
                outdated.add(copy);
                if (!isCommitted && !isWritten) {
                    writes.warn(
                            "Local work has changed the caller's entities of {}, but is not known to have committed."
                                    + " These changes are discarded. To commit them, save the entities in the local work",
                            copy.typeName());
                }
            }
        }
    }

    /** Also refreshes the entities that refer to a deleted one, because their cascade would try to insert it again. */
    private void refresh(Queue<EntityCopy> outdated, boolean isCommitted, boolean withCollections) {
        Set<Object> deleted = EntityCopy.identitySet();
        while (!outdated.isEmpty()) {
            EntityCopy copy = outdated.element(); // stays in the queue if this fails
            if (!copy.refresh(
                    writes, isCommitted, withCollections || writes.includesCollectionsOf(copy.key()), LockMode.NONE)) {
                deleted.add(copy.entity);
            }
            outdated.remove();
        }
        if (!deleted.isEmpty()) {
            EntityCopy.allOf(session).stream()
                    .filter(copy -> !kept.contains(copy.entity) && copy.refersTo(deleted::contains))
                    .forEach(outdated::add);
            refresh(outdated, isCommitted, true);
        }
    }
}
