package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.FrameworkConnectionTimeout;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.timeout.LimitedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An open transaction in which both Coordkit and the application's code write. Not thread-safe. */
public final class LocalTransaction {
    /** An insert that takes longer has probably waited for another transaction. */
    private static final Duration SIGN_OF_WAIT = Duration.ofMillis(250);

    private static final String IN_XA = "XAE07";

    final MethodAttempts attempts;

    private final Statements sql;
    private final CommitBlocker blocker;
    private final Connection watched;
    private final RestrictedConnection shared;
    private final TransactionEnd end = new TransactionEnd();
    private final List<Mark> marks = new ArrayList<>(1);
    private final List<CommitBlocker.Check> last = new ArrayList<>(1);
    private @Nullable LastWrite lastWrite;
    private boolean isChecked;
    private @Nullable RuntimeException refusal;

    /**
     * Marks a row of Coordkit as in doubt while statements run that may commit, such as a stored procedure. If one does,
     * the mark is committed too, and an operator must check the data. If the transaction is rolled back unseen, there is
     * no mark to remove. The row alone would prove nothing, because a retried call may have written it meanwhile.
     */
    @FunctionalInterface
    public interface Mark {
        /** Sets or removes the mark, and returns whether that has changed the row. */
        boolean set(Statements sql, boolean inDoubt) throws SQLException;
    }

    /** The application's code. */
    @FunctionalInterface
    public interface Code<T> {
        T run(Connection lent) throws SQLException;
    }

    /**
     * @param sql a {@link SqlSession}, a {@link FrameworkConnectionTimeout}, or plain statements in the caller's own
     * transaction
     */
    LocalTransaction(Statements sql, String name) {
        this.sql = sql;
        this.blocker = new CommitBlocker(sql.connection(), name, inDoubt -> {
            for (Mark mark : marks) {
                mark.set(sql, inDoubt);
            }
        });
        this.watched = SnapshotWatch.onLent(sql.connection(), true);
        this.shared = new RestrictedConnection(watched, blocker, this, true);
        this.attempts = new MethodAttempts(sql, blocker);
    }

    /** Returns the transaction that has lent this connection, also through further wrappers. */
    static Optional<LocalTransaction> of(Connection connection) {
        try {
            return connection.isWrapperFor(LocalTransaction.class)
                    ? Optional.of(connection.unwrap(LocalTransaction.class))
                    : Optional.empty();
        } catch (SQLException | RuntimeException e) { // wrappers throw anything. A closed one fails its next call too
            return Optional.empty();
        }
    }

    /** Runs Coordkit's own statements. */
    public Statements sql() {
        return sql;
    }

    /** Counts Coordkit's last statement as a write of the application, so that the retry of a method undoes it first. */
    public void countWrite() {
        blocker.failedCalls.addWrite();
    }

    /** The connection for the framework. It works until all listeners have run, and can be unwrapped to the driver's. */
    public Connection connection() {
        return shared.connection();
    }

    /** Whether all statements of this transaction pass Coordkit. */
    public boolean seesAllStatements() {
        return sql instanceof SqlSession;
    }

    /** Allows statements such as DDL on MySQL, until Coordkit writes its first row through {@link CallerTransactions}. */
    public void allowImplicitCommits() throws SQLException {
        blocker.allowImplicitCommits(true);
        watchUnseenStatements();
    }

    /**
     * Prevents the commit if an unseen statement ends the transaction. Call this if there is no row to
     * {@link #protect}. The work is not retried, because that end may have been a commit.
     */
    public void watchUnseenStatements() throws SQLException {
        if (seesAllStatements() || !sql.dialect().endsTransactionsImplicitly()) {
            return;
        }
        Statements.Call<Boolean> isSame = sql.dialect().watchTransaction(sql, "coordkit_whole");
        last(() -> {
            if (!blocker.mayHaveCommitted() && !isSame.run()) {
                throw new SQLTransactionRollbackException(
                        "Transaction '" + blocker.name()
                                + "' has ended in the middle of its work, so the rest is rolled"
                                + " back. Probably the code has caught a deadlock; let that exception pass. If a native"
                                + " query has committed, as DDL does, run it outside of the transaction",
                        "40000");
            }
        });
    }

    /**
     * Runs the first statement of a new transaction, which inserts Coordkit's row. If the insert may have locked a gap, the
     * transaction begins again. Otherwise unrelated calls would wait for the whole of the application's code.
     *
     * @param insert returns whether the row is new
     */
    public boolean insertFirst(Statements.Call<Boolean> insert) throws SQLException {
        long began = System.nanoTime();
        boolean isNew = insert.run();
        if (isNew && sql.dialect().locksGapAfterWait() && System.nanoTime() - began > SIGN_OF_WAIT.toNanos()) {
            return !beginsAgain() || insert.run();
        }
        return isNew;
    }

