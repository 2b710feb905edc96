package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.spring.internal.entities.LoadedEntities;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/**
 * Prevents the commit of a transaction of Coordkit whose code has changed an entity of another data source, as it does if
 * the log has a pool of its own. Nothing flushes such an entity. Reading is allowed. Needs Hibernate and
 * {@code spring-orm}. Stateless.
 */
final class DetachedEntities {
    private DetachedEntities() {}

    /** Watches each factory but the one whose session belongs to the transaction. */
    static void watch(BoundResources duringWork, ApplicationFramework.Transaction transaction) {
        List<ManagedTransactions> managers = ApplicationManagers.ofAllApplications();
        List<SessionFactoryImplementor> own = managers.stream()
                .filter(manager -> BoundResources.peek(manager.source()) instanceof ThreadBoundConnection)
                .flatMap(ManagedTransactions::keys)
                .filter(key -> OuterTransactions.isInTransaction(BoundResources.peek(key)))
                .flatMap(DetachedEntities::ofHibernate)
                .toList();
        Stream<Object> ofBeans = ApplicationManagers.beansOfStartedApplications(AbstractEntityManagerFactoryBean.class)
                .map(bean -> Objects.requireNonNull(bean.getObject()));
        Stream.concat(managers.stream().flatMap(ManagedTransactions::keys), ofBeans)
                .flatMap(DetachedEntities::ofHibernate)
                .distinct()
                .filter(factory -> !own.contains(factory) && !HibernateJta.takesPart(factory, transaction.own()))
                .map(LoadedEntities::new)
                .forEach(loaded -> {
                    duringWork.atClose(loaded::close);
                    transaction.checkBeforeCommit(() -> loaded.findUnsavedChange()
                            .ifPresent(change -> {
                                throw TransactionBoundary.forbidden(transaction, reason(change));
                            }));
                });
    }

    private static Stream<SessionFactoryImplementor> ofHibernate(Object key) {
        try {
            return key instanceof EntityManagerFactory factory && factory.isOpen()
                    ? Stream.of(factory.unwrap(SessionFactoryImplementor.class))
                    : Stream.empty();
        } catch (PersistenceException otherProvider) {
            return Stream.empty();
        }
    }

    private static String reason(String change) {
        return "This code has changed " + change + ", but the change would not be stored: the entity was loaded through"
                + " another DataSource than that of Coordkit's transaction. Give Coordkit the entity's DataSource, such"
                + " as app:database. If the change is not meant to be stored, make it in a copy";
    }
}
