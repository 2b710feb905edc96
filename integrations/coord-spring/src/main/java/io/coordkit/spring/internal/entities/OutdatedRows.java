package io.coordkit.spring.internal.entities;

import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.snapshot.ChangeCheck;
import io.coordkit.internal.snapshot.SnapshotWatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a statement under a lock that changes the row of an {@link OutdatedEntity}, because the entity's old fields may
 * have decided on it. It does so whether or not anybody else has changed the row. To find that out, it would have to
 * lock all loaded rows first, which causes deadlocks.
 */
record OutdatedRows(SessionImplementor session) implements ChangeCheck {
    @Override
    public Runnable beforeChange() {
        List<Runnable> comparisons = new ArrayList<>();
        outdated().forEach((type, entries) -> {
            var before = read(type, entries);
            comparisons.add(() -> {
                var after = read(type, entries);
                try (CurrentRows rows = new CurrentRows(session)) {
                    for (int i = 0; i < entries.size(); i++) {
                        if (rows.differ(type, before.get(i), after.get(i))) {
                            throw rejection(entries.get(i));
                        }
                    }
                }
            });
        });
        return () -> comparisons.forEach(Runnable::run);
    }

    /** A flush makes its own comparison. */
    private Map<EntityPersister, List<EntityEntry>> outdated() {
        Map<EntityPersister, List<EntityEntry>> byType = new LinkedHashMap<>();
        PersistenceContext context = session.getPersistenceContextInternal();
        if (!session.isOpen() || context.isFlushing()) {
            return byType;
        }
        for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
            EntityEntry entry = each.getValue();
            OutdatedEntity mark = entry.getExtraState(OutdatedEntity.class);
            if (mark != null && mark.hasOldRowUnderLock() && entry.getStatus() != Status.GONE) {
                byType.computeIfAbsent(entry.getPersister(), _ -> new ArrayList<>())
                        .add(entry);
            }
        }
        return byType;
    }

    private List<Object @Nullable []> read(EntityPersister type, List<EntityEntry> entries) {
        try (CurrentRows rows = new CurrentRows(session)) {
            return rows.of(type, entries.stream().map(EntityEntry::getId).toList());
        }
    }

    /** The statement has run, so the transaction fails even if the application catches this. */
    private static IllegalStateException rejection(EntityEntry entry) {
        var rejection = new IllegalStateException("A statement under lock '"
                + entry.getExtraState(OutdatedEntity.class).lock() + "' is rejected, because it changes the row of a "
                + entry.getEntityName() + " that was loaded before the lock and could not be reloaded. Its old values"
                + " would miss the changes of the lock's last holder. " + SnapshotWatch.remedy()
                + ". On MySQL and MariaDB, you can also find the entity with PESSIMISTIC_WRITE under the lock");
        ThreadTransaction.current().ifPresent(transaction -> transaction.fail(rejection));
        return rejection;
    }
}
