package io.coordkit.spring.internal.entities;

import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.lock.internal.engine.LocksInUse;
import jakarta.persistence.OptimisticLockException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.jspecify.annotations.Nullable;

/**
 * The mark of an entity that could not be reloaded at a lock: its snapshot is too old, or the caller and the row have
 * changed the same property. Under that lock, a locking read reloads it, and a plain {@code find} does not return it.
 * Before Hibernate writes it, or a statement changes its table, a locking read compares it with its row. The mark lives
 * in Hibernate's entry, so a refresh removes it. Not thread-safe.
 */
final class OutdatedEntity implements EntityEntryExtraState {
    private final Set<PersistentCollection<?>> collections = Collections.newSetFromMap(new IdentityHashMap<>());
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
            OutdatedListener.addTo(session);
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

    /** Marks the row as possibly changed. Returns false if it had that mark already. */
    boolean rowMayDiffer() {
        boolean isNew = !rowMayDiffer;
        rowMayDiffer = true;
        return isNew;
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

    private Optional<String> lockInUse() {
        return isOutdated() ? LocksInUse.grantedAfter(grantedAt - 1) : Optional.empty();
    }

    void beforeFind(SessionImplementor session, Object entity, EntityEntry entry, boolean locksRow) {
        if (rowIsGone) {
            EntityCopy.of(session, entity).detach();
            return;
        }
        Optional<String> inUse = lockInUse();
        if (inUse.isPresent() && locksRow && !rowMayDiffer) { // only collections are in doubt
            reloadLocked(session, entity, entry);
        } else if (inUse.isPresent() && !locksRow) {
            throw new IllegalStateException("Finding " + entry.getEntityName() + " under lock '" + inUse.get()
                    + "' is rejected, because the entity was loaded before the lock and could not be reloaded. "
                    + SnapshotWatch.remedy() + ". Change the entity only under the lock. On MySQL and MariaDB,"
                    + " you can also find it with PESSIMISTIC_WRITE");
        }
    }

    /** Hibernate keeps the old values of a loaded entity when it locks its row. */
    void afterRowLock(SessionImplementor session, Object entity, EntityEntry entry) {
        if (rowMayDiffer && lockInUse().isPresent()) {
            reloadLocked(session, entity, entry);
        }
    }

    private void reloadLocked(SessionImplementor session, Object entity, EntityEntry entry) {
        LockMode mode = entry.getLockMode() == LockMode.PESSIMISTIC_READ
                ? LockMode.PESSIMISTIC_READ
                : LockMode.PESSIMISTIC_WRITE;
        int[] theirs;
        try (CurrentRows rows = new CurrentRows(session)) {
            theirs = rows.lockedChanges(entity, entry, mode);
            if (theirs == null
                    || InPlaceReload.hidesConflict(entry, theirs)
                    || InPlaceReload.losesChange(session, entity, entry, theirs)
                    || collections.stream().anyMatch(rows::differsLocked)) {
                throw conflict(entry);
            }
        }
        rowMayDiffer = false;
        collections.clear();
        if (theirs.length > 0) {
            InPlaceReload.entities(session, List.of(entity), mode);
        }
    }

    /** Locks the row, and throws if it has changed. Afterwards it is up to date until the transaction ends. */
    void compareRow(SessionImplementor session, Object entity, EntityEntry entry) {
        if (rowMayDiffer) {
            try (CurrentRows rows = new CurrentRows(session)) {
                int[] theirs = rows.lockedChanges(entity, entry, LockMode.PESSIMISTIC_WRITE);
                if (theirs == null || theirs.length > 0) {
                    throw conflict(entry);
                }
            }
            rowMayDiffer = false;
        }
    }

    /** Throws if the row has changed, as another transaction sees it. That one began under the lock, so it needs no row lock. */
    void compareRowIn(CurrentRows rows, Object entity, EntityEntry entry) {
        if (rowMayDiffer && lockInUse().isPresent()) {
            Object[] row = rows.of(entry.getPersister(), List.of(entry.getId())).getFirst();
            if (row == null || rows.changes(entity, entry, row).findAny().isPresent()) {
                throw conflict(entry);
            }
        }
    }

    void beforeFlush(SessionImplementor session, Object entity, EntityEntry entry) {
        if (rowMayDiffer
                && (entry.getStatus() == Status.DELETED
                        || PropertyChanges.unsaved(session, entity, entry)
                                .findAny()
                                .isPresent())) {
            compareRow(session, entity, entry);
        }
        PersistenceContext context = session.getPersistenceContextInternal();
        List<PersistentCollection<?>> written = collections.stream()
                .filter(each -> isChanged(each, context.getCollectionEntry(each)))
                .toList();
        if (!written.isEmpty()) {
            try (CurrentRows rows = new CurrentRows(session)) {
                if (written.stream().anyMatch(rows::differsLocked)) {
                    throw conflict(entry);
                }
            }
            written.forEach(collections::remove);
        }
    }

    private OptimisticLockException conflict(EntityEntry entry) {
        return new OptimisticLockException(entry.getEntityName() + " was loaded before lock '" + lock
                + "' and could not be reloaded. Since it was loaded, another transaction or a statement of this one"
                + " has changed its row or one of its collections. " + SnapshotWatch.remedy()
                + ". Change the entity only under the lock");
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
}
