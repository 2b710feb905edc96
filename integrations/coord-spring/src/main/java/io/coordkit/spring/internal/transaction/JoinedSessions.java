package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.OwnTransaction;
import jakarta.persistence.EntityManagerFactory;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Makes sure that no JPA session of the thread drops a change in a transaction of Coordkit. Needs Hibernate and {@code spring-orm}. */
final class JoinedSessions {
    private JoinedSessions() {}

    /**
     * Lets the sessions of open-in-view join. Otherwise a method that only changes an entity of the request would not store
     * it. Call this once Spring's synchronization is active.
     *
     * @return the check before the commit
     */
    static Runnable begin(OwnTransaction transaction) {
        Map<EntityManagerFactory, SessionImplementor> earlier = bound();
        earlier.forEach((factory, session) -> {
            if (session.getStatistics().getEntityCount() > 0
                    && HibernateJta.takesPart(session.getFactory(), transaction)) {
                var _ = EntityManagerFactoryUtils.getTransactionalEntityManager(factory);
            }
        });
        return transaction.kind() == OwnTransaction.Kind.STEP // DetachedEntities watches steps
                ? () -> {}
                : () -> bound().forEach((factory, session) -> {
                    if (!earlier.containsKey(factory) && !session.isTransactionInProgress() && session.isDirty()) {
                        throw new IllegalStateException("Transaction '" + transaction.name() + "' has changed entities"
                                + " of a JPA unit that takes no part in it, so they would not be stored. Declare that"
                                + " unit's data source below coordkit.two-phase.databases, with app: and its bean's"
                                + " name. Or change them in a transaction of their own manager");
                    }
                });
    }

    private static Map<EntityManagerFactory, SessionImplementor> bound() {
        Map<EntityManagerFactory, SessionImplementor> sessions = new HashMap<>(0);
        TransactionSynchronizationManager.getResourceMap().forEach((key, resource) -> {
            if (key instanceof EntityManagerFactory factory
                    && resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof SessionImplementor session) {
                sessions.put(factory, session);
            }
        });
        return sessions;
    }
}
