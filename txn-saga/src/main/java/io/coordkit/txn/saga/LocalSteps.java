package io.coordkit.txn.saga;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.internal.CallFailedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Runs a local action or compensation in one transaction with the saga's progress. The progress is the last statement.
 * So the saga's row is not locked while the step works, and a cancellation or a new owner need not wait for it. The row
 * is locked earlier only by a mark of doubt, or after a takeover. Thread-safe.
 */
final class LocalSteps {
    private static final SqlRetryPolicy AFTER_CONTENTION =
            new SqlRetryPolicy(Duration.ofSeconds(1), 3, SqlErrors::isContention);

    /** The run of the saga whose step this thread is in. */
    private static final ScopedValue<String> RUN = ScopedValue.newInstance();

    private final SagaTable table;
    private final UserCodeRunner runner;

    LocalSteps(SagaTable table, UserCodeRunner runner) {
        this.table = table;
        this.runner = runner;
    }

    /** The application's code. */
    @FunctionalInterface
    interface Code {
        /** Returns the change that records its work. */
        SagaChange run(Connection connection) throws Exception;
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
        return ScopedValue.where(RUN, row.start.run())
                .call(() -> AFTER_CONTENTION.run(attempt -> runner.run(row.id(), local -> runIn(local, row, code))));
    }

    /** Whether this thread is in a local step of this run. */
    static boolean isInside(String run) {
        return RUN.isBound() && RUN.get().equals(run);
    }

    private SagaChange runIn(LocalTransaction local, SagaRow row, Code code) throws SQLException {
        Statements sql = local.sql();
        // A long step can hold the connection that the lease needs. Without the lock, processes could then take
        // the saga from each other for ever.
        if (row.isTakenOver && !table.lock(sql, row)) {
            throw new Overtaken(row);
        }
        local.protect((same, inDoubt) -> {
            boolean isChanged = table.doubt(same, row, inDoubt);
            if (inDoubt && !isChanged) {
                throw new Overtaken(row);
            }
            return isChanged;
        });
        SagaChange change = local.lend(connection -> call(code, connection));
        local.writeLast(table.updateOf(change), () -> new Overtaken(row));
        return change;
    }

    private static SagaChange call(Code code, Connection connection) throws SQLException {
        try {
            return code.run(connection);
        } catch (SQLException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new CallFailedException("The step failed", e);
        }
    }
}
