package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.jdbc.internal.SqlSession;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How one {@link LocalTransaction} has ended, and the actions that follow. Not thread-safe. */
final class TransactionEnd {
    private static final Logger log = LoggerFactory.getLogger(UserCodeRunner.class);

    /** These run before the application's listeners, which may take long. They do not block or throw. */
    final List<Runnable> atCommit = new ArrayList<>(0);

    final List<Runnable> afterCommit = new ArrayList<>(0);
    final List<Runnable> afterRollback = new ArrayList<>(0);
    private Result result = Result.NOT_COMMITTED;
    private volatile boolean isAllowed;
    private boolean isOver;
    private @Nullable LastWrite withCommit;
    private @Nullable Exception failure;

    private enum Result {
        NOT_COMMITTED,
        UNKNOWN,
        COMMITTED
    }

    void allow() {
        isAllowed = true;
    }

    boolean isAllowed() {
        return isAllowed;
    }

    /** Whether the commit or the rollback has happened. Listeners may still use the connection. */
    boolean isOver() {
        return isOver;
    }

    boolean isCommitted() {
        return result == Result.COMMITTED;
    }

    /** Whether the commit has failed, and has certainly not taken effect. */
    boolean isRefused() {
        return failure != null && result == Result.NOT_COMMITTED;
    }

    /** Whether the commit has failed, but may have taken effect. */
    boolean isInDoubt() {
        return failure != null && result == Result.UNKNOWN;
    }

    void sendWithCommit(LastWrite write) {
        withCommit = write;
    }

    /** Notes that the framework is about to commit on its own connection. */
    void mayCommitUnseen() {
        result = Result.UNKNOWN;
    }

    void reported(boolean isCommitted) {
        isOver = true;
        if (isCommitted) { // JPA also reports a rollback if the answer to its commit is lost
            result = Result.COMMITTED;
        }
    }

    /** @param check throws if the transaction must not commit */
    void commit(SqlSession session, CommitBlocker.Check check) throws SQLException {
        if (isOver) { // a listener commits its own late writes
            session.commit();
            return;
        }
        try {
            check.run();
            result = Result.UNKNOWN;
            if (withCommit == null) {
                session.commit();
            } else if (!session.commitWith(withCommit.update())) {
                result = Result.NOT_COMMITTED;
                RuntimeException noRow = withCommit.ifNoRow().get();
                failure = noRow;
                throw noRow;
            }
            reported(true);
            atCommit.forEach(Runnable::run);
        } catch (SQLException e) {
            failure = e;
            if (session.dialect().isRefusedCommit(e)) {
                result = Result.NOT_COMMITTED;
            }
            throw e;
        } finally {
            if (!isOver) {
                rollback(session);
            }
        }
    }

    void rollback(SqlSession session) {
        session.rollback();
        isOver = true;
    }

    /** Throws the failure of the commit, if there was one. */
    void rethrowFailure() throws SQLException {
        if (failure instanceof SQLException checked) {
            throw checked;
        }
        if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
    }

    /** Call this when the connection is given back. Runs nothing if the result of the commit is unknown. */
    void runActions() {
        if (result == Result.UNKNOWN) {
            return;
        }
        for (Runnable action : isCommitted() ? afterCommit : afterRollback) {
            try {
                action.run();
            } catch (RuntimeException e) {
                log.error(
                        "An action after the end of a transaction failed. The transaction's outcome stands. {}",
                        Runbook.APPLICATION_CODE.see(),
                        e);
            }
        }
    }
}
