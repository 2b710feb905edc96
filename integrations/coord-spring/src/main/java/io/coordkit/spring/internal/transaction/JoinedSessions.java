package io.coordkit.spring.internal.transaction;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.framework.OwnTransaction;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Gives each JPA unit on joining sources a {@link UnitSession}, and watches the other units. Needs Hibernate and {@code spring-orm}. */
final class JoinedSessions implements Sessions {
    private final OwnTransaction transaction;
    private final BoundResources bound = new BoundResources();
    private final List<Object> earlier;

    private JoinedSessions(OwnTransaction transaction) {
        this.transaction = transaction;
        ApplicationManagers.beansOfAllApplications(AbstractEntityManagerFactoryBean.class)
                .filter(unit -> HibernateJta.takesPart(unit, transaction))
                .forEach(this::bind);
        this.earlier =
                List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet());
    }

    static Sessions begin(OwnTransaction transaction) {
        return new JoinedSessions(transaction);
    }

    private void bind(AbstractEntityManagerFactoryBean unit) {
        EntityManagerFactory factory = requireNonNull(unit.getObject());
        UnitSession session = UnitSession.of(
                unit,
                transaction,
                BoundResources.peek(factory) instanceof EntityManagerHolder view
                                && !view.isSynchronizedWithTransaction()
                        ? view.getEntityManager()
                        : null);
        bound.atClose(session::close);
        bound.replace(factory, session);
    }

    @Override
    public void beforeCommit() {
        if (transaction.kind() == OwnTransaction.Kind.STEP) {
            return; // DetachedEntities watches steps
        }
        TransactionSynchronizationManager.getResourceMap().forEach((factory, resource) -> {
            if (!earlier.contains(factory)
                    && resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().getDelegate() instanceof SessionImplementor session
                    && !session.isTransactionInProgress()
                    && session.isDirty()) {
                throw new IllegalStateException("Transaction '" + transaction.name() + "' has changed entities"
                        + " of a JPA unit that takes no part in it, so they would not be stored. Declare that"
                        + " unit's data source below coordkit.two-phase.databases, with app: and its bean's"
                        + " name. Or change them in a transaction of their own manager");
            }
        });
    }

    @Override
    public void close() {
        bound.close();
    }
}
