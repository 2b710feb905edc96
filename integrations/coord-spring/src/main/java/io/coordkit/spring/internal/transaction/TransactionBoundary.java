package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the application's code inside a transaction that Coordkit has begun, and tells the runner about its end. Runs
 * before all other callbacks, so that its refusal leaves none of them suspended. Not thread-safe.
 */
final class TransactionBoundary implements TransactionSynchronization {
    private static final Logger log = LoggerFactory.getLogger(TransactionBoundary.class);
    static final String MUST_STAY =
            "REQUIRES_NEW, NOT_SUPPORTED and other transaction managers are not allowed in a transaction"
                    + " that Coordkit runs. Their writes would be repeated with its code. Let the method join the"
                    + " transaction, or call it after the commit";

    private final ApplicationFramework.Transaction transaction;
    private final Connection connection;
    private final BoundResources duringWork;
    private final List<Object> keys;
    private final boolean hasOtherManagers;
    private final BoundResources whileSuspended = new BoundResources();
    private boolean isEnding;
    private boolean isExplained = true;
    private boolean hasLeft;

    /**
     * @param duringWork is closed before the listeners of the ended transaction run
     * @param keys those of the manager's resources. The first is its data source
     */
    TransactionBoundary(
            ApplicationFramework.Transaction transaction,
            Connection connection,
            BoundResources duringWork,
            List<Object> keys,
            boolean hasOtherManagers) {
        this.transaction = transaction;
        this.connection = connection;
        this.duringWork = duringWork;
        this.keys = keys;
        this.hasOtherManagers = hasOtherManagers;
    }

    /**
     * Returns the exception for a mistake that every repetition would make too. A try is refused, and a saga stops, also if
     * the code catches the exception.
     */
    static IllegalStateException forbidden(ApplicationFramework.Transaction transaction, String reason) {
        IllegalStateException refusal = refusal(reason);
        transaction.refuse(refusal);
        return refusal;
    }

    /** As {@link #forbidden}, but only its cause shows that a repetition is useless. */
    static IllegalStateException refusal(String reason) {
        return new IllegalStateException(reason, new SQLFeatureNotSupportedException(reason));
    }

    IllegalStateException forbidden(String reason) {
        return forbidden(transaction, reason);
    }

    boolean refusesNesting() {
        return !isEnding;
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    /** Reading another database does no harm. Only {@link #beforeBegin} learns whether its transaction is read-only. */
    @Override
    public void suspend() {
        if (!isEnding) {
            if (!hasOtherManagers) {
                throw forbidden(MUST_STAY);
            }
            isExplained = false;
            whileSuspended.replace(TransactionBoundary.class, this);
            keys.forEach(key -> whileSuspended.replace(key, BoundResources.peek(key)));
            if (BoundResources.peek(keys.getFirst()) instanceof ConnectionHolder holder) {
                Anchor anchor = new Anchor(holder);
                whileSuspended.replace(keys.getFirst(), anchor);
                whileSuspended.atClose(anchor::lift);
            }
        }
    }

    /**
     * Keeps the connection on the thread. Spring gives {@link #suspend} no reason, and tells no listener of NOT_SUPPORTED,
     * which must be rejected before its code writes. But only the transaction's own manager goes on to unbind the
     * connection. If that fails, Spring calls {@link #resume}, which binds all of the manager's resources again.
     */
    private final class Anchor extends ThreadBoundConnection {
        private final ConnectionHolder replaced;
        private boolean isLifted;

        Anchor(ConnectionHolder replaced) {
            super(replaced.getConnection());
            this.replaced = replaced;
            setTransactionActive(true);
        }

        /** Spring calls this right after it has unbound a resource. */
        @Override
        public boolean isVoid() {
            boolean isSuspending = !isExplained
                    && TransactionSynchronizationManager.isActualTransactionActive()
                    && !TransactionSynchronizationManager.isSynchronizationActive();
            if (isSuspending && !isLifted && BoundResources.peek(keys.getFirst()) == null) {
                isLifted = true;
                throw forbidden(MUST_STAY);
            }
            return false;
        }

        void lift() {
            isLifted = true;
            if (isRollbackOnly()) {
                replaced.setRollbackOnly();
            }
        }
    }

    /** Call this before a manager begins any transaction on this thread. */
    static void beforeBegin(TransactionExecution next) {
        if (TransactionSynchronizationManager.getResource(TransactionBoundary.class)
                instanceof TransactionBoundary suspended) {
            suspended.isExplained = true;
            if (!next.isReadOnly()) {
                throw suspended.forbidden(MUST_STAY);
            }
        }
    }

    /** Call this after a manager has begun. The code must not leave a read-only transaction inside ours either. */
    static void afterBegin() {
        if (TransactionSynchronizationManager.getResource(TransactionBoundary.class)
                        instanceof TransactionBoundary suspended
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new BeforeSuspension(() -> {
                throw suspended.forbidden(MUST_STAY);
            }));
        }
    }

    /** Runs an action before any other callback is suspended. */
    record BeforeSuspension(Runnable action) implements TransactionSynchronization {
        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            action.run();
        }
    }

    @Override
    public void resume() {
        whileSuspended.close();
        hasLeft |= !isExplained; // a manager that is no bean does not announce its transactions
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        if (hasLeft) {
            throw forbidden(MUST_STAY);
        }
    }

    @Override
    public void beforeCompletion() {
        isEnding = true;
        duringWork.close();
        transaction.allowEnd();
        IsolatedCallback.wrapAllExcept(this, transaction);
    }

    @Override
    public void afterCommit() {
        transaction.ended(true);
    }

    /** If the transaction is still open, Spring would commit it when it switches auto-commit on again. */
    @Override
    public void afterCompletion(int status) {
        transaction.ended(status == STATUS_COMMITTED);
        if (status == STATUS_UNKNOWN) {
            try {
                connection.rollback();
            } catch (SQLException | RuntimeException e) { // drivers throw both for a lost connection
                log.debug("The transaction of a step could not be rolled back", e);
            }
        }
        transaction.restore();
    }
}
