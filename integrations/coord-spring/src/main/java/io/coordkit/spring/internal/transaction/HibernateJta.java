package io.coordkit.spring.internal.transaction;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.UserTransaction;
import java.util.List;
import java.util.Map;
import org.hibernate.cfg.AvailableSettings;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.transaction.jta.platform.internal.AbstractJtaPlatform;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;

/**
 * Connects one JPA unit on joining sources with the transactions of Coordkit. Needs Hibernate and {@code spring-orm}.
 * Thread-safe.
 */
@SuppressWarnings("serial")
final class HibernateJta extends AbstractJtaPlatform {
    private final ThreadJta jta;
    private final List<JoiningSource> sources;

    private HibernateJta(ThreadJta jta, List<JoiningSource> sources) {
        this.jta = jta;
        this.sources = sources;
    }

    /** Switches a unit to JTA. A resource-local session would never be flushed. */
    static void adopt(LocalContainerEntityManagerFactoryBean unit, List<JoiningSource> sources) {
        unit.setJtaDataSource(requireNonNull(unit.getDataSource()));
        Map<String, Object> settings = unit.getJpaPropertyMap();
        settings.put(AvailableSettings.JTA_PLATFORM, new HibernateJta(new ThreadJta(unit), sources));
        settings.putIfAbsent(AvailableSettings.ALLOW_JTA_TRANSACTION_ACCESS, true); // for getTransaction().begin()
    }

    /** Whether the sessions of a unit write in the transaction. */
    static boolean takesPart(SessionFactoryImplementor unit, OwnTransaction transaction) {
        return unit.getServiceRegistry().getService(JtaPlatform.class) instanceof HibernateJta own
                && own.sources.stream().anyMatch(transaction::covers);
    }

    @Override
    protected TransactionManager locateTransactionManager() {
        return jta;
    }

    @Override
    protected UserTransaction locateUserTransaction() {
        return jta;
    }
}
