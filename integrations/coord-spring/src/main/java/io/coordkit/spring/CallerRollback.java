package io.coordkit.spring;

import io.coordkit.spring.internal.transaction.CallerTransaction;
import io.coordkit.spring.internal.transaction.RollbackDemand;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * A demand that the Spring transaction of a caller ends with a rollback. This class can only be used if
 * {@code spring-tx} is on the class path.
 *
 * @param ofMethod the transaction of the annotated method that has called Coordkit. Null if it was begun in code
 */
record CallerRollback(
        String reason, @Nullable Throwable cause, @Nullable TransactionStatus ofMethod)
        implements TransactionSynchronization, RollbackDemand {
    private static final Logger log = LoggerFactory.getLogger(CallerRollback.class);
    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.JdbcTransactionObjectSupport", CallerRollback.class.getClassLoader());

    /**
     * Lets the transaction of the current thread end with a rollback. If it was begun by an annotation, the annotated
     * method still returns its result. If it was begun in code, its commit fails with this reason.
     */
    static void demand(String reason, @Nullable Throwable cause) {
        if (CallerTransaction.isOpen()) {
            TransactionStatus ofMethod = ofAnnotatedMethod();
            TransactionSynchronizationManager.registerSynchronization(new CallerRollback(reason, cause, ofMethod));
            if (ofMethod != null) {
                ofMethod.setRollbackOnly();
                log.info("The Spring transaction of {} will be rolled back. {}", ofMethod.getTransactionName(), reason);
            }
        }
    }

    /**
     * Checks that a TCC transaction may run in the open transaction of the current thread.
     *
     * @throws IllegalStateException if a rollback was demanded and has not happened yet
     */
    static void refuseIfPending(String gid) {
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof CallerRollback rollback && rollback.isPending()) {
                throw new IllegalStateException(
                        "Transaction '" + gid + "' was not run, because the Spring transaction around it will be"
                                + " rolled back. Give each TCC transaction its own Spring transaction. The cause of the"
                                + " rollback: " + rollback.reason(),
                        rollback.cause());
            }
        }
    }

    /** After its end, a method has either rolled back to a savepoint, or marked the transaction of its caller. */
    @Override
    public boolean isPending() {
        return ofMethod == null
                || !ofMethod.isCompleted()
                || (ofMethod instanceof DefaultTransactionStatus known && known.isGlobalRollbackOnly());
    }

    /** Spring rolls back after this exception, but not after one of its own {@code TransactionException}s. */
    @Override
    public void beforeCommit(boolean readOnly) {
        if (ofMethod == null) {
            throw new IllegalStateException(
                    reason + ". So the Spring transaction around it is rolled back too. To keep its writes,"
                            + " run the TCC transaction outside of it",
                    cause);
        }
    }

    /** Returns null if the current transaction was begun in code. */
    private static @Nullable TransactionStatus ofAnnotatedMethod() {
        try {
            TransactionStatus status = TransactionAspectSupport.currentTransactionStatus();
            return HAS_JDBC && Jdbc.isSuspended(status) ? null : status;
        } catch (NoTransactionException e) {
            return null;
        }
    }

    /** Is only loaded if {@code spring-jdbc} is on the class path. */
    private static final class Jdbc {
        /** Returns whether another transaction was begun in code, so that this one waits without its connection. */
        static boolean isSuspended(TransactionStatus status) {
            return status instanceof DefaultTransactionStatus known
                    && known.hasTransaction()
                    && known.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                    && jdbc.hasConnectionHolder()
                    && !TransactionSynchronizationManager.getResourceMap().containsValue(jdbc.getConnectionHolder());
        }
    }
}
