package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.jdbc.internal.search.CallerConnections;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One attempt to commit the application's local work together with the decision. Not thread-safe. */
public final class LocalWorkAttempt implements UserCodeRunner.Work<TxnRecord> {
    /** The server rolls the writes back after this time without a statement, in case this machine has died. */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    private final LogDatabase database;
    private final LogTable table;
    private final TxnProposal commit;
    private final TxnFacts facts;
    private final TransactionalLog.Work work;
    private final @Nullable LastVotes votes;

    /** True while the work or its listeners run. After a failure in that time, nothing is committed. */
    private boolean isWorking;

    private boolean isInserted;
    private boolean isTooLate;

    public LocalWorkAttempt(
            LogDatabase database, LogTable table, TxnProposal commit, TxnFacts facts, TransactionalLog.Work work) {
        this.database = database;
        this.table = table;
        this.commit = commit;
        this.facts = facts;
        TransactionalLog.Work whole = work instanceof CallerWork ofCaller ? ofCaller.work() : work;
        this.work = whole instanceof WorkBeforeVotes parts ? parts.work() : whole;
        this.votes = whole instanceof WorkBeforeVotes parts ? parts.votes() : null;
    }

    /**
     * Returns the entry in the log, which may be that of another decision.
     *
     * @param caller null on a thread of the coordinator
     * @throws WorkFailedException if the work failed and was rolled back, and the cause was not a conflict with another
     *     transaction
     */
    public TxnRecord decide(UserCodeRunner runner, @Nullable CallerConnections caller) throws SQLException {
        if (caller != null) {
            caller.limitPoolWait(Duration.between(Instant.now(), commit.deadline()));
        }
        try {
            return caller == null ? runner.run(commit.gid(), this) : runner.run(commit.gid(), this, caller);
        } catch (CallerConnections.WrongTables | CallerConnections.NoConnection e) {
            throw new WorkFailedException(commit.gid(), e);
        } catch (SQLException | RuntimeException e) {
            SqlFailureKind failure = SqlFailureKind.of(e);
            if (isWorking) {
                if (failure.isContention()) {
                    throw new SQLTransactionRollbackException(e.getMessage(), "40001", e);
                }
                if (failure == SqlFailureKind.READ_ONLY) { // the database's fault, and not that of the work
                    throw SqlFailureKind.cause(e).orElseThrow();
                }
                throw new WorkFailedException(commit.gid(), e);
            }
            if (!isInserted && caller != null && caller.isOverdue()) { // no commit was sent
                throw new WorkFailedException(commit.gid(), e);
            }
            if (!isTooLate && failure != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
        }
        return runner.executor().once(session -> table.decideTooLate(session, commit, facts));
    }

    @Override
    public Optional<SqlExecutor.Work<Optional<TxnRecord>>> shortcut() {
        return Optional.of(session -> {
            try {
                return table.find(session, commit.gid());
            } catch (SQLException e) {
                if (SqlFailureKind.of(e) != SqlFailureKind.NO_RIGHT) {
                    throw e;
                }
                // The data source has given this connection the role of the caller's tenant.
                return database.ask("reading of '" + commit.gid() + "'", own -> table.find(own, commit.gid()));
            }
        });
    }

    @Override
    public StatementSetting setting() {
        return table.dialect().limitSilence(MAX_SILENCE);
    }

    @Override
    public TxnRecord run(LocalTransaction local) throws SQLException {
        TxnRecord mine = LogRules.newRecord(commit);
        local.watchUnseenStatements();
        local.last(() -> {
            local.requireCommittable();
            isWorking = false;
            isInserted = votes == null
                    ? table.insertAfterWork(local.sql(), mine, facts)
                    : table.insertAfterVotes(local.sql(), mine, facts, votes);
            isTooLate = !isInserted;
            if (isTooLate) {
                throw new SQLException("Transaction '" + commit.gid() + "' has passed its deadline");
            }
        });
        isWorking = true;
        return local.lend(connection -> {
            work.run(connection);
            return mine;
        });
    }
}
