package io.coordkit.spring.internal.transaction;

import static java.util.Objects.requireNonNull;

import io.coordkit.ConfigurationException;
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
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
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
        // One connection for the whole transaction: a router is asked once, and lazy loads stay in their transaction.
        settings.put(AvailableSettings.CONNECTION_HANDLING, "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");
        // Rejects getTransaction(). Its commit would silently do nothing inside another transaction.
        settings.put(AvailableSettings.JPA_TRANSACTION_COMPLIANCE, true);
        settings.put(AvailableSettings.ALLOW_JTA_TRANSACTION_ACCESS, false);
    }

    /** Rejects a started unit whose connections do not come from its data source. They would be in auto-commit mode. */
    static void requireOwnConnections(String name, AbstractEntityManagerFactoryBean unit) {
        if (unit.getJpaPropertyMap().get(AvailableSettings.JTA_PLATFORM) instanceof HibernateJta
                && unit.getNativeEntityManagerFactory()
                        .unwrap(SessionFactoryImplementor.class)
                        .getSessionFactoryOptions()
                        .isMultiTenancyEnabled()) {
            throw new ConfigurationException("JPA unit '" + name + "' is on a database of two-phase commit, and has a"
                    + " MultiTenantConnectionProvider. Its tenants' connections could not take part. Use a routing data"
                    + " source between declared beans, or give the unit a data source that is not declared");
        }
    }

    /** As below, also for a unit that is still starting in the background. */
    static boolean takesPart(AbstractEntityManagerFactoryBean unit, OwnTransaction transaction) {
        return covers(unit.getJpaPropertyMap().get(AvailableSettings.JTA_PLATFORM), transaction);
    }

    /** Whether the sessions of a unit write in the transaction. */
    static boolean takesPart(SessionFactoryImplementor unit, OwnTransaction transaction) {
        return covers(unit.getServiceRegistry().getService(JtaPlatform.class), transaction);
    }

    private static boolean covers(@Nullable Object platform, OwnTransaction transaction) {
        return platform instanceof HibernateJta own && own.sources.stream().anyMatch(transaction::covers);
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
