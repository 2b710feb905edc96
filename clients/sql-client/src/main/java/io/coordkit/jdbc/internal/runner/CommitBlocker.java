package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.SqlText;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.WatchedConnection;
import io.coordkit.jdbc.internal.runner.TransactionRules.Effect;
import io.coordkit.jdbc.internal.runner.UserSql.Change;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.internal.FailureText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Prevents code that works on a borrowed connection from ending its transaction. Rejects statements that certainly end
 * the transaction. After statements that may end it, checks whether the transaction is still open. As thread-safe as
 * the connection.
 *
 * <p>On H2, a Java function that a query calls can commit without being detected.
 */
public final class CommitBlocker {
    /** The SQL state of an attempt to end a transaction where that is not allowed. */
    public static final String INVALID_END = "2D000";
    /** The SQL state of a call that a borrowed connection does not offer. */
    public static final String NOT_SUPPORTED = "0A000";
    /** The SQL state of a transaction that was rolled back and can be retried. */
    private static final String ROLLED_BACK = "40001";
    /** PostgreSQL's state of a transaction in which a statement has failed. */
    private static final String ABORTED = "25P02";

    private final Connection session;
    private final String gid;
    private final Doubt doubt;
    private volatile @Nullable Statements statements;
    private volatile @Nullable SQLTransactionRollbackException end;
    /** The last failure of a statement that the database has tried to run. */
    private volatile @Nullable SQLException failure;

    final FailedCalls failedCalls = new FailedCalls();
    /** The statements with rows that were added to their batch, and have not been sent. */
    final Set<Statement> unsentBatches = ConcurrentHashMap.newKeySet();

    private volatile boolean allowsImplicitCommits;
    private volatile boolean mayHaveCommitted;
    private volatile boolean countsWrites;
    private volatile WatchedConnection.Check beforeStatement = sql -> {};

    /** Records that the next statement may commit the transaction. */
    @FunctionalInterface
    public interface Doubt {
        /** Is called with true before a statement such as {@code CALL}, and with false if the transaction survives it. */
        void set(boolean inDoubt) throws SQLException;
    }

    public CommitBlocker(Connection session, String gid, Doubt doubt) {
        this.session = session;
        this.gid = gid;
        this.doubt = doubt;
    }

    String name() {
        return gid;
    }

    void beforeStatement(WatchedConnection.Check check) {
        beforeStatement = check;
    }

    /** Statements such as DDL do no harm while the transaction has no row of Coordkit. */
    void allowImplicitCommits(boolean allows) {
        allowsImplicitCommits = allows;
    }

    /** Whether a statement has run that was allowed to commit. */
    boolean mayHaveCommitted() {
        return mayHaveCommitted;
    }

    /** Counting begins with the first call, because it may parse statements. */
    int countWrites() {
        countsWrites = true;
        return failedCalls.writes();
    }

    /**
     * Runs a statement or adds it to a batch, and counts it if it may have changed rows. A procedure counts as a write.
     * A single statement does not if it fails, or if it is an update or delete that finds no row.
     */
    @Nullable
    Object counted(UserSql sql, Statement statement, Call call) throws Throwable {
        Change change = countsWrites ? sql.change(own()) : Change.NONE;
        if (change == Change.EVEN_IF_FAILED) {
            failedCalls.addWrite();
        }
        Object answer = call.run();
        if (change == Change.IF_SUCCESSFUL
                || (change == Change.IF_ROWS_ARE_REPORTED && !hasFoundNoRow(statement, answer))) {
            failedCalls.addWrite();
        }
        return answer;
    }

    private static boolean hasFoundNoRow(Statement statement, @Nullable Object answer) throws SQLException {
        return answer instanceof Number rows
                ? rows.longValue() == 0
                : answer instanceof Boolean hasResults && !hasResults && statement.getUpdateCount() == 0;
    }

    private SQLTransactionRollbackException rollbackOnly(Throwable cause) {
        return new SQLTransactionRollbackException(
                "Transaction '" + gid
                        + "' is rollback-only, because a call of Coordkit has failed in it. Let that exception pass",
                SqlErrors.isContention(cause) ? ROLLED_BACK : "40000",
                cause);
    }

    /** Whether a statement has failed, although the code may have caught that. */
    public boolean hasSeenFailure() {
        return failure != null;
    }

    /** Runs this class's own statements. */
    private Statements own() throws SQLException {
        Statements known = statements;
        if (known == null) {
            known = Statements.on(session);
            statements = known;
        }
        return known;
    }

    /**
     * Finds out whether a statement could end the transaction.
     *
     * @throws SQLFeatureNotSupportedException if the statement would certainly end the transaction
     */
    UserSql inspect(String sql) throws SQLException {
        beforeStatement.run(sql);
        if (TransactionRules.isPlain(sql)) {
            return new UserSql(sql, null, false);
        }
        Dialect dialect = own().dialect();
        SqlText text = SqlText.read(sql, sql.indexOf('\\') < 0 ? dialect.syntax() : dialect.syntax(own()));
        boolean isUnknown = text.hasCodeComment();
        for (String statement : text.statements()) {
            Effect effect = TransactionRules.effect(statement, dialect);
            if (effect == Effect.ENDS && (!allowsImplicitCommits || TransactionRules.isExplicitEnd(statement))) {
                throw new SQLFeatureNotSupportedException(
                        "Transaction '" + gid + "' refuses the statement '" + kind(statement)
                                + "', because the database would end the transaction in the middle of its work. Run"
                                + " that statement outside of the transaction, on a connection of your own",
                        INVALID_END);
            }
            isUnknown |= effect != Effect.NONE;
        }
        return new UserSql(sql, text, isUnknown);
    }

