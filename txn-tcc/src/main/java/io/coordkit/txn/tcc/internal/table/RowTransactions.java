package io.coordkit.txn.tcc.internal.table;

import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.core.internal.participant.BranchTurns;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.spi.BranchCall;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;

/** Runs Coordkit's own short transactions on the row of a branch. Thread-safe. */
public record RowTransactions(SqlExecutor database, BranchTurns turns) {
    private static final Duration RETRY_TIME = Duration.ofSeconds(10);
    public static final SqlRetryPolicy AFTER_CONTENTION = SqlRetryPolicy.afterContention(RETRY_TIME);

    /** For a call, which its caller retries after a failure. */
    public <T> T run(BranchCall call, SqlExecutor.Work<T> work) {
        return turns.run(call.gid(), call.branch(), RETRY_TIME, () -> inTransaction(call, work))
                .orElseThrow(() -> stillRunning(call));
    }

    /** For an operator. Failures are those of {@link SqlExecutor#call}. */
    public <T> T change(BranchKey key, SqlExecutor.Work<T> work) {
        Supplier<T> change = () -> database.call(AFTER_CONTENTION, sql -> sql.inTransaction(() -> work.run(sql)));
        return turns.run(key.gid(), key.branch(), RETRY_TIME, change).orElseThrow(() -> stillRunning(key));
    }

    private <T> T inTransaction(BranchCall call, SqlExecutor.Work<T> work) {
        try {
            return AFTER_CONTENTION.run(attempt -> database.once(sql -> sql.inTransaction(() -> work.run(sql))));
        } catch (RefusedException | OtherBranchException e) {
            throw e;
        } catch (RuntimeException | SQLException e) {
            String failed = call + " failed in the participant's database";
            throw SqlErrors.isContention(e)
                    ? new ParticipantBusyException(failed + ": " + FailureText.of(e), e)
                    : new CallFailedException(failed, e);
        }
    }

    public static ParticipantBusyException stillRunning(Object call) {
        return new ParticipantBusyException(call + ": an earlier call of this branch is still running", null);
    }
}
