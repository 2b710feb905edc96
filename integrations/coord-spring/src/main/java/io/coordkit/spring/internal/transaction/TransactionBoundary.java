package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the application's code inside a transaction that Coordkit has begun, and tells the runner about its end. Runs
 * before all other callbacks, so that its refusal leaves none of them suspended. Not thread-safe.
 */
final class TransactionBoundary implements TransactionSynchronization {
    private static final Logger log = LoggerFactory.getLogger(TransactionBoundary.class);
    private static final String MUST_STAY =
            "REQUIRES_NEW, NOT_SUPPORTED and other transaction managers are not allowed in a transaction"
                    + " that Coordkit runs. Their writes would be repeated with its code. Let the method join the"
                    + " transaction, or call it after the commit";

    /** From this class up to the method of the manager that has decided to suspend. */
    private static final int FRAMES = 6;

    private final ApplicationFramework.Transaction transaction;
    private final Connection connection;
    private final BoundResources duringWork;
    private final boolean hasOtherManagers;
    private final boolean isOfStarter;
    private final BoundResources whileSuspended = new BoundResources();
    private boolean isEnding;
    private boolean isExplained = true;
    private boolean hasLeft;

    /** @param duringWork is closed before the listeners of the ended transaction run */
    TransactionBoundary(
            ApplicationFramework.Transaction transaction,
            Connection connection,
            BoundResources duringWork,
            boolean hasOtherManagers,
            boolean isOfStarter) {
        this.isOfStarter = isOfStarter;
        this.transaction = transaction;
        this.connection = connection;
        this.duringWork = duringWork;
        this.hasOtherManagers = hasOtherManagers;
    }

    /**
     * Returns the exception for a mistake that every repetition would make too. A try is refused, and a saga stops, also if
     * the code catches the exception.
     */
    static IllegalStateException forbidden(ApplicationFramework.Transaction transaction, String reason) {
        IllegalStateException refusal = new IllegalStateException(reason, new SQLFeatureNotSupportedException(reason));
        transaction.refuse(refusal);
        return refusal;
    }

    IllegalStateException forbidden(String reason) {
        return forbidden(transaction, reason);
    }

    boolean refusesNesting() {
        return isOfStarter && !isEnding;
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    /** Reading another database does no harm. Only {@link #beforeBegin} learns whether its transaction is read-only. */
    @Override
    public void suspend() {
        if (!isEnding) {
            if (!hasOtherManagers || !isForOtherManager()) {
                throw forbidden(MUST_STAY);
            }
            isExplained = false;
            whileSuspended.replace(TransactionBoundary.class, this);
        }
    }

    /**
     * Reads the call stack, because Spring gives a callback no reason and tells no listener of NOT_SUPPORTED. That must be
     * rejected before its code writes. Only a manager without a transaction suspends directly in
     * {@code getTransaction}. Any other stack causes a refusal. {@code SuspensionTest} fails if Spring changes these
     * calls.
     */
    private static boolean isForOtherManager() {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(FRAMES)
                        .map(StackWalker.StackFrame::getMethodName)
                        .collect(Collectors.joining(" ")))
                .contains("suspend getTransaction");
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
