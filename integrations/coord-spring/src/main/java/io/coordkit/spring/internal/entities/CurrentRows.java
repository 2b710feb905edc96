package io.coordkit.spring.internal.entities;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;

/**
 * Compares what a session has loaded with the database. A second session reads on the same connection, so the first one
 * is neither flushed nor changed. Not thread-safe.
 */
final class CurrentRows implements AutoCloseable {
    static final int BATCH_SIZE = 500;

    private final SessionImplementor session;
    private final SessionImplementor reader;

    CurrentRows(SessionImplementor session) {
        // The subtype's builder differs between Hibernate 6 and 7.
        this(session, ((Session) session).sessionWithOptions().connection().openSession());
    }

    /** Reads on the connection of another transaction. */
    CurrentRows(SessionImplementor session, Connection other) {
        this(
                session,
                ((SessionFactory) session.getFactory())
                        .withOptions()
                        .tenantIdentifier(session.getTenantIdentifierValue())
                        .autoJoinTransactions(false)
                        .connection(other)
                        .openSession());
    }

    private CurrentRows(SessionImplementor session, Session second) {
        this.session = session;
        this.reader = (SessionImplementor) second;
        reader.setCacheMode(CacheMode.IGNORE);
        reader.setHibernateFlushMode(FlushMode.MANUAL);
        reader.setDefaultReadOnly(true);
    }

    /** Returns the property values for each ID, or null if its row is gone. */
    List<Object @Nullable []> of(EntityPersister type, List<Object> ids) {
        List<?> rows = ids.size() == 1
                ? Arrays.asList(type.load(ids.getFirst(), null, LockMode.NONE, reader))
                : reader.byMultipleIds(type.getEntityName())
                        .withBatchSize(BATCH_SIZE)
                        .multiLoad(ids);
        return rows.stream().map(row -> values(type, row)).toList();
    }

    /** As {@link #changes}, by a locking read, which does not use the snapshot. Null if the row is gone. */
    int @Nullable [] lockedChanges(Object entity, EntityEntry entry, LockMode mode) {
        EntityPersister type = entry.getPersister();
        Object[] row = values(type, LockingReads.load(reader, type, entry.getId(), null, mode));
        return row == null ? null : changes(entity, entry, row).toArray();
    }

    boolean differsLocked(PersistentCollection<?> collection) {
        CollectionEntry known = session.getPersistenceContextInternal().getCollectionEntry(collection);
        CollectionPersister role = known == null ? null : known.getLoadedPersister();
        return role != null && !outdated(role, List.of(collection), true).isEmpty();
    }

    private static Object @Nullable [] values(EntityPersister type, @Nullable Object row) {
        return row == null || !type.isInstance(Hibernate.unproxy(row)) ? null : type.getValues(Hibernate.unproxy(row));
    }

    /** Returns the indexes of the properties that the row has changed, apart from collections. */
    IntStream changes(Object entity, EntityEntry entry, Object[] row) {
        Type[] types = entry.getPersister().getPropertyTypes();
        Object[] loaded = entry.getLoadedState() != null
                ? entry.getLoadedState()
                : entry.getPersister().getValues(entity);
        return IntStream.range(0, types.length).filter(i -> differ(types[i], loaded[i], row[i]));
    }

    private boolean differ(Type type, @Nullable Object loaded, @Nullable Object row) {
        if (type.isCollectionType() || (loaded == null ? row == null : EntityStates.isUnfetched(loaded))) {
            return false;
        }
        if (loaded == null || row == null || EntityStates.isUnfetched(row)) {
            return true;
        }
        if (type.isEntityType() || type.isAnyType()) {
            return !Objects.equals(plain(type, loaded), plain(type, row));
        }
        if (type instanceof CompositeType parts) {
            Object[] mine = parts.getPropertyValues(loaded);
            Object[] theirs = parts.getPropertyValues(row);
            return IntStream.range(0, mine.length).anyMatch(i -> differ(parts.getSubtypes()[i], mine[i], theirs[i]));
        }
        return PropertyChanges.differ(session, type, loaded, row) && !PropertyChanges.isStoredAs(loaded, row);
    }

    /** Returns those collections of one role whose rows are not the loaded ones. */
    List<PersistentCollection<?>> outdated(CollectionPersister role, List<PersistentCollection<?>> all, boolean locks) {
        EntityPersister owner = role.getOwnerEntityPersister();
        String path = role.getRole().substring(owner.getEntityName().length() + 1);
        String hql = "select o from " + owner.getEntityName() + " o left join fetch o." + path + " where id(o) in :ids";
        List<Object> ids = all.stream().map(each -> idOf(each.getOwner())).toList();
        for (int from = 0; from < ids.size(); from += BATCH_SIZE) {
            var query = reader.createSelectionQuery(hql, Object.class)
                    .setParameterList("ids", ids.subList(from, Math.min(ids.size(), from + BATCH_SIZE)));
            (locks ? LockingReads.withJoins(query) : query).getResultList();
        }
        return all.stream()
                .filter(each -> !contents(role, loadedOf(each)).equals(contents(role, rowsOf(role, each))))
                .toList();
    }

    private static Object loadedOf(PersistentCollection<?> collection) {
        return Objects.requireNonNullElse(collection.getStoredSnapshot(), collection.getValue());
    }

    private Object rowsOf(CollectionPersister role, PersistentCollection<?> mine) {
        var rows = reader.getPersistenceContextInternal().getCollection(new CollectionKey(role, mine.getKey()));
        return rows == null ? List.of() : rows.getValue();
    }

    /** Counts the pairs of index and element, in a form that is equal in all sessions. */
    @SuppressWarnings("removal") // Hibernate 7 still has these types, and has no other way to them
    private Map<List<?>, Integer> contents(CollectionPersister role, Object elements) {
        Map<List<?>, Integer> counts = new HashMap<>();
        Map<?, ?> indexed = elements instanceof Map<?, ?> map ? map : byPosition(elements);
        indexed.forEach((index, element) -> counts.merge(
                Arrays.asList(
                        role.hasIndex() ? plain(role.getIndexType(), index) : null,
                        plain(role.getElementType(), element)),
                1,
                Integer::sum));
        return counts;
    }

    private static Map<Integer, @Nullable Object> byPosition(Object elements) {
        Map<Integer, @Nullable Object> all = new HashMap<>();
        Object[] array = elements instanceof Collection<?> collection
                ? collection.toArray()
                : ObjectUtils.toObjectArray(elements);
        Arrays.stream(array).forEach(element -> all.put(all.size(), element));
        return all;
    }

    private @Nullable Object plain(Type type, @Nullable Object value) {
        if (value != null && (type.isEntityType() || type.isAnyType())) {
            Object id = idOf(value);
            String name = value instanceof HibernateProxy proxy
                    ? proxy.getHibernateLazyInitializer().getEntityName()
                    : null;
            EntityPersister entity = name == null
                    ? session.getEntityPersister(null, value)
                    : session.getFactory().getMappingMetamodel().getEntityDescriptor(name);
            return Arrays.asList(entity.getRootEntityName(), plain(entity.getIdentifierType(), id));
        }
        if (value != null && type instanceof CompositeType parts) {
            List<@Nullable Object> fields = new ArrayList<>();
            Arrays.stream(parts.getPropertyValues(value))
                    .forEach(field -> fields.add(plain(parts.getSubtypes()[fields.size()], field)));
            return fields;
        }
        return value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
    }

    private Object idOf(Object entity) {
        return session.getFactory().getPersistenceUnitUtil().getIdentifier(entity);
    }

    @Override
    public void close() {
        reader.close();
    }
}
