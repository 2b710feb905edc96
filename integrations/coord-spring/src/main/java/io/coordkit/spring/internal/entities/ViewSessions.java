package io.coordkit.spring.internal.entities;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.resource.jdbc.spi.PhysicalConnectionHandlingMode;
import org.springframework.orm.jpa.EntityManagerHolder;

/** The sessions that open-in-view binds to a request's thread. Needs Hibernate and {@code spring-orm}. */
public final class ViewSessions {
    private ViewSessions() {}

    /** Makes the idle sessions among these resources of a thread return their connections. Entities stay attached. */
    public static void returnIdleConnections(Collection<Object> resources) {
        among(resources).forEach(ViewSessions::returnIfIdle);
    }

    /** Returns the open sessions among these resources of a thread. */
    static List<SessionImplementor> among(Collection<Object> resources) {
        List<SessionImplementor> sessions = new ArrayList<>();
        for (Object resource : resources) {
            if (resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof SessionImplementor session) {
                sessions.add(session);
            }
        }
        return sessions;
    }

    /** A connection with an open stream of results is not idle. */
    static void returnIfIdle(SharedSessionContractImplementor session) {
        LogicalConnectionImplementor connection = session.getJdbcCoordinator().getLogicalConnection();
        if (!session.isTransactionInProgress()
                && connection.isPhysicallyConnected()
                && connection.getConnectionHandlingMode() == PhysicalConnectionHandlingMode.DELAYED_ACQUISITION_AND_HOLD
                && !connection.getResourceRegistry().hasRegisteredResources()) {
            connection.manualDisconnect();
        }
    }
}
