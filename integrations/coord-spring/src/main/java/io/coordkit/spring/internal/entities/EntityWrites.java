package io.coordkit.spring.internal.entities;

import io.coordkit.internal.logging.Throttle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.AbstractCollectionEvent;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.event.spi.RefreshEvent;
import org.hibernate.event.spi.RefreshEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.OneToOneType;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Records which entities the current thread writes or merges, in any session of one factory. Hibernate does not know the rows of
 * a bulk update. But code that needs its result refreshes the entity or clears the session, so these calls count as
 * writes too. Thread-safe, but the creating thread closes it.
 */
final class EntityWrites implements AutoCloseable {
    private final Listener listener;
    private final @Nullable EntityWrites outer;
    private final Consumer<PostLoadEvent> afterLoad;
    private final Set<EntityKey> keys = ConcurrentHashMap.newKeySet();
    private final Set<EntityKey> withCollections = ConcurrentHashMap.newKeySet();
    private final Map<EntityKey, Object[]> lastStates = new ConcurrentHashMap<>();
    private final Set<Object> merged = Collections.synchronizedSet(EntityCopy.identitySet());
    private final Set<Object> inserted = Collections.synchronizedSet(EntityCopy.identitySet());
    private volatile boolean hasCleared;

    EntityWrites(SessionFactoryImplementor factory) {
        this(factory, event -> {});
    }

    /** @param afterLoad gets each entity that the thread loads, unless a later recording is open */
    EntityWrites(SessionFactoryImplementor factory, Consumer<PostLoadEvent> afterLoad) {
        this.afterLoad = afterLoad;
        listener = Listener.of(factory.getEventEngine().getListenerRegistry());
        outer = listener.current.get();
        listener.current.set(this);
    }

    /** Also records the writes of a thread of the coordinator, until the result is run. */
    Runnable includeThisThread() {
        listener.current.set(this);
        return listener.current::remove;
    }

    boolean mayInclude(EntityKey key) {
        return hasCleared || keys.contains(key) || includesCollectionsOf(key);
    }

    boolean includesCollectionsOf(EntityKey key) {
        return withCollections.contains(key);
    }

    boolean hasCleared() {
        return hasCleared;
    }

    /** Whether this very object was passed to {@code merge}, directly or by a cascade. */
    boolean hasMerged(Object entity) {
        return merged.contains(entity);
    }

    boolean mayHaveInserted(Object entity) {
        return inserted.contains(entity) || hasMerged(entity);
    }

    /** The property values of the last update; null if there was none, or if the entity was deleted afterwards. */
    Object @Nullable [] lastState(EntityKey key) {
        return lastStates.get(key);
    }

    /** Logs a warning, at most once a minute for each subject in this factory. */
    void warn(String text, String subject) {
        if (listener.warnings.tryPass(subject + text)) {
            LoggerFactory.getLogger(CallerEntities.class).warn(text, subject);
        }
    }

    /** Ends the recording. */
    @Override
    public void close() {
        listener.current.set(outer);
    }

    /** Hibernate has listeners only for a whole factory. This one is added at its first use, and stays. Thread-safe. */
    private static final class Listener implements RefreshEventListener, MergeEventListener {
        @SuppressWarnings("ThreadLocalUsage") // each factory has its own entities
        private final ThreadLocal<@Nullable EntityWrites> current = new ThreadLocal<>();

        private final Throttle.PerKey warnings = new Throttle.PerKey(System::nanoTime);

        static synchronized Listener of(EventListenerRegistry registry) {
            List<RefreshEventListener> all = new ArrayList<>();
            registry.getEventListenerGroup(EventType.REFRESH)
                    .fireEventOnEachListener(all, (each, found) -> found.add(each));
            return all.stream()
                    .filter(Listener.class::isInstance)
                    .map(Listener.class::cast)
                    .findAny()
                    .orElseGet(() -> new Listener().addTo(registry));
        }

