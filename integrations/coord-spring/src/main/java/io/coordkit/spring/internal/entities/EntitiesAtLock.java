package io.coordkit.spring.internal.entities;

import io.coordkit.internal.snapshot.SnapshotWatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.ObjectOptimisticLockingFailureException;

/**
 * Brings the entities and collections of a session up to date at a new lock. One query for each type and each
 * collection role finds the rows that others have changed, and only those are reloaded. What cannot be reloaded becomes
 * an {@link OutdatedEntity}. Needs Hibernate and {@code spring-orm}. Not thread-safe.
 */
public final class EntitiesAtLock {
    private final SessionImplementor session;
    private final PersistenceContext context;
    private final String lock;
    private final long grantedAt;
    private final Map<EntityPersister, List<Object>> entities = new LinkedHashMap<>();
    private final Map<CollectionPersister, List<PersistentCollection<?>>> collections = new LinkedHashMap<>();

    private EntitiesAtLock(SessionImplementor session, String lock, long grantedAt) {
        this.session = session;
        this.context = session.getPersistenceContextInternal();
        this.lock = lock;
        this.grantedAt = grantedAt;
    }

    /** Reloads the sessions among the resources that Spring has bound to this thread. */
    public static void reload(Collection<Object> resources, String lock, long grantedAt) {
        for (SessionImplementor session : ViewSessions.among(resources)) {
            new EntitiesAtLock(session, lock, grantedAt).reload();
        }
    }

    private void reload() {
        findCandidates();
        if (entities.isEmpty() && collections.isEmpty()) {
            return;
        }
        boolean wasConnected =
                session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected();
        // A callback of an entity may take a lock while Hibernate iterates over the session.
        boolean isBusy = context.isFlushing() || !context.isLoadFinished() || context.getCascadeLevel() > 0;
        try {
            if (isBusy || !session.doReturningWork(SnapshotWatch::readsLatest)) {
                markAll();
            } else {
                reloadChanged();
            }
        } catch (ObjectOptimisticLockingFailureException conflict) {
            if (!session.isTransactionInProgress()) {
                session.clear(); // as Spring does at a rollback, so that a retry in the same request can succeed
            }
            throw conflict;
        } finally {
            if (!wasConnected) {
                ViewSessions.returnIfIdle(session);
            }
        }
    }

    private void findCandidates() {
        for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
            EntityEntry entry = each.getValue();
            // A row that the transaction has written or locked cannot have changed.
            if (isLoaded(entry)
                    && entry.getLockMode() != LockMode.WRITE
                    && !RowLocks.locksRow(entry.getLockMode())
                    && Hibernate.isInitialized(each.getKey())) {
                entities.computeIfAbsent(entry.getPersister(), type -> new ArrayList<>())
                        .add(each.getKey());
            }
        }
        context.forEachCollectionEntry(
                (collection, known) -> {
                    CollectionPersister role = known.getLoadedPersister();
                    EntityEntry owner = collection.getOwner() == null ? null : context.getEntry(collection.getOwner());
                    if (role != null
                            && owner != null
                            && isLoaded(owner)
                            && !isInsertedNow(owner, collection)
                            && collection.wasInitialized()) {
                        collections
                                .computeIfAbsent(role, same -> new ArrayList<>())
                                .add(collection);
                    }
                },
                false);
    }

    private static boolean isLoaded(EntityEntry entry) {
        return entry.isExistsInDatabase()
                && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY);
    }

    /** Nobody else can see such an owner, so nobody has changed its collection. */
    private static boolean isInsertedNow(EntityEntry owner, PersistentCollection<?> collection) {
        return collection.isDirectlyAccessible() && owner.getLockMode() == LockMode.WRITE;
    }

    private void reloadChanged() {
        collections.values().stream()
                .flatMap(List::stream)
                .forEach(each -> OutdatedEntity.forgetCollection(context.getEntry(each.getOwner()), each));
        List<PersistentCollection<?>> outdated = new ArrayList<>();
        List<Object> changed = new ArrayList<>();
        try (CurrentRows rows = new CurrentRows(session)) {
            entities.forEach((type, all) -> {
                var current = rows.of(
                        type,
                        all.stream().map(each -> context.getEntry(each).getId()).toList());
                for (int i = 0; i < all.size(); i++) {
                    if (mustReload(all.get(i), current.get(i), rows)) {
                        changed.add(all.get(i));
                    }
                }
            });
            collections.forEach((role, all) -> outdated.addAll(rows.outdated(role, all, false)));
        }
        InPlaceReload.entities(session, changed, LockMode.NONE);
        for (PersistentCollection<?> each : outdated) {
            if (!InPlaceReload.collection(session, each)) {
                mark(each.getOwner()).add(each);
            }
        }
    }

    private boolean mustReload(Object entity, Object @Nullable [] row, CurrentRows rows) {
        EntityEntry entry = context.getEntry(entity);
        OutdatedEntity.forgetRow(entry);
        if (row == null) {
            mark(entity).rowIsGone();
            return false;
        }
        int[] theirs = rows.changes(entity, entry, row).toArray();
        if (InPlaceReload.hidesConflict(entry, theirs)) {
            throw new ObjectOptimisticLockingFailureException(
                    entry.getEntityName(),
                    entry.getId(),
                    entry.getEntityName() + " was loaded before lock '" + lock + "', and its row has changed since."
                            + " A reload would hide that conflict from optimistic locking. Retry the transaction, or"
                            + " load the entity only under the lock",
                    null);
        }
        if (InPlaceReload.losesChange(session, entity, entry, theirs)) {
            mark(entity).rowMayDiffer();
            return false;
        }
        return theirs.length > 0;
    }

    private void markAll() {
        entities.forEach(this::markRows);
        collections
                .values()
                .forEach(all -> all.forEach(each -> mark(each.getOwner()).add(each)));
    }

    private void markRows(EntityPersister type, List<Object> all) {
        OutdatedRows rows = new OutdatedRows(session, type);
        for (Object each : all) {
            OutdatedEntity mark = mark(each);
            if (mark.rowMayDiffer()) {
                rows.add(each, context.getEntry(each), mark);
            }
        }
        rows.watch();
    }

    private OutdatedEntity mark(Object entity) {
        return OutdatedEntity.mark(session, context.getEntry(entity), lock, grantedAt);
    }
}
