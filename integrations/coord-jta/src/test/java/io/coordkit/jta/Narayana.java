package io.coordkit.jta;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.function.Executable;

/** The transaction manager, and pools of Agroal that are connected to it as in Quarkus. */
final class Narayana {
    static final TransactionManager MANAGER = manager();
    static final TransactionSynchronizationRegistry REGISTRY = new TransactionSynchronizationRegistryImple();
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Narayana() {}

    private static TransactionManager manager() {
        System.setProperty("ObjectStoreEnvironmentBean.objectStoreDir", "target/narayana");
        System.setProperty("CoordinatorEnvironmentBean.transactionStatusManagerEnable", "false");
        System.setProperty(
                "CoreEnvironmentBean.processImplementationClassName",
                "com.arjuna.ats.internal.arjuna.utils.UuidProcessId");
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }

    /** @param isXa whether the pool uses XA connections; only for MariaDB */
    static AgroalDataSource pool(String url, boolean isXa) {
        var settings = new AgroalDataSourceConfigurationSupplier().metricsEnabled();
        var connections = settings.connectionPoolConfiguration()
                .maxSize(20)
                .acquisitionTimeout(TIMEOUT)
                .transactionIntegration(new NarayanaTransactionIntegration(MANAGER, REGISTRY))
                .connectionFactoryConfiguration()
                .jdbcUrl(url);
        if (isXa) {
            connections.connectionProviderClassName("com.mysql.cj.jdbc.MysqlXADataSource");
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

    /** Adds a listener to this thread's transaction. */
    static void beforeCommit(Runnable action) {
        assertDoesNotThrow(() -> MANAGER.getTransaction().registerSynchronization(JtaListener.beforeCommit(action)));
    }
}
