package io.coordkit.jta;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.pool.EnlistingPool;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One new JTA transaction with the application's code and Coordkit's row. Only {@link #release} is thread-safe. */
final class JtaAttempt {
    private static final String OPTIMISTIC = "jakarta.persistence.OptimisticLockException";
    private static final Logger log = LoggerFactory.getLogger(Jta.class);

    private final TransactionManager manager;
    private final ApplicationFramework.Transaction step;
    private final AtomicReference<@Nullable Connection> held = new AtomicReference<>();
    private volatile boolean hasWorked;

    /** Why the last check has prevented the commit. */
    private volatile @Nullable Exception veto;

    JtaAttempt(TransactionManager manager, ApplicationFramework.Transaction step) {
        this.manager = manager;
        this.step = step;
    }

    /** @param lent has the connection of this transaction while it runs */
    void run(EnlistingPool pool, Map<Transaction, Connection> lent) throws SQLException {
        Transaction begun = begin();
        try {
            boolean hasLastCheck = LastCheck.enlist(begun, this::mayCommit, this::release);
            Connection connection = pool.borrow();
            held.set(connection);
            lent.put(begun, step.adopt(connection));
            work(begun);
            if (!hasLastCheck) {
                begun.registerSynchronization(JtaListener.beforeCommit(this::requireMayCommit));
            }
            manager.commit();
            step.ended(true);
        } catch (RollbackException | HeuristicMixedException | HeuristicRollbackException | SystemException e) {
            throw explained(veto == null ? notCommitted(e) : veto);
        } catch (RuntimeException e) {
            throw explained(e);
        } finally {
            lent.remove(begun);
            release();
            rollBackIfOpen();
            step.ended(false);
        }
    }

    private Transaction begin() {
        try {
            manager.begin();
            return manager.getTransaction();
        } catch (NotSupportedException | SystemException e) {
            throw JtaFramework.failed(e);
        }
    }

    private void work(Transaction begun) throws SQLException, SystemException {
        try {
            step.work();
        } catch (SQLException | RuntimeException e) {
            requireNotEnded(begun, e);
            throw e;
        }
        requireNotEnded(begun, null);
        if (begun.getStatus() == Status.STATUS_MARKED_ROLLBACK) {
            throw new TxnException(
                    "The code has returned, but its JTA transaction is rollback-only. Probably it has caught"
                            + " an exception of JPA or of a @Transactional method, or has run a TCC transaction that was aborted."
                            + " Let the failure pass",
                    null);
        }
        hasWorked = true;
    }

    /** The code's own failure would only say that its connection is closed. */
    private void requireNotEnded(Transaction begun, @Nullable Exception failure) throws SystemException {
        int status = begun.getStatus();
        if (!begun.equals(manager.getTransaction())
                || (status != Status.STATUS_ACTIVE && status != Status.STATUS_MARKED_ROLLBACK)) {
            TxnException ended = new TxnException(
                    "The JTA transaction has ended before its code. Raise the timeout of the"
                            + " transaction manager, and do not commit or roll back in the code",
                    null);
            if (failure != null) {
                ended.addSuppressed(failure);
            }
            throw ended;
        }
    }

    private boolean mayCommit() {
        try {
            if (hasWorked) { // otherwise the code itself has asked for this commit
                step.beforeCommit();
                step.allowEnd();
            }
            return hasWorked;
        } catch (SQLException | RuntimeException e) {
            veto = e;
            return false;
        } finally {
            release();
        }
    }

    private void requireMayCommit() {
        if (!mayCommit()) {
            throw new IllegalStateException("The transaction is rolled back", veto);
        }
    }

    /** This must happen before the end of the transaction, because the pool then takes its connection back at once. */
    private void release() {
        Connection connection = held.getAndSet(null);
        if (connection != null) {
            step.restore();
            EnlistingPool.close(connection);
        }
    }

    private void rollBackIfOpen() {
        try {
            if (manager.getTransaction() != null) {
                manager.rollback();
            }
        } catch (SystemException | IllegalStateException e) {
            log.debug("A JTA transaction could not be rolled back", e);
        }
    }

    /** A listener's failure is the cause of the manager's exception. The database's failure is a suppressed one. */
    private static Exception notCommitted(Exception reported) {
        Throwable cause = Objects.requireNonNullElse(reported.getCause(), reported);
        return Stream.concat(Stream.of(cause), Stream.of(reported.getSuppressed()))
                .<Exception>flatMap(each -> SqlFailureKind.cause(each).stream())
                .findFirst()
                .orElseGet(() -> new TxnException("The commit of the JTA transaction has failed: " + cause, cause));
    }

    /** Returns the failure, or throws it if it is checked. A conflict of entities counts as one of the database. */
    private static RuntimeException explained(Exception failure) throws SQLException {
        if (failure instanceof SQLException checked) {
            throw checked;
        }
        if (!(failure instanceof RefusedException)
                && Causes.chain(failure)
                        .anyMatch(cause -> cause.getClass().getName().equals(OPTIMISTIC))) {
            throw new SQLTransactionRollbackException(
                    "Another transaction was in the way: " + failure, "40001", failure);
        }
        return (RuntimeException) failure;
    }
}
