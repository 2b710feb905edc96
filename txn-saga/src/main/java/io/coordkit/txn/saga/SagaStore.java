package io.coordkit.txn.saga;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.jdbc.internal.notify.Hints;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;

/** The database of the sagas. Thread-safe. */
record SagaStore(
        SqlClient client,
        SqlExecutor executor,
        Dialect dialect,
        SagaTable sagas,
        SagaQueues queues,
        WaitTable waits,
        ProcessTable processes,
        ServiceClaims.Part claims,
        QualifiedTable table,
        Hints hints) {
    static final String DATABASE = "The database of the sagas";

    /** A pool that stays exhausted for this long is probably held by callers. A shorter time only means that it is busy. */
    private static final Duration MAX_EXHAUSTION = Duration.ofMillis(500);

    private static final Backoff WHILE_EXHAUSTED = Backoff.forContention(Duration.ofMillis(1), Duration.ofMillis(10));

    private static final SqlRetryPolicy AFTER_CONTENTION = SqlRetryPolicy.afterContention(Duration.ofSeconds(5));
    private static final Duration MAX_CHANGE = Duration.ofSeconds(30);
    private static final Backoff WHILE_LOCKED = Backoff.forContention(Duration.ofMillis(2), Duration.ofMillis(200));

    /** @param creates false if missing tables are an error */
    static SagaStore open(DataSource source, Optional<String> schema, PartContext context, boolean creates) {
        SqlClient client = new SqlClient(source, DATABASE, context);
        SqlClient.Start<SagaStore> start = (sql, tables) -> {
            TableCatalog.requireEmptyTexts(sql);
            TableState found = tables.open(sql, SagaTable.NAME, SqlSagas.class);
            QualifiedTable sagas = found.table();
            SagaTable rows = new SagaTable(sql, sagas);
            return new SagaStore(
                    client,
                    client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE),
                    sql.dialect(),
                    rows,
                    new SagaQueues(sql.dialect(), sagas),
                    new WaitTable(
                            sql.dialect(),
                            tables.beside(sagas).open(sql, WaitTable.NAME, SqlSagas.class),
                            sagas,
                            rows.skipLocked),
                    new ProcessTable(sql.dialect(), tables.ensure(sql, ProcessTable.NAME, SqlSagas.class)),
                    new ServiceClaims.Part(
                            "saga",
                            "coordkit.sagas.other-services",
                            tables.beside(sagas).open(sql, "coordkit_saga_claim", SqlSagas.class)),
                    sagas,
                    Hints.open(client, sql, sagas));
        };
        return creates ? client.start(schema, start) : client.inspect(schema, start);
    }

    /** Runs statements in auto-commit mode, and retries them after a conflict. */
    <T> T call(SqlExecutor.Work<T> work) {
        return executor.call(AFTER_CONTENTION, work);
    }

    /** As {@link #call}, for scans and renewals; see {@link SqlExecutor#callIdempotent}. */
    <T> T callIdempotent(SqlExecutor.Work<T> work) {
        return executor.callIdempotent(AFTER_CONTENTION, work);
    }

    Optional<SagaRow> find(String id) {
        return call(sql -> sagas.find(sql, id));
    }

    Optional<SagaRow> findWithSlots(String id) {
        return call(sql -> waits.addSlots(sql, sagas.select(sql, true, " WHERE id = ?", id), true)).stream()
                .findFirst();
    }

    /** Inserts a saga with its slots. Returns the saga that has its ID, which may be another one. */
    SagaRow insert(SagaRow row) {
        return call(sql -> row.start.steps().waits().isEmpty()
                ? sagas.insert(sql, row)
                : sql.inTransaction(() -> insertInTransaction(sql, row, true)));
    }

    /**
     * On MySQL, a plain query would start the caller's snapshot, perhaps before the caller takes its locks. So another
     * connection looks for an earlier start, if one is certain to be free.
     */
    SagaRow insertForCaller(Statements sql, SagaRow row) throws SQLException {
        boolean readsHere = !dialect.startsSnapshotAtFirstRead();
        Optional<SagaRow> first = !readsHere && executor.isIndependent() // otherwise the insert finds it
                ? besideCaller(other -> sagas.find(other, row.id())).flatMap(found -> found)
                : Optional.empty();
        return first.isPresent() ? first.get() : insertInTransaction(sql, row, readsHere);
    }

    /** Reads on a second connection, while the caller holds one. Empty if callers hold them all, or after a failure. */
    <T> Optional<T> besideCaller(SqlExecutor.Work<T> read) {
        long began = System.nanoTime();
        for (int attempt = 1; !executor.isIndependent() && executor.isPoolExhausted(); attempt++) {
            if (System.nanoTime() - began > MAX_EXHAUSTION.toNanos()) {
                return Optional.empty();
            }
            WHILE_EXHAUSTED.pause(attempt);
        }
        try {
            return Optional.of(call(read));
        } catch (BackendUnreachableException e) {
            return Optional.empty();
        }
    }

    private SagaRow insertInTransaction(Statements sql, SagaRow row, boolean readsFirst) throws SQLException {
        SagaRow stored = sagas.insertInTransaction(sql, row, readsFirst);
        if (stored.start.run().equals(row.start.run())) {
            waits.insert(sql, row.start);
        }
        return stored;
    }

    /** Stores a change, unless the saga or one of the change's slots has changed, or a sender has locked such a slot. */
    boolean write(SqlSession sql, SagaChange change) throws SQLException {
        if (change.slots.isEmpty()) {
            return sagas.write(sql, change);
        }
        return sql.inTransaction(() -> {
            // The saga comes first, so that this transaction never waits while it holds a slot.
            boolean isStored = sagas.write(sql, change);
            for (SagaChange.SlotChange slot : change.slots) {
                isStored = isStored && waits.write(sql, change.before, slot.before(), slot.after());
            }
            if (!isStored) {
                sql.rollback();
            }
            return isStored;
        });
    }

    /**
     * Changes a saga whichever process owns it. If the saga changes meanwhile, the decision is made again.
     *
     * @param decide returns the change, or empty for none
     * @return the stored change; empty if there is no such saga or no change
     */
    Optional<SagaChange> change(String id, Function<SagaRow, Optional<SagaChange>> decide) {
        long began = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            Optional<SagaChange> change = findWithSlots(id).flatMap(decide);
            if (change.isEmpty() || call(sql -> sagas.isFree(sql, id) && write(sql, change.get()))) {
                return change;
            }
            if (System.nanoTime() - began > MAX_CHANGE.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                throw new BackendUnreachableException(
                        "Saga '" + id + "' was not changed, because an open transaction keeps its row locked. A local"
                                + " step may be running, a signal may be on its way, or a process may be paused. Try again later",
                        null);
            }
            WHILE_LOCKED.pause(attempt);
        }
    }

    /**
     * Returns the exception for a statement that has failed in the caller's transaction.
     *
     * @param conflict says what a serialization failure has prevented, and its probable cause
     */
    static SQLException explained(SQLException failure, String conflict) {
        return SqlFailureKind.of(failure) != SqlFailureKind.CONFLICT
                ? failure
                : new SQLTransactionRollbackException(
                        conflict + " since this transaction began. Roll back and repeat, or use READ COMMITTED. Cause: "
                                + SqlFailureKind.reason(failure),
                        failure.getSQLState(),
                        failure.getErrorCode(),
                        failure);
    }
}
