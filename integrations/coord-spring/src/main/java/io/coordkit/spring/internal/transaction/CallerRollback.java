package io.coordkit.spring.internal.transaction;

import java.util.Optional;
import java.util.stream.Stream;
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

/**
 * A demand that the Spring transaction of a caller ends with a rollback. This class can only be used if
 * {@code spring-tx} is on the class path.
 *
 * @param ofMethod the transaction of the annotated method that has called Coordkit. Null if it was begun in code
 */
record CallerRollback(
        String reason, @Nullable Throwable cause, @Nullable TransactionStatus ofMethod)
        implements TransactionSynchronization {
    private static final Logger log = LoggerFactory.getLogger(CallerRollback.class);

    /**
     * Lets the transaction of the current thread end with a rollback. If it was begun by an annotation, the annotated
     * method still returns its result. If it was begun in code, or is already committing, {@link #check} fails it.
     */
    static CallerRollback demand(String reason, @Nullable Throwable cause) {
        TransactionStatus ofMethod = ofAnnotatedMethod();
        CallerRollback demand = new CallerRollback(reason, cause, ofMethod);
        TransactionSynchronizationManager.registerSynchronization(demand);
        if (ofMethod != null) {
            ofMethod.setRollbackOnly();
            log.info("The Spring transaction of {} will be rolled back. {}", ofMethod.getTransactionName(), reason);
        }
        return demand;
    }

    /** Returns the reason of a demand on this thread's transaction that no rollback has met yet. */
    static Optional<String> pending() {
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .flatMap(each -> each instanceof CallerRollback demand && demand.isPending()
                        ? Stream.of(demand.reason())
                        : Stream.empty())
                .findFirst();
    }

    /** After its end, a method has either rolled back to a savepoint, or marked the transaction of its caller. */
    private boolean isPending() {
        return ofMethod == null
                || !ofMethod.isCompleted()
                || (ofMethod instanceof DefaultTransactionStatus known && known.isGlobalRollbackOnly());
    }

    /** Spring rolls back after this exception, but not after one of its own {@code TransactionException}s. */
    void check() {
        if (isPending()) {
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
            return !status.hasTransaction() || (SpringFramework.HAS_JDBC && Jdbc.isSuspended(status)) ? null : status;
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
