package io.coordkit.jta;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.pool.EnlistingPool;
import io.coordkit.txn.TxnException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JTA, as the runner of the application's code sees it. It belongs to one pool. Thread-safe. */
final class JtaFramework implements ApplicationFramework {
    private static final Logger log = LoggerFactory.getLogger(Jta.class);

    private final TransactionManager manager;
    private final EnlistingPool pool;

    /** The connections of the transactions that Coordkit has begun. */
    private final Map<jakarta.transaction.Transaction, Connection> lent = new ConcurrentHashMap<>();

    JtaFramework(TransactionManager manager, EnlistingPool pool) {
        this.manager = manager;
        this.pool = pool;
    }

    @Override
    public boolean borrowsAsCaller() {
        return true;
    }

    @Override
    public void requireUsable() {
        if (pool.isChecked()) {
            return;
        }
        Runnable resume = pause();
        try {
            manager.begin();
            try {
                EnlistingPool.close(pool.borrow());
            } finally {
                manager.rollback();
            }
        } catch (SQLException | NotSupportedException | SystemException e) {
            log.debug("The pool could not be checked. The first transaction checks it", e);
        } finally {
            resume.run();
        }
    }

    @Override
    public void run(DataSource source, Transaction transaction) throws SQLException {
        Runnable resume = pause();
        try {
            transaction.onFrameworkConnection(
                    () -> {
                        new JtaAttempt(manager, transaction).run(pool, lent);
                        return true;
                    },
                    () -> false);
        } finally {
            resume.run();
        }
    }

    @Override
    public Runnable pause() {
        try {
            var paused = manager.getTransaction() == null ? null : manager.suspend();
            return paused == null ? () -> {} : () -> resume(paused);
        } catch (SystemException e) {
            throw failed(e);
        }
    }

    private void resume(jakarta.transaction.Transaction paused) {
        try {
            manager.resume(paused);
        } catch (InvalidTransactionException | SystemException e) {
            throw failed(e);
        }
    }

    @Override
    public Optional<Connection> connection(DataSource source) {
        try {
            int status = manager.getStatus();
            if (status == Status.STATUS_NO_TRANSACTION || status == Status.STATUS_COMMITTED) {
                return Optional.empty();
            }
            if (status != Status.STATUS_ACTIVE) { // after a timeout, the caller still relies on its transaction
                throw new IllegalStateException(
                        "A message, a saga, a signal, a cancellation or the id of an inbox cannot be stored, because the"
                                + " JTA transaction is rollback-only or has ended. Look for a caught exception, or for the"
                                + " timeout of the transaction");
            }
            Connection connection = lent.get(manager.getTransaction());
            if (connection == null) {
                connection = pool.borrow();
                register(JtaListener.closing(connection));
            }
            return Optional.of(connection);
        } catch (SQLException e) {
            markRollbackOnly();
            throw new BackendUnreachableException(
                    "The JTA transaction got no connection of Coordkit's data source: " + SqlFailureKind.reason(e), e);
        } catch (SystemException e) {
            throw failed(e);
        }
    }

    @Override
    public void afterCommit(Runnable action) {
        register(JtaListener.afterCommit(action));
    }

    @Override
    public void afterEnd(Runnable wait) {
        if (caller().isPresent()) {
            register(new JtaListener(() -> {}, () -> {}, wait));
        } else {
            wait.run();
        }
    }

    /** During Hibernate's last flush, it is too late. The pool then closes the connection, and a scan finds the row. */
    private void register(JtaListener listener) {
        try {
            if (manager.getStatus() == Status.STATUS_ACTIVE) {
                manager.getTransaction().registerSynchronization(listener);
            }
        } catch (RollbackException | SystemException | IllegalStateException e) {
            log.debug("The JTA transaction takes no further listener", e);
        }
    }

    /** JTA does not tell which connections belong to a transaction, so each one counts. */
    @Override
    public void markRollbackOnly(DataSource source, Connection connection) {
        markRollbackOnly();
    }

    private void markRollbackOnly() {
        caller().ifPresent(Caller::setRollbackOnly);
    }

    @Override
    public Optional<Caller> caller() {
        return JtaCaller.of(manager);
    }

    static TxnException failed(Exception failure) {
        return new TxnException("The JTA transaction manager has failed: " + failure, failure);
    }
}
