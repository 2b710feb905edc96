package io.coordkit.txn.saga;

import io.coordkit.internal.Host;
import io.coordkit.internal.LogText;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.Lane;
import io.coordkit.jdbc.internal.Limits;
import io.coordkit.jdbc.internal.Repeats;
import io.coordkit.saga.SagaContext;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.BorrowedConnection;
import io.coordkit.txn.tcc.internal.LocalTransaction;
import io.coordkit.txn.tcc.internal.LocalTransactions;
import io.coordkit.txn.tcc.internal.TransactionOwner;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;

/**
 * Runs a local action or compensation in one transaction with the saga's progress. The progress is the last statement.
 * So the saga's row is not locked while the step works, and a cancellation or a new owner need not wait for it. The row
 * is locked earlier only by a mark of doubt, or after a takeover. Thread-safe.
 */
@SuppressWarnings("deprecation")
final class LocalSteps {
    private static final Repeats AFTER_CONTENTION = new Repeats(Duration.ofSeconds(1), 3, SqlErrors::isContention);

    private final SagaTable table;
    private final Lane lane;
    private final LocalTransactions transactions;

    /** @param source that of the store, by which a framework finds the step's connection */
    LocalSteps(SagaStore store, DataSource source, Host host) {
        this.table = store.sagas();
        this.lane = store.client().lane(Lane.Use.USER_CODE, Limits.MINUTE);
        TransactionOwner owner = host.transactions()
                .<TransactionOwner>map(hosted -> (work, lastCheck) -> hosted.run(work::run, lastCheck::run))
                .orElse(null);
        this.transactions = new LocalTransactions(lane, source, store.dialect(), owner);
        if (owner == null) { // an owner could not use the spare connection
            lane.reserve();
        }
    }

    /** The application's code. */
    @FunctionalInterface
    interface Code {
        /** Returns the change that records its work. */
        SagaChange run(SagaContext.Local step) throws Exception;
    }

    /** The saga has changed since this process read it. Rolls the step back. */
    static final class Overtaken extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Overtaken(SagaRow row) {
            super(row + " has changed meanwhile, so this step is rolled back");
        }
    }

    /** Returns the committed change. After a failure of the commit, it may be committed too. */
    SagaChange run(SagaRow row, Code code) throws SQLException {
        return AFTER_CONTENTION.run(attempt -> transactions.run(local -> runIn(local, row, code)));
    }

    private SagaChange runIn(LocalTransaction local, SagaRow row, Code code) throws SQLException {
        Statements sql = local.sql();
        // A long step can hold the connection that the lease needs. Without the lock, processes could then take
        // the saga from each other for ever.
        if (row.isTakenOver && !table.lock(sql, row)) {
            throw new Overtaken(row);
        }
        AtomicBoolean isMarked = new AtomicBoolean();
        BorrowedConnection lent =
                BorrowedConnection.of(sql.connection(), row.id(), local.watch(row, (same, inDoubt) -> {
                    boolean isChanged = table.doubt(same, row, inDoubt);
                    if (inDoubt && !isChanged) {
                        throw new Overtaken(row);
                    }
                    isMarked.set(inDoubt);
                    return isChanged;
                }));
        AtomicReference<SagaChange> made = new AtomicReference<>();
        try {
            local.runStep(
                    lent.connection(),
                    connection -> made.set(call(code, new StepScope.InTransaction(row, connection))));
        } finally {
            lent.takeBack();
        }
        lent.requireOpen();
        if (sql.dialect().mayRollBackSilently(sql.connection())) {
            lent.requireWhole();
        }
        SagaChange change = Objects.requireNonNull(made.get());
        if (!(isMarked.get() ? table.writeMarked(sql, change) : table.write(sql, change))) {
            throw new Overtaken(row);
        }
        return change;
    }

    private static SagaChange call(Code code, SagaContext.Local step) throws SQLException {
        try {
            return code.run(step);
        } catch (SQLException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new TxnException(LogText.brief(e), e);
        }
    }

    void close() {
        lane.release();
    }
}
