package io.coordkit.spring.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Failure;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.tcc.internal.TransactionOwner;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs the local transactions of a participant with the application's own manager. Needs {@code spring-jdbc}.
 * Thread-safe.
 */
public record StepTransactions(PlatformTransactionManager manager, DataSource source) implements TransactionOwner {
    private static final String CONFLICT = "40001";

    /** Spring does not translate this exception if a service uses the entity manager directly. */
    private static final String OPTIMISTIC = "jakarta.persistence.OptimisticLockException";

    /**
     * Begins a transaction, to see whose connection the manager shares.
     *
     * @param chosen null for the data source of the manager
     * @throws ConfigurationException if the guard could not write in the manager's transactions
     */
    public static StepTransactions checked(
            String participant, PlatformTransactionManager manager, @Nullable DataSource chosen) {
        List<DataSource> shared = Objects.requireNonNull(template(manager).execute(status -> {
            Stream<?> candidates = chosen == null
                    ? TransactionSynchronizationManager.getResourceMap().keySet().stream()
                    : Stream.of(key(chosen));
            return candidates
                    .filter(DataSource.class::isInstance)
                    .map(DataSource.class::cast)
                    .filter(StepTransactions::isShared)
                    .toList();
        }));
        if (shared.size() != 1) {
            throw new ConfigurationException("Participant '" + participant + "' cannot start. " + notShared(manager)
                    + ", and name it by transactionManager and dataSource of @Participant");
        }
        return new StepTransactions(manager, shared.get(0));
    }

    /** Returns the data source under which managers bind the connections of this one. */
    static DataSource key(DataSource source) {
        DataSource target =
                source instanceof TransactionAwareDataSourceProxy proxy ? proxy.getTargetDataSource() : null;
        return target == null ? source : target;
    }

    private static boolean isShared(DataSource source) {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder;
    }

    private static String notShared(PlatformTransactionManager manager) {
        return "Its " + manager.getClass().getSimpleName() + " does not share a connection of the participant's data"
                + " source, so the guard and the step would not commit together. Use a JdbcTransactionManager, or a"
                + " JpaTransactionManager with Hibernate's dialect, for that data source";
    }

    private static TransactionTemplate template(PlatformTransactionManager manager) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return template;
    }

    @Override
    public void run(Work work, Work lastCheck) throws SQLException {
        StepSynchronization step = new StepSynchronization();
        try {
            template(manager).executeWithoutResult(status -> step.run(status, connection(), work, lastCheck));
        } catch (StepSynchronization.Unchecked e) {
            throw e.failure();
        } catch (RefusedException e) {
            // A callback can also throw this in a confirm, or after the commit.
            throw step.hasWorked()
                    ? new TxnException("A callback of the transaction has refused. Only the step itself may refuse", e)
                    : e;
        } catch (RuntimeException e) {
            if (isConflict(e) && !Failure.of(e).isContention()) {
                throw new SQLTransactionRollbackException("Another transaction was in the way: " + e, CONFLICT, e);
            }
            throw e;
        }
    }

    /** {@code DataSourceUtils} would silently open a second connection if the manager shares none. */
    private Connection connection() {
        if (!isShared(source)) {
            throw new ConfigurationException("The step cannot run. " + notShared(manager));
        }
        return ((ConnectionHolder) Objects.requireNonNull(TransactionSynchronizationManager.getResource(source)))
                .getConnection();
    }

    private static boolean isConflict(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof ConcurrencyFailureException
                        || cause.getClass().getName().equals(OPTIMISTIC));
    }
}
