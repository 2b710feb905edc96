package io.coordkit.spring.internal.entities;

import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.lang.reflect.Method;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EffectiveEntityGraph;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.graph.GraphSemantic;
import org.hibernate.graph.spi.RootGraphImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.SelectionQuery;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Makes reads that lock all their tables. Hibernate 7 locks only the first one, so MySQL would read the joined tables
 * from the snapshot. Stateless.
 */
final class LockingReads {
    private LockingReads() {}

    /** Reads a row. A locking read joins no association. */
    static @Nullable Object load(
            SessionImplementor session, EntityPersister type, Object id, @Nullable Object into, LockMode mode) {
        if (mode == LockMode.NONE) {
            return type.load(id, into, mode, session);
        }
        EffectiveEntityGraph effective = session.getLoadQueryInfluencers().getEffectiveEntityGraph();
        RootGraphImplementor<?> graph = effective.getGraph();
        GraphSemantic semantic = effective.getSemantic();
        effective.clear();
        try {
            EntityManager manager = session; // the subtype's method differs between Hibernate 6 and 7
            effective.applyGraph(
                    (RootGraphImplementor<?>) manager.createEntityGraph(type.getMappedClass()), GraphSemantic.FETCH);
            return type.load(id, into, mode, session);
        } finally {
            effective.clear();
            if (graph != null && semantic != null) {
                effective.applyGraph(graph, semantic);
            }
        }
    }

    /** Locks the fetched tables too. Hibernate 6 has no such scope, and needs none. */
    static SelectionQuery<?> withJoins(SelectionQuery<?> query) {
        for (Method method : SelectionQuery.class.getMethods()) {
            if (method.getName().equals("setLockScope")) {
                for (Object scope : method.getParameterTypes()[0].getEnumConstants()) {
                    if (scope.toString().equals("INCLUDE_FETCHES")) {
                        ReflectionUtils.invokeMethod(method, query, scope);
                    }
                }
            }
        }
        return query.setLockMode(LockModeType.PESSIMISTIC_WRITE);
    }
}