        private Listener addTo(EventListenerRegistry registry) {
            registry.appendListeners(EventType.REFRESH, this);
            registry.appendListeners(EventType.MERGE, this);
            registry.appendListeners(EventType.POST_LOAD, event -> {
                EntityWrites latest = current.get();
                if (latest != null) {
                    latest.afterLoad.accept(event);
                }
            });
            registry.appendListeners(EventType.PRE_INSERT, event -> {
                record(writes -> writes.inserted.add(event.getEntity()));
                return false;
            });
            registry.appendListeners(
                    EventType.PRE_UPDATE, event -> beforeWrite(event.getId(), event.getPersister(), event.getState()));
            registry.appendListeners(
                    EventType.PRE_DELETE, event -> beforeWrite(event.getId(), event.getPersister(), null));
            registry.appendListeners(EventType.PRE_COLLECTION_UPDATE, this::addOwner);
            registry.appendListeners(EventType.PRE_COLLECTION_REMOVE, this::addOwner);
            registry.appendListeners(EventType.PRE_COLLECTION_RECREATE, this::addOwner);
            registry.appendListeners(EventType.FLUSH_ENTITY, this::addChangedInverses);
            // Spring also clears a session after its rollback.
            registry.appendListeners(EventType.CLEAR, event -> {
                if (event.getSession().isTransactionInProgress()) {
                    record(writes -> writes.hasCleared = true);
                }
            });
            return this;
        }

        /** Returns false, which lets the write happen. */
        private boolean beforeWrite(Object id, EntityPersister type, Object @Nullable [] state) {
            record(writes -> {
                EntityKey key = new EntityKey(id, type);
                writes.keys.add(key);
                writes.lastStates.compute(key, (same, earlier) -> state);
            });
            return false;
        }

        /**
         * These changes write only other entities' rows, and have no event: a new one-to-one, and with bytecode
         * enhancement an addition to a collection that is not loaded.
         */
        @SuppressWarnings("ReferenceEquality") // equals would load a proxy
        private void addChangedInverses(FlushEntityEvent event) {
            EntityEntry entry = event.getEntityEntry();
            Object[] loaded = entry.getLoadedState();
            Object[] values = event.getPropertyValues();
            for (int i = 0; current.get() != null && loaded != null && i < loaded.length; i++) {
                if (entry.getPersister().getPropertyTypes()[i] instanceof OneToOneType && loaded[i] != values[i]) {
                    record(writes -> writes.keys.add(entry.getEntityKey()));
                } else if (values[i] instanceof PersistentCollection<?> lazy && lazy.hasQueuedOperations()) {
                    add(event.getSession(), event.getEntity());
                }
            }
        }

        private void addOwner(AbstractCollectionEvent event) {
            add(event.getSession(), event.getAffectedOwnerOrNull());
        }

        @Override
        public void onRefresh(RefreshEvent event) {
            add(event.getSession(), event.getObject());
        }

        @Override
        public void onRefresh(RefreshEvent event, RefreshContext cascade) {
            onRefresh(event);
        }

        @Override
        public void onMerge(MergeEvent event) {
            if (Hibernate.isInitialized(event.getOriginal())) {
                record(writes -> writes.merged.add(Hibernate.unproxy(event.getOriginal())));
            }
        }

        @Override
        public void onMerge(MergeEvent event, MergeContext cascade) {
            onMerge(event);
        }

        /** @param session null for a stateless session */
        private void add(@Nullable EventSource session, @Nullable Object entity) {
            if (current.get() != null && session != null && entity != null && Hibernate.isInitialized(entity)) {
                EntityEntry entry = session.getPersistenceContextInternal().getEntry(Hibernate.unproxy(entity));
                if (entry != null) {
                    record(writes -> writes.withCollections.add(entry.getEntityKey()));
                }
            }
        }

        private void record(Consumer<EntityWrites> note) {
            for (EntityWrites writes = current.get(); writes != null; writes = writes.outer) {
                note.accept(writes);
            }
        }
    }
}
