package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.txn.OutcomeUnknownException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.UserTransaction;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.dao.support.PersistenceExceptionTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The thread's {@link TransactionScope}, as much of JTA as Hibernate uses. Only under JTA does Hibernate let a decision
 * come between its last writes and the update of its cache. Needs {@code jakarta.transaction-api}. Thread-safe.
 */
final class ThreadJta implements TransactionManager, UserTransaction {
    private final PersistenceExceptionTranslator failures;

    /** @param failures translates what a flush throws */
    ThreadJta(PersistenceExceptionTranslator failures) {
        this.failures = failures;
    }

    /** Only Hibernate calls this, for a block of IDs. That needs only one pool. */
    @Override
    public void begin() throws NotSupportedException {
        if (TransactionScope.active().isPresent()) {
            throw new NotSupportedException("This thread already has a transaction");
        }
        var _ = new SpanningTransaction("of Hibernate", SpanningTransaction.Terms.LOCAL);
    }

    @Override
    public void commit() throws RollbackException, SystemException {
        try {
            begunHere().commit();
        } catch (OutcomeUnknownException e) {
            throw (SystemException) new SystemException(e.getMessage()).initCause(e);
        } catch (RuntimeException e) {
            throw (RollbackException) new RollbackException(e.getMessage()).initCause(e);
        }
    }

    @Override
    public void rollback() {
        begunHere().rollback();
    }

    private static SpanningTransaction begunHere() {
        if (current() instanceof SpanningTransaction spanning
                && !TransactionSynchronizationManager.hasResource(spanning)) {
            return spanning;
        }
        throw new IllegalStateException("Only the code that has begun this transaction can end it");
    }

    private static OwnTransaction current() {
        return TransactionScope.active().orElseThrow(() -> new IllegalStateException("This thread has no transaction"));
    }

    @Override
    public void setRollbackOnly() {
        TransactionScope.active().ifPresent(open -> new Of(open, failures, null).setRollbackOnly());
    }

    @Override
    public int getStatus() {
        Transaction open = getTransaction();
        return open instanceof Of known ? known.getStatus() : Status.STATUS_NO_TRANSACTION;
    }

    @Override
    public @Nullable Transaction getTransaction() {
        return TransactionScope.active()
                .map(open -> new Of(open, failures, null))
                .orElse(null);
    }

    @Override
    public @Nullable Transaction suspend() {
        return TransactionScope.active()
                .map(open -> new Of(open, failures, TransactionScope.suspended()))
                .orElse(null);
    }

    @Override
    public void resume(Transaction suspended) {
        if (suspended instanceof Of known && known.suspension() != null) {
            known.suspension().end();
        }
    }

    @Override
    public void setTransactionTimeout(int seconds) throws SystemException {
        throw new SystemException("Set the timeout of @Transactional instead");
    }

    private record Of(
            OwnTransaction transaction,
            PersistenceExceptionTranslator failures,
            @Nullable TransactionScope suspension) implements Transaction {
        @Override
        public void registerSynchronization(Synchronization session) {
            transaction.addSession(
                    () -> {
                        try {
                            session.beforeCompletion();
                        } catch (RuntimeException e) {
                            throw DataAccessUtils.translateIfNecessary(e, failures);
                        }
                    },
                    end -> session.afterCompletion(
                            switch (end) {
                                case COMMITTED -> Status.STATUS_COMMITTED;
                                case ROLLED_BACK -> Status.STATUS_ROLLEDBACK;
                                case UNKNOWN -> Status.STATUS_UNKNOWN;
                            }));
        }

        @Override
        public int getStatus() {
            return transaction.failure().isPresent() ? Status.STATUS_MARKED_ROLLBACK : Status.STATUS_ACTIVE;
        }

        @Override
        public void setRollbackOnly() {
            transaction.fail(
                    new IllegalStateException("an operation of JPA has failed in it. Let that exception pass"));
        }

        @Override
        public void commit() throws SystemException {
            throw new SystemException("A transaction ends through its manager");
        }

        @Override
        public void rollback() throws SystemException {
            commit();
        }

        @Override
        public boolean enlistResource(XAResource other) throws SystemException {
            throw new SystemException("Only declared databases can take part, because only they are recovered");
        }

        @Override
        public boolean delistResource(XAResource other, int flag) {
            return false;
        }
    }
}
