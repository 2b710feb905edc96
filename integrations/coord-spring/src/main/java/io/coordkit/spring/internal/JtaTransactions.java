package io.coordkit.spring.internal;

import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.jta.JtaTransactionManager;

/**
 * Suspends transactions of Spring's manager for JTA. Hiding Spring's resources is not enough for those, because a pool
 * asks JTA itself, and then lends the connection of the thread's transaction. Needs {@code jakarta.transaction-api}.
 */
final class JtaTransactions {
    private static final Logger log = LoggerFactory.getLogger(JtaTransactions.class);

    private JtaTransactions() {}

    /** Returns a listener that warns once if code in a transaction of Coordkit begins one of this manager for JTA. */
    static Optional<TransactionExecutionListener> warningFor(PlatformTransactionManager candidate) {
        if (!(candidate instanceof JtaTransactionManager)) {
            return Optional.empty();
        }
        AtomicBoolean hasWarned = new AtomicBoolean();
        return Optional.of(new TransactionExecutionListener() {
            @Override
            public void beforeBegin(TransactionExecution next) {
                if (!next.isReadOnly() && ThreadBoundConnection.isBound() && !hasWarned.getAndSet(true)) {
                    log.warn(
                            "The JTA transaction '{}' begins inside a step or own writes. It commits on its own, also if"
                                    + " they fail. Write through their connection, or with a JdbcTemplate outside of"
                                    + " @Transactional",
                            next.getTransactionName());
                }
            }
        });
    }

    /** Suspends this thread's transaction until {@code hidden} closes, if the candidate is a manager for JTA. */
    static void suspend(PlatformTransactionManager candidate, BoundResources hidden) {
        TransactionManager manager = DataSourceKeys.target(candidate) instanceof JtaTransactionManager jta
                ? jta.getTransactionManager()
                : null;
        try {
            if (manager != null && manager.getTransaction() != null) {
                Transaction suspended = manager.suspend();
                hidden.atClose(() -> resume(manager, suspended));
            }
        } catch (SystemException e) {
            throw new TransactionSystemException("The caller's JTA transaction could not be suspended", e);
        }
    }

    private static void resume(TransactionManager manager, Transaction suspended) {
        try {
            manager.resume(suspended);
        } catch (InvalidTransactionException | SystemException e) {
            throw new TransactionSystemException("The caller's JTA transaction could not be resumed", e);
        }
    }
}
