package io.coordkit.jta;

import io.coordkit.internal.framework.Frameworks;
import io.coordkit.internal.framework.ThreadTransaction;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread's JTA transaction. After a timeout, it has been rolled back while its code still runs. */
record JtaTransaction(Transaction transaction) implements ThreadTransaction {
    private static final Logger log = LoggerFactory.getLogger(Jta.class);

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public Optional<Connection> connection(DataSource source) {
        return Frameworks.of(source) instanceof JtaFramework pool ? pool.connection(this) : Optional.empty();
    }

    /** JTA does not tell which connections belong to a transaction, so each one counts. */
    @Override
    public boolean owns(Connection connection) {
        return true;
    }

    @Override
    public void fail(Throwable cause) {
        rollBack("A call of Coordkit has failed in it", cause);
    }

    @Override
    public void rollBack(String reason, @Nullable Throwable cause) {
        try {
            if (isActive()) {
                transaction.setRollbackOnly();
                log.info("The JTA transaction will be rolled back. {}", reason);
            }
        } catch (SystemException e) {
            throw JtaFramework.failed(e);
        }
    }

    @Override
    public Optional<String> pendingRollback() {
        return isActive() ? Optional.empty() : Optional.of("The JTA transaction is rollback-only or has ended");
    }

    boolean isActive() {
        try {
            return transaction.getStatus() == Status.STATUS_ACTIVE;
        } catch (SystemException e) {
            throw JtaFramework.failed(e);
        }
    }

    @Override
    public void beforeCommit(Runnable check) {
        var _ = register(JtaListener.beforeCommit(check));
    }

    @Override
    public void afterCommit(Runnable action) {
        var _ = register(JtaListener.afterCommit(action));
    }

    @Override
    public void afterEnd(Runnable action) {
        if (!JtaEnd.of(this).map(end -> end.addAction(action)).orElse(false)) {
            action.run();
        }
    }

    @Override
    public void atLast(Runnable release) {
        if (!JtaEnd.of(this).map(end -> end.addRelease(release)).orElse(false)) {
            release.run();
        }
    }

    /** Returns false if it is too late, as after a rollback, or during Hibernate's last flush. */
    boolean register(JtaListener listener) {
        try {
            transaction.registerSynchronization(listener);
            return true;
        } catch (RollbackException | SystemException | IllegalStateException e) {
            log.debug("The JTA transaction takes no further listener", e);
            return false;
        }
    }
}
