package io.coordkit.jdbc.internal;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.jdbc.internal.pool.RawConnection;
import io.coordkit.jdbc.internal.pool.ReservedConnection;
import io.coordkit.jdbc.internal.timeout.LimitedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One use of a borrowed connection. Outside of {@link #inTransaction}, each statement commits by itself. Statements and
 * commits that run through this class have a timeout on the server; see {@code StatementTimeouts}. Those that run
 * directly on {@link #connection} only have the limit for the answer. Not thread-safe, except for
 * {@link #runForUser} and {@link #mayHaveEnded}.
 *
 * <p>On MySQL, a transaction with the application's code begins with {@code START TRANSACTION}, and auto-commit stays on.
 * If the server ended that transaction, later statements would commit one by one. So as soon as it {@linkplain
 * #mayHaveEnded may have ended}, auto-commit is switched off before the next statement.
 */
public final class SqlSession extends LimitedStatements implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SqlSession.class);

    private final ConnectionBorrower owner;
    private final RawConnection borrowed;
    private final ConnectionState state;

    private Health health = Health.GOOD;
    private @Nullable ReservedConnection keeper;
    private boolean isInTransaction;
    private boolean hasEnded;
    private boolean runsUserCode;
    private boolean isClosed;
    private volatile Start start = Start.NONE;
    /** Keeps a statement of another thread from following a deadlock before that is noted. */
    private final ReentrantLock userStatements = new ReentrantLock();

    /** The state of a transaction that begins with {@code START TRANSACTION}. */
    private enum Start {
        /** There is none, or it may have ended. */
        NONE,
        /** It begins with the first statement, because until then the code may set its isolation level. */
        DUE,
        OPEN
    }

    /** What is known about the connection, from the best to the worst. */
    enum Health {
        GOOD,
        /** The connection works, but its server rejects writes. */
        READ_ONLY,
        /** The connection is lost, or in a state in which nobody may use it. */
        BROKEN
    }

    SqlSession(ConnectionBorrower owner, RawConnection borrowed, ConnectionState state, Dialect dialect) {
        super(borrowed.connection(), dialect, state.answerLimit());
        this.owner = owner;
        this.borrowed = borrowed;
        this.state = state;
    }

    /** Runs the work in one transaction. Commits it, or rolls it back if the work throws. */
    public <T> T inTransaction(Call<T> work) throws SQLException {
        return inTransaction(StatementSetting.NONE, work);
    }

    /** As {@link #inTransaction(Call)}, with a setting that applies until the transaction has ended. */
    public <T> T inTransaction(StatementSetting setting, Call<T> work) throws SQLException {
        return rollingBackUnlessEnded(setting, () -> {
            T result = work.run();
            commit();
            return result;
        });
    }

    /** Runs the application's code in one transaction, which is rolled back unless the work calls {@link #commit}. */
    public <T> T inTransactionOfUser(StatementSetting setting, Call<T> work) throws SQLException {
        runsUserCode = true;
        if (state.gainsFromStart() && owner.lendsPlainConnections() && setting.equals(StatementSetting.NONE)) {
            start = Start.DUE;
        }
        try {
            return rollingBackUnlessEnded(setting, work);
        } finally {
            start = Start.NONE;
            runsUserCode = false;
        }
    }

    /** Call this after anything that may have ended the transaction, such as a failure. Sends nothing. */
    public void mayHaveEnded() {
        start = Start.NONE;
    }

    /** Call this before anything that may end the transaction and then write, or that does not pass this class. */
    public void switchAutoCommitOff() throws SQLException {
        if (state.gainsFromStart()) {
            var _ = inTurn(() -> {
                mayHaveEnded();
                requireMode();
                return true;
            });
        }
    }

    @Override
    public <T> T runForUser(Statement statement, Duration ownLimit, Call<T> call) throws SQLException {
        Call<T> limited = () -> super.runForUser(statement, ownLimit, call);
        return state.gainsFromStart() ? inTurn(() -> inMode(limited)) : limited.run();
    }

    private <T> T inTurn(Call<T> call) throws SQLException {
        userStatements.lock();
        try {
            return call.run();
        } finally {
            userStatements.unlock();
        }
    }

    private <T> T inMode(Call<T> call) throws SQLException {
        requireMode();
        if (start == Start.DUE) {
            start = Start.OPEN;
            execute("START TRANSACTION");
        }
        try {
            return call.run();
        } catch (SQLException | RuntimeException e) {
            mayHaveEnded();
            throw e;
        }
    }

    private <T> T rollingBackUnlessEnded(StatementSetting setting, Call<T> work) throws SQLException {
        isInTransaction = true;
        try {
            requireMode();
            return with(setting, () -> {
                hasEnded = false;
                try {
                    return work.run();
                } finally {
                    if (!hasEnded) {
                        rollback();
                    }
                }
            });
        } finally {
            isInTransaction = false;
        }
    }

    /** Commits the open transaction. */
    public void commit() throws SQLException {
        Connection connection = connection();
        hasEnded = run(null, () -> {
            connection.clearWarnings();
            state.end(true);
            return true;
        });
        mayHaveEnded();
    }

    /**
     * Whether {@link #commitWith} is possible. A wrapper of the pool may ignore {@code commit}, add writes to it, or
     * reject a text with two statements.
     */
    public boolean canCommitWithUpdate() {
        return dialect().updateAndCommit().isPresent() && owner.lendsPlainConnections();
    }

    /** Runs the update and the commit in one round trip. Returns false, and commits nothing, if no row was written. */
    public boolean commitWith(RowUpdate update) throws SQLException {
        boolean isCommitted = dialect().updateAndCommit().orElseThrow().run(this, update);
        if (isCommitted) {
            commit(); // tells the pool; the driver sends nothing
        }
        return isCommitted;
    }

    /** Rolls back what the open transaction has written so far. If that fails, the connection is dropped. */
    public void rollback() {
        mayHaveEnded();
        try {
            state.end(false);
        } catch (SQLException | RuntimeException e) { // drivers throw both for a lost connection
            notRestored(e);
        }
        hasEnded = true;
    }

    /** Runs statements that wait at most this long for a row that another transaction has locked, in whole seconds. */
    public <T> T waitingAtMost(Duration limit, Call<T> statements) throws SQLException {
        requireMode();
        return with(dialect().limitLockWait(limit), statements);
    }

    /** Switches auto-commit on outside of a transaction. A session that runs only one transaction never needs that. */
    void requireMode() throws SQLException {
        if (health == Health.BROKEN) {
            throw new SQLException("The connection is lost", "08003");
        }
        state.forOwnStatements(!runsUserCode);
        state.setAutoCommit(!isInTransaction || start != Start.NONE);
    }

    @Override
    protected <T> T run(@Nullable Statement statement, Call<T> call) throws SQLException {
        return inMode(() -> {
            hasEnded = false;
            return super.run(statement, call);
        });
    }

    @Override
    protected boolean commitsEachStatement() {
        return !isInTransaction;
    }

    @Override
    protected void notRestored(Exception failure) {
        log.debug("A connection is dropped, because its state cannot be restored", failure);
        health = Health.BROKEN;
    }

    /**
     * Learns from a failure whether the connection can be used again. A step may also have lost another connection.
     * {@link SqlClient} calls this for its work.
     */
    public void failed(Exception failure) {
        SqlFailureKind kind = SqlFailureKind.of(failure);
        if (kind == SqlFailureKind.LOST_CONNECTION && !borrowed.works()) {
            health = Health.BROKEN;
        } else if (kind == SqlFailureKind.READ_ONLY && health == Health.GOOD) {
            health = Health.READ_ONLY;
        }
    }

    @Override
    protected boolean isSetBySource() {
        return borrowed.networkTimeout() != 0;
    }

    boolean cameWithAutoCommit() {
        return state.cameWithAutoCommit();
    }

    /** Offers the connection as a reserved one when the session ends. */
    void keepIn(ReservedConnection reserved) {
        keeper = reserved;
    }

    /** Gives the connection back as it came. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        owner.watchdog().forget(this);
        if (health != Health.BROKEN) {
            try {
                state.restore();
            } catch (SQLException | RuntimeException e) {
                notRestored(e);
            }
        }
        owner.giveBack(borrowed, health, keeper);
    }
}
