package io.coordkit.txn.saga;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Optional;

/**
 * A cancellation in the caller's transaction. {@link SagaStore#change} decides again after a conflict, which needs a
 * rollback. Here the row is locked first, so the decision is made once, and holds until the caller commits.
 *
 * <p>The wait for the lock is a series of polls. A statement that waited would need a timeout on the caller's
 * session, and its failure would end the caller's transaction. Immutable.
 */
record JoinedCancel(SagaEngine engine, RunHandle saga, String reason) {
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);
    private static final Backoff WHILE_LOCKED = Backoff.forContention(Duration.ofMillis(2), Duration.ofMillis(100));

    /** Returns the saga as it was before. This call has cancelled it if it was cancellable. */
    SagaRow in(Connection transaction) throws SQLException {
        return engine.transactions.store(transaction, toString(), sql -> {
            try {
                return store(sql, transaction);
            } catch (SQLException e) {
                throw SagaStore.explained(
                        e, "Saga '" + saga.id() + "' cannot be cancelled in this transaction. Probably it has changed");
            }
        });
    }

    private SagaRow store(Statements sql, Connection transaction) throws SQLException {
        SagaRow row = lockIfCancellable(sql);
        if (!row.isCancellable()) {
            return row;
        }
        SagaChange change = new SagaChange(row).cancel(reason);
        engine.store.sagas().write(sql, change); // the lock excludes other changes
        engine.transactions.afterCommit(transaction, () -> engine.changed(change));
        engine.dispatcher.expectCommit();
        engine.joined.stored(transaction, change.after);
        return row;
    }

    @Override
    public String toString() {
        return "The cancellation of saga '" + saga.id() + "'";
    }

    /** A saga never becomes cancellable again. So a call that is too late need not wait for the lock. */
    private SagaRow lockIfCancellable(Statements sql) throws SQLException {
        SagaTable table = engine.store.sagas();
        long began = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            Optional<SagaRow> locked = table.lockIfFree(sql, saga.id());
            if (locked.isPresent()) {
                return saga.requireSame(locked);
            }
            Optional<SagaRow> tooLate = readUnlocked(sql).filter(row -> !row.isCancellable());
            if (tooLate.isPresent()) {
                return tooLate.get();
            }
            if (System.nanoTime() - began > MAX_WAIT.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                throw new SQLTimeoutException("Saga '" + saga.id() + "' was not cancelled, because another transaction"
                        + " keeps its row locked. A local step may be running, or another caller may be cancelling the"
                        + " saga. Roll back, and try again later");
            }
            WHILE_LOCKED.pause(attempt);
        }
    }

    /** On MySQL, a plain query would start the caller's snapshot. Empty if no other connection can read the row. */
    private Optional<SagaRow> readUnlocked(Statements sql) throws SQLException {
        SagaStore store = engine.store;
        Optional<SagaRow> here = store.dialect().startsSnapshotAtFirstRead()
                ? Optional.empty()
                : store.sagas().find(sql, saga.id());
        return here.isPresent() // the caller's snapshot may be older than the saga
                ? Optional.of(saga.requireSame(here))
                : store.besideCaller(other -> store.sagas().find(other, saga.id()))
                        .map(saga::requireSame);
    }
}
