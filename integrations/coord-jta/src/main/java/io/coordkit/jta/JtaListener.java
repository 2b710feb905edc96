package io.coordkit.jta;

import io.coordkit.jdbc.internal.pool.EnlistingPool;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.sql.Connection;

/**
 * Actions around the end of a JTA transaction.
 *
 * @param beforeCommit does not run before a rollback
 * @param afterCommit does not run after a rollback
 */
record JtaListener(Runnable beforeCommit, Runnable afterCommit, Runnable afterEnd) implements Synchronization {
    static JtaListener beforeCommit(Runnable action) {
        return new JtaListener(action, () -> {}, () -> {});
    }

    static JtaListener afterCommit(Runnable action) {
        return new JtaListener(() -> {}, action, () -> {});
    }

    static JtaListener afterEnd(Runnable action) {
        return new JtaListener(() -> {}, () -> {}, action);
    }

    /** Agroal warns about a connection that is still open at the commit. */
    static JtaListener closing(Connection connection) {
        Runnable close = () -> EnlistingPool.close(connection);
        return new JtaListener(close, () -> {}, close);
    }

    @Override
    public void beforeCompletion() {
        beforeCommit.run();
    }

    @Override
    public void afterCompletion(int status) {
        afterEnd.run();
        if (status == Status.STATUS_COMMITTED) {
            afterCommit.run();
        }
    }
}
