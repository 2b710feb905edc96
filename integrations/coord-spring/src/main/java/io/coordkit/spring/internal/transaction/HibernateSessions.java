package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.sql.Statements;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Opens the session of a JPA transaction on Coordkit's connection. The manager uses a bound session, as it does with
 * open-in-view. Needs Hibernate and {@code spring-orm}. Thread-safe.
 */
record HibernateSessions(EntityManagerFactory factory, SessionFactory hibernate) {
    private static final String INITIALIZER = "entityManagerInitializer";

    /**
     * Returns empty unless such a session equals one that the manager would open. The application may prepare its
     * sessions, for example with a filter or a tenant.
     */
    static Optional<HibernateSessions> of(Object candidate, ListableBeanFactory beans) {
        if (!(candidate instanceof JpaTransactionManager manager)
                || manager.getClass() != JpaTransactionManager.class
                || !manager.getJpaPropertyMap().isEmpty()
                || mayHaveInitializer(manager)) {
            return Optional.empty();
        }
        EntityManagerFactory factory = Objects.requireNonNull(manager.getEntityManagerFactory());
        boolean isPlain = BeanFactoryUtils.beansOfTypeIncludingAncestors(
                        beans, AbstractEntityManagerFactoryBean.class, false, false)
                .values()
                .stream()
                .anyMatch(bean -> factory.equals(bean.getObject()) && isPlain(bean, manager));
        return Optional.of(factory)
                .filter(any -> isPlain)
                .map(any -> factory.unwrap(SessionFactoryImplementor.class))
                .filter(hibernate -> hibernate.getCurrentTenantIdentifierResolver() == null)
                .map(hibernate -> new HibernateSessions(factory, hibernate));
    }

    private static boolean isPlain(AbstractEntityManagerFactoryBean bean, JpaTransactionManager manager) {
        return bean.getClass() == LocalContainerEntityManagerFactoryBean.class
                && bean.getJpaVendorAdapter() instanceof HibernateJpaVendorAdapter adapter
                && adapter.getClass() == HibernateJpaVendorAdapter.class
                && Objects.equals(bean.getDataSource(), manager.getDataSource())
                && !mayHaveInitializer(bean);
    }

    /** Spring has only a setter for it. If the field cannot be read, the manager keeps opening its own sessions. */
    private static boolean mayHaveInitializer(Object bean) {
        DirectFieldAccessor fields = new DirectFieldAccessor(bean);
        return !fields.isReadableProperty(INITIALIZER) || fields.getPropertyValue(INITIALIZER) != null;
    }

    /**
     * Whether this thread has a session outside of a transaction, as with open-in-view. The work may change its entities,
     * so the transaction must use that session.
     */
    boolean isOpenInView() {
        Object bound = TransactionSynchronizationManager.getResource(factory);
        return bound != null && !OuterTransactions.isInTransaction(bound);
    }

    /** Whether such a session of this factory has loaded entities. */
    static boolean hasEntitiesInView(Object factory) {
        return BoundResources.peek(factory) instanceof EntityManagerHolder holder
                && !OuterTransactions.isInTransaction(holder)
                && holder.getEntityManager().getDelegate() instanceof Session session
                && session.getStatistics().getEntityCount() > 0;
    }

    /** Runs the manager's transaction with a new session on this connection. */
    void run(Connection lent, Statements.Call<?> transaction) throws SQLException {
        try (EntityManager session = hibernate.withOptions().connection(lent).openSession();
                BoundResources bound = new BoundResources()) {
            bound.replace(factory, new EntityManagerHolder(session));
            transaction.run();
        }
    }
}
