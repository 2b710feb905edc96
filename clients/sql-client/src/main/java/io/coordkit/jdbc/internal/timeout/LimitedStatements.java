package io.coordkit.jdbc.internal.timeout;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.pool.RawConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Statements that are ended on the server if they take too long, while {@link StatementWatchdog} watches them. A
 * statement that was cancelled fails, also if the server reports success.
 *
 * <p>If the dialect {@linkplain Dialect#mayCancelCommit forbids it}, a statement that may commit is never ended on the
 * server. Its connection is not aborted either, because MariaDB's driver would send {@code KILL}. Only the server's
 * limit for lock waits or the connection's own timeout ends such a call. Only {@link #runForUser} is thread-safe.
 */
public class LimitedStatements extends Statements {
    private static final String ADVICE = "Look for locked rows, a missing standby, or a network failure";

    private final Duration answerLimit;
    private final Queue<RunningCall> running = new ConcurrentLinkedQueue<>();
    private Duration timeLeft;
    private BooleanSupplier isAbandoned = () -> false;
    private boolean isQuery;
    private volatile @Nullable CallerDeadline deadline;

    /** Held during an abort, so that no commit begins meanwhile. Guards {@link #isCommitting}. */
    private final ReentrantLock aborting = new ReentrantLock();

    private boolean isCommitting;

    /** @param answerLimit how long the connection waits for an answer */
    protected LimitedStatements(Connection connection, Dialect dialect, Duration answerLimit) {
        super(connection, dialect);
        this.answerLimit = answerLimit;
        this.timeLeft = answerLimit;
    }

    @Override
    protected <T> T run(@Nullable Statement statement, Call<T> call) throws SQLException {
        RunningCall mine = new RunningCall(this, statement, answerLimit, timeLeft, isAbandoned);
        boolean mayCommit = statement == null || (!isQuery && mayBeOutsideTransaction());
        T result = mayCommit && !dialect().mayCancelCommit() ? uncancelled(mine, call) : limited(mine, call, ADVICE);
        if (!dialect().isConfirmed(() -> statement == null ? connection().getWarnings() : statement.getWarnings())) {
            throw new SQLTimeoutException("The commit was cancelled while it waited for a standby. It may stand");
        }
        return result;
    }

    @Override
    protected final <T> T query(Statement statement, Call<T> call) throws SQLException {
        isQuery = true;
        try {
            return run(statement, call);
        } finally {
            isQuery = false;
        }
    }

    /** Whether the next statement may commit by itself. */
    protected boolean mayBeOutsideTransaction() {
        return commitsEachStatement();
    }

    /** A write that cannot be cancelled would keep its session for the server's whole lock wait, by default 50 s. */
    @Override
    protected final String forWrite(String sql) {
        return dialect().mayCancelCommit() || !mayBeOutsideTransaction() || answerLimit.toMinutes() > 0
                ? sql
                : dialect()
                        .withLockWait(
                                sql,
                                RunningCall.allowed(answerLimit).plusMillis(999).toSeconds());
    }

    private <T> T uncancelled(RunningCall mine, Call<T> call) throws SQLException {
        beginCommit();
        try {
            return call.run();
        } catch (SQLException e) {
            SqlFailureKind kind = SqlFailureKind.of(e);
            if (mine.isOverdue() && kind == SqlFailureKind.LOCK_TIMEOUT) {
                throw mine.tooLong(ADVICE, new SQLException(e.getMessage(), e)); // not as a conflict, which is retried
            }
            if (mine.isOverdue() && kind == SqlFailureKind.LOST_CONNECTION) {
                throw new SQLTimeoutException(
                        "no answer within " + answerLimit.toMillis() + " ms, so the connection was closed, with an"
                                + " unknown result. " + ADVICE,
                        e.getSQLState(),
                        e);
            }
            throw e;
        } finally {
            endCommit();
        }
    }

    /** Protects the following calls from {@link #abort}. They wait for an answer only until the caller's deadline. */
    protected final void beginCommit() {
        markCommitting(true);
        CallerDeadline ofCaller = deadline;
        if (ofCaller != null && ofCaller.timeLeft().compareTo(answerLimit) < 0) {
            tryToWaitForAnswers(ofCaller.timeLeft().plusMillis(10)); // never zero, and never before the deadline
        }
    }

    private void endCommit() {
        markCommitting(false);
        if (deadline != null) {
            tryToWaitForAnswers(answerLimit);
        }
    }

    private void markCommitting(boolean isNow) {
        aborting.lock();
        try {
            isCommitting = isNow;
        } finally {
            aborting.unlock();
        }
    }

    /** Called by the deadline that applies to this session. */
    final void limitBy(CallerDeadline ofCaller) {
        deadline = ofCaller;
    }

    /** As {@link #execute}, but the statement is also ended on the server after the given time. */
    public final void executeWithin(Duration limit, String sql) throws SQLException {
        var _ = limitedTo(limit, () -> {
            execute(sql);
            return true;
        });
    }

    /** Runs statements of this class, each of which is also ended on the server after the given time. */
    public final <T> T limitedTo(Duration limit, Call<T> statements) throws SQLException {
        timeLeft = limit;
        try {
            return statements.run();
        } finally {
            timeLeft = answerLimit;
        }
    }

    /** Sets the condition that ends each later statement of this class early. The watchdog's thread polls it. */
    protected final void abandonIf(BooleanSupplier condition) {
        isAbandoned = condition;
    }

    /** How long the connection waits for an answer. */
    public final Duration answerLimit() {
        return answerLimit;
    }

    /**
     * Runs a statement of the application.
     *
     * @param ownLimit the statement's query timeout, or zero. It replaces a shorter limit, unless the data source has set that
     */
    public <T> T runForUser(Statement statement, Duration ownLimit, Call<T> call) throws SQLException {
        if (isSetBySource() || ownLimit.compareTo(answerLimit) < 0) {
            return limited(new RunningCall(this, statement, answerLimit), call, StatementTimeouts.ADVICE);
        }
        waitForAnswers(ownLimit.plus(answerLimit)); // the driver cancels this statement itself
        try {
            return call.run();
        } finally {
            tryToWaitForAnswers(answerLimit);
        }
    }

    private void tryToWaitForAnswers(Duration limit) {
        try {
            waitForAnswers(limit);
        } catch (SQLException | RuntimeException e) { // drivers throw both for a lost connection
            notRestored(e);
        }
    }

    /** Whether the limit is that of the data source, and not Coordkit's default. */
    protected boolean isSetBySource() {
        return true;
    }

    protected final void waitForAnswers(Duration limit) throws SQLException {
        connection().setNetworkTimeout(Runnable::run, (int) Math.min(Integer.MAX_VALUE, limit.toMillis()));
    }

    private <T> T limited(RunningCall mine, Call<T> call, String advice) throws SQLException {
        running.add(mine);
        T result;
        try {
            result = call.run();
        } catch (SQLException e) {
            throw isCancelled(mine) ? mine.tooLong(advice, e) : e;
        } catch (RuntimeException | Error e) {
            isCancelled(mine);
            throw e;
        }
        if (isCancelled(mine)) {
            throw mine.tooLong(advice, null);
        }
        return result;
    }

    /** If the call was cancelled, waits until the server has that message. It could hit a later statement otherwise. */
    private boolean isCancelled(RunningCall mine) {
        if (running.remove(mine)) {
            return false;
        }
        mine.returned();
        if (!mine.awaitCancel()) {
            notRestored(new SQLTimeoutException("The server may still cancel a later statement"));
        }
        return true;
    }

    /** If the running call is overdue or abandoned, returns the task that ends it. Any thread may call this. */
    Optional<Runnable> overrun(Threads threads) {
        RunningCall call = running.peek();
        if (call == null || !(call.isOverdue() || call.isAbandoned()) || !running.remove(call)) {
            return Optional.empty();
        }
        return Optional.of(call.isOverdue() ? call::cancel : () -> endAbandoned(call, threads));
    }

    /** The connection's timeout may be far away. So if the server does not react to the cancel, closes the connection. */
    private void endAbandoned(RunningCall call, Threads threads) {
        threads.start("coordkit-sql-cancel", call::cancel);
        if (!call.awaitReturn()) {
            abort(threads);
        }
    }

    /** Ends the running statement on the server, and closes the connection. Any thread may call this. */
    final void abort(Threads threads) {
        aborting.lock();
        try {
            if (!isCommitting) {
                cancelAndClose(threads);
            }
        } finally {
            aborting.unlock();
        }
    }

    protected void cancelAndClose(Threads threads) {
        RunningCall call = running.poll();
        if (call != null) {
            threads.start("coordkit-sql-cancel", call::cancel);
            var unusedIsSent = call.awaitCancel();
        }
        new RawConnection(connection(), null, 0).abort();
    }
}
