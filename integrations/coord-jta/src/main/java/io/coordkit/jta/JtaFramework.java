package io.coordkit.jta;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.pool.EnlistingPool;
import io.coordkit.txn.TxnException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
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
    public Optional<ThreadTransaction> transaction() {
        try {
            int status = manager.getStatus();
            return status == Status.STATUS_NO_TRANSACTION || status == Status.STATUS_COMMITTED
                    ? Optional.empty()
                    : Optional.of(new JtaTransaction(manager.getTransaction()));
        } catch (SystemException e) {
            throw failed(e);
        }
    }

    @Override
    public Optional<ThreadTransaction> transactionOn(DataSource source) {
        return transaction();
    }

    @Override
    public boolean hasEnded(DataSource source) {
        try {
            return manager.getStatus() == Status.STATUS_COMMITTED;
        } catch (SystemException e) {
            throw failed(e);
        }
    }

    /** Returns the pool's connection in this thread's transaction. Empty if that belongs to another manager. */
    Optional<Connection> connection(JtaTransaction transaction) {
        if (transaction().filter(transaction::equals).isEmpty()) {
            return Optional.empty();
        }
        if (!transaction.isActive()) { // after a timeout, the caller still relies on its transaction
            throw new IllegalStateException(
                    "A message, a saga, a signal, a cancellation or the id of an inbox cannot be stored, because the"
                            + " JTA transaction is rollback-only or has ended. Look for a caught exception, or for the"
                            + " timeout of the transaction");
        }
        Connection connection = lent.get(transaction.transaction());
        if (connection == null) {
            try {
                connection = pool.borrow();
            } catch (SQLException e) {
                transaction.fail(e);
                throw new BackendUnreachableException(
                        "The JTA transaction got no connection of Coordkit's data source: " + SqlFailureKind.reason(e),
                        e);
            }
            var _ = transaction.register(JtaListener.closing(connection)); // otherwise the pool closes it
        }
        return Optional.of(connection);
    }

    static TxnException failed(Exception failure) {
        return new TxnException("The JTA transaction manager has failed: " + failure, failure);
    }
}
