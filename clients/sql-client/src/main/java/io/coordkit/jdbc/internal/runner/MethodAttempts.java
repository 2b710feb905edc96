package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The attempts of methods that a framework may retry inside one transaction. Not thread-safe.
 *
 * <p>Each savepoint has its own name, because MySQL would replace that of an outer method. Savepoints are released,
 * because on PostgreSQL each open one can take a slot in the server's lock table, and a method may run in a loop.
 */
final class MethodAttempts {
    private static final Logger log = LoggerFactory.getLogger(MethodAttempts.class);

    /** A flush of the whole session precedes each savepoint. Without a limit, a loop would take quadratic time. */
    private static final int MAX_SAVEPOINTS = 100;

    private final Statements sql;
    private final CommitBlocker blocker;
    private final FailedCalls calls;
    private int requestedSavepoints;

    /** Nobody reports that no retry follows. So this one keeps its savepoint until the next savepoint is needed. */
    private @Nullable Attempt lastFailed;

    MethodAttempts(Statements sql, CommitBlocker blocker) {
        this.sql = sql;
        this.blocker = blocker;
        this.calls = blocker.failedCalls;
    }

    boolean offersSavepoint() {
        return requestedSavepoints < MAX_SAVEPOINTS;
    }

    /** Rows that wait in a batch would be sent after the savepoint, and be undone with the attempt. */
    ApplicationFramework.Attempt begin(boolean withSavepoint) {
        if (withSavepoint) {
            requestedSavepoints++;
        }
        if (!withSavepoint || !blocker.unsentBatches.isEmpty()) {
            return new Attempt(null);
        }
        if (lastFailed != null && lastFailed.hasLatestSavepoint()) {
            lastFailed.release();
        }
        String name = "coordkit_attempt_" + calls.lastSavepoint();
        return new Attempt(execute("SAVEPOINT " + name) ? name : null);
    }

    /**
     * Fails if PostgreSQL has aborted the transaction, or if a deadlock has ended it with all its savepoints. The checks
     * before the commit report that, and the method's own result must not change.
     */
    private boolean execute(String statement) {
        try {
            sql.execute(statement);
            calls.executed(statement);
            return true;
        } catch (SQLException e) {
            log.debug("Transaction '{}': {} has failed", blocker.name(), statement, blocker.failed(e));
            return false;
        }
    }

    private final class Attempt implements ApplicationFramework.Attempt {
        private final @Nullable String savepoint;
        private final int writesBefore = blocker.countWrites();
        private int writesAtFailure;
        private int savepointAtFailure;

        Attempt(@Nullable String savepoint) {
            this.savepoint = savepoint;
        }

        @Override
        public void succeeded() {
            release();
        }

        @Override
        public void failed() {
            writesAtFailure = calls.writes();
            savepointAtFailure = calls.lastSavepoint();
            if (savepoint != null) {
                lastFailed = this;
            }
        }

        /** Advice between the retry and the method may have returned to its own savepoint, as {@code NESTED} does. */
        @Override
        public boolean needsUndo() {
            return (writesAtFailure > writesBefore && calls.writes() > writesBefore)
                    || (hasSavepoint()
                            && blocker.hasSeenFailure()
                            && sql.dialect().mayRollBackSilently(sql.connection()));
        }

        /** A listener of the retry may have written since the failure. A batch and a commit outlast any savepoint. */
        @Override
        public boolean undo() {
            return hasLatestSavepoint()
                    && calls.writes() == writesAtFailure
                    && blocker.unsentBatches.isEmpty()
                    && !blocker.mayHaveCommitted()
                    && execute("ROLLBACK TO SAVEPOINT " + savepoint);
        }

        /** A rollback or a release would also remove the savepoints that the application has set since the failure. */
        boolean hasLatestSavepoint() {
            return hasSavepoint() && calls.lastSavepoint() == savepointAtFailure;
        }

        /** On PostgreSQL, the name of a savepoint that is gone would abort the transaction. */
        private boolean hasSavepoint() {
            return savepoint != null && calls.isOpen(savepoint);
        }

        void release() {
            if (hasSavepoint()) {
                execute("RELEASE SAVEPOINT " + savepoint);
            }
        }
    }
}