    /**
     * A pool of JTA rejects the connection's own method. In an XA transaction, the database rejects the statement too.
     */
    private boolean beginsAgain() throws SQLException {
        try {
            sql.execute("ROLLBACK");
            mayHaveEnded();
            return true;
        } catch (SQLException e) {
            if (IN_XA.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    /** Protects a row until the commit. If some statements are unseen, the row is marked and locked for all that time. */
    public void protect(Mark mark) throws SQLException {
        if (seesAllStatements()) {
            marks.add(mark);
        } else {
            mark.set(sql, true);
            last(() -> {
                remove(mark);
                isChecked = true;
            });
        }
    }

    /** Runs code, and sets the mark around each statement of which Coordkit sees that it may commit. */
    public <T> T marking(Mark mark, Code<T> code) throws SQLException {
        marks.add(mark);
        try {
            return code.run(connection());
        } finally {
            marks.remove(mark);
        }
    }

    /** Removes a mark, and fails if the transaction that has set it was rolled back. */
    public void remove(Mark mark) throws SQLException {
        if (!mark.set(sql, false)) {
            throw new SQLTransactionRollbackException(
                    "Transaction '" + blocker.name()
                            + "' was rolled back in the middle of its work, probably after a deadlock that"
                            + " the code has caught",
                    "40001");
        }
    }

    /** Runs code on a connection of which nothing works after its return. Then checks as {@link #requireNotRolledBack}. */
    public <T> T lend(Code<T> code) throws SQLException {
        RestrictedConnection lent = new RestrictedConnection(watched, blocker, this, false);
        T result;
        try {
            result = code.run(lent.connection());
        } finally {
            lent.takeBack();
        }
        requireNotRolledBack();
        return result;
    }

    /** Fails if the code has caught a failure that has spoilt the transaction. Usually takes no round trip. */
    public void requireNotRolledBack() throws SQLException {
        if (refusal != null) {
            throw refusal;
        }
        blocker.requireOpen();
        if (blocker.hasSeenFailure()) {
            requireNotAborted();
        }
    }

    /** An aborted transaction rejects every statement, while its commit would report success. */
    private void requireNotAborted() throws SQLException {
        if (sql.dialect().mayRollBackSilently(sql.connection())) {
            blocker.requireCommittable(() -> sql.execute("SELECT 1"));
        }
    }

    /** Checks the deferred constraints now, so that their failure is not one of the commit. */
    public void requireCommittable() throws SQLException {
        blocker.requireCommittable();
        isChecked = true;
    }

    /** Runs a write or a check just before the commit, after the framework's listeners and delayed writes. */
    public void last(CommitBlocker.Check step) {
        last.add(step);
    }

    /**
     * Writes a row after all {@link #last} steps, if possible in the round trip of the commit. A failure of the write is
     * then one of the commit, so its result may be unknown. A transaction has at most one such write.
     *
     * @param ifNoRow is thrown if the update writes no row. Nothing is committed then
     */
    public void writeLast(RowUpdate update, Supplier<RuntimeException> ifNoRow) {
        if (lastWrite != null) {
            throw new IllegalStateException("Transaction '" + blocker.name() + "' already has its last write");
        }
        lastWrite = new LastWrite(update, ifNoRow);
    }

    /** Runs the action if the transaction is committed, once its connection is given back. */
    public void afterCommit(Runnable action) {
        end.afterCommit.add(action);
    }

    /** Runs the action if the transaction is rolled back, once its connection is given back. */
    public void afterRollback(Runnable action) {
        end.afterRollback.add(action);
    }

    /** Remembers that the framework has rejected a call of the application's code. */
    void refuse(RuntimeException reason) {
        refusal = reason;
    }

    boolean isRefused() {
        return refusal != null;
    }

    void beforeCommit() throws SQLException {
        WorkGate.requireNotExpired();
        requireNotRolledBack();
        marks.clear();
        for (CommitBlocker.Check step : last) {
            step.run();
        }
        if (lastWrite != null) {
            send(lastWrite);
        }
        if (!isChecked) {
            requireNotAborted();
        }
        if (!seesAllStatements()) {
            end.mayCommitUnseen();
        }
    }

    /** On a session, also a framework commits through {@link #endsBy}. */
    private void send(LastWrite write) throws SQLException {
        if (sql instanceof SqlSession session && session.canCommitWithUpdate()) {
            end.sendWithCommit(write);
        } else if (!write.update().run(sql)) {
            throw write.ifNoRow().get();
        }
    }

    /** Commits or rolls back, if that is the name of the connection's method and the end is allowed. Returns whether. */
    boolean endsBy(String method) throws SQLException {
        if (!end.isAllowed() || !(sql instanceof SqlSession session)) {
            return false;
        }
        switch (method) {
            case "commit" -> end.commit(session, this::requireNotRolledBack);
            case "rollback" -> end.rollback(session);
            default -> {
                return false;
            }
        }
        blocker.allowImplicitCommits(true);
        return true;
    }

    /** Runs a statement of the application. The caller's own transaction keeps its own limits. */
    <T> T limited(Statement statement, Duration queryTimeout, Statements.Call<T> call) throws SQLException {
        return sql instanceof LimitedStatements limits ? limits.runForUser(statement, queryTimeout, call) : call.run();
    }

    /** See {@link SqlSession#mayHaveEnded}. */
    void mayHaveEnded() {
        if (sql instanceof SqlSession session) {
            session.mayHaveEnded();
        }
    }

    /** See {@link SqlSession#switchAutoCommitOff}. */
    void switchAutoCommitOff() throws SQLException {
        if (sql instanceof SqlSession session) {
            session.switchAutoCommitOff();
        }
    }

    CommitBlocker blocker() {
        return blocker;
    }

    TransactionEnd end() {
        return end;
    }

    void takeBack() {
        shared.takeBack();
    }
}