    /** Returns at most the first two words of a statement, because the rest may contain private data. */
    private static String kind(String statement) {
        return statement.replaceFirst("(?s)^(\\w+( \\w+)?).*", "$1");
    }

    /** A call of the driver. */
    @FunctionalInterface
    interface Call {
        @Nullable
        Object run() throws Throwable;
    }

    /**
     * Runs a statement that may end the transaction.
     *
     * @throws SQLException if the statement has ended the transaction
     */
    @Nullable
    Object watched(Call statement) throws Throwable {
        requireOpen();
        if (allowsImplicitCommits) {
            mayHaveCommitted = true;
            return statement.run();
        }
        doubt.set(true);
        Statements.Call<Boolean> isSame = own().dialect().watchTransaction(own(), "coordkit_watch");
        Object answer;
        try {
            answer = statement.run();
        } catch (SQLException e) {
            checkEnd(isSame, e);
            throw e;
        }
        checkEnd(isSame, null);
        return answer;
    }

    private void checkEnd(Statements.Call<Boolean> isSame, @Nullable SQLException failure) throws SQLException {
        if (end != null) {
            return; // a failure of the statement has already shown this
        }
        if (!isSame.run()) {
            SQLTransactionRollbackException ended = new SQLTransactionRollbackException(
                    "Transaction '" + gid
                            + "' was committed or rolled back in the middle of its work, by a procedure or another"
                            + " statement that it called. The writes until then may be committed. Check the data,"
                            + " and remove COMMIT, ROLLBACK and DDL from the procedure",
                    INVALID_END,
                    failure);
            end = ended;
            throw ended;
        }
        doubt.set(false);
    }

    /**
     * Remembers if a failure means that the database has rolled back the whole transaction. Call this for each failure.
     *
     * @return the exception for the caller of the statement, which names the first failure if this is a consequence
     */
    SQLException failed(SQLException e) {
        if (ABORTED.equals(e.getSQLState())) {
            return aborted(e);
        }
        failure = e;
        if (end == null && SqlErrors.isRollback(e, session)) {
            end = rolledBack(e);
        }
        return e;
    }

    /** Work that has passed a timeout of the server would pass it again. So it is not reported as repeatable. */
    private SQLTransactionRollbackException rolledBack(SQLException cause) {
        Optional<String> limit = SqlFailureKind.exceededLimit(cause);
        return new SQLTransactionRollbackException(
                "Transaction '" + gid + "' was rolled back by its database in the middle of its work"
                        + limit.map(name -> ", because its " + name + " had passed")
                                .orElse("") + ": "
                        + cause.getMessage(),
                limit.isPresent() ? cause.getSQLState() : ROLLED_BACK,
                cause);
    }

    private SQLTransactionRollbackException aborted(SQLException refusal) {
        SQLException cause = failure == null ? refusal : failure;
        return new SQLTransactionRollbackException(
                "Transaction '" + gid + "' can only be rolled back, because a statement in it has failed: "
                        + FailureText.of(cause)
                        + ". To continue after a failure on PostgreSQL, set a savepoint before the"
                        + " statement, and return to it",
                SqlErrors.isContention(cause) ? ROLLED_BACK : ABORTED,
                cause);
    }

    /**
     * Checks that a commit would commit everything that the work has written. Call this before each commit.
     *
     * @throws SQLTransactionRollbackException if the transaction has ended, or the database would roll it back
     */
    public void requireCommittable() throws SQLTransactionRollbackException {
        requireCommittable(() -> own().dialect().requireCommittable(own()));
    }

    /** Fails if a statement that is still open has rows in its batch. Whoever has added them expects them to be stored. */
    public void requireSentBatches() throws SQLException {
        if (!unsentBatches.isEmpty()) {
            throw new SQLTransactionRollbackException(
                    "Transaction '" + gid + "' has ended with a batch that was never sent. Call executeBatch, or"
                            + " flushStatements of MyBatis, inside the transaction",
                    "40000");
        }
    }

    /** Asks the database whether it would commit, like {@link Dialect#requireCommittable}. */
    @FunctionalInterface
    public interface Check {
        void run() throws SQLException;
    }

    /** As {@link #requireCommittable()}, but the caller's check asks the database. */
    public void requireCommittable(Check check) throws SQLTransactionRollbackException {
        requireOpen();
        try {
            check.run();
        } catch (SQLException refusal) { // also if the connection is lost
            SQLException told = failed(refusal);
            if (end == null) {
                end = told instanceof SQLTransactionRollbackException known ? known : violated(refusal);
            }
            requireOpen();
        }
    }

    private SQLTransactionRollbackException violated(SQLException refusal) {
        return new SQLTransactionRollbackException(
                "Transaction '" + gid + "' can only be rolled back, because the check of its deferred constraints has"
                        + " failed: " + refusal.getMessage(),
                SqlErrors.isContention(refusal) ? ROLLED_BACK : ABORTED,
                refusal);
    }

    /** Checks that no statement has ended the transaction, and that it is not rollback-only. */
    public void requireOpen() throws SQLTransactionRollbackException {
        SQLTransactionRollbackException ended =
                end == null ? failedCalls.first().map(this::rollbackOnly).orElse(null) : end;
        if (ended != null) {
            throw ended;
        }
    }
}
