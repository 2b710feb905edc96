package io.coordkit.runner;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.SQLException;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.engine.transaction.jta.platform.internal.JBossStandAloneJtaPlatform;
import org.junit.jupiter.api.function.Executable;

/** Narayana, Agroal and Hibernate, connected as in Quarkus. */
final class JtaApplication implements AutoCloseable {
    static final TransactionManager MANAGER = com.arjuna.ats.jta.TransactionManager.transactionManager();
    static final TransactionSynchronizationRegistry REGISTRY = new TransactionSynchronizationRegistryImple();

    final AgroalDataSource pool;
    final SessionFactory sessions;

    /** @param isXa whether the pool uses the driver's XA connections */
    JtaApplication(String url, boolean isXa) {
        pool = pool(url, isXa);
        Configuration hibernate = new Configuration().addAnnotatedClass(Account.class);
        hibernate
                .getProperties()
                .putAll(Map.of(
                        "hibernate.connection.datasource",
                        pool,
                        "hibernate.transaction.coordinator_class",
                        "jta",
                        "hibernate.current_session_context_class",
                        "jta",
                        "hibernate.transaction.jta.platform",
                        new FlushingLast()));
        sessions = hibernate.buildSessionFactory();
    }

    private static final class FlushingLast extends JBossStandAloneJtaPlatform {
        private static final long serialVersionUID = 1L;

        @Override
        public void registerSynchronization(Synchronization flush) {
            REGISTRY.registerInterposedSynchronization(flush);
        }
    }

    private static AgroalDataSource pool(String url, boolean isXa) {
        var settings = new AgroalDataSourceConfigurationSupplier();
        var connections = settings.connectionPoolConfiguration()
                .maxSize(20)
                .acquisitionTimeout(Shop.MAX_WAIT)
                .transactionIntegration(new NarayanaTransactionIntegration(MANAGER, REGISTRY))
                .connectionFactoryConfiguration()
                .jdbcUrl(url);
        if (isXa) {
            connections.connectionProviderClassName(
                    url.startsWith("jdbc:mysql")
                            ? "com.mysql.cj.jdbc.MysqlXADataSource"
                            : "org.postgresql.xa.PGXADataSource");
        }
        try {
            return AgroalDataSource.from(settings);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs the work in a new transaction, which commits unless the work throws or marks it. */
    static void inTransaction(Executable work) {
        assertDoesNotThrow(() -> {
            MANAGER.begin();
            try {
                work.execute();
                if (!REGISTRY.getRollbackOnly()) {
                    MANAGER.commit();
                }
            } finally {
                if (MANAGER.getTransaction() != null) {
                    MANAGER.rollback();
                }
            }
        });
    }

    /** Adds listeners to this thread's transaction. */
    static void listen(Runnable beforeCommit, Runnable afterEnd) {
        assertDoesNotThrow(() -> MANAGER.getTransaction().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                beforeCommit.run();
            }

            @Override
            public void afterCompletion(int status) {
                afterEnd.run();
            }
        }));
    }

    @Override
    public void close() {
        sessions.close();
        pool.close();
    }
}
