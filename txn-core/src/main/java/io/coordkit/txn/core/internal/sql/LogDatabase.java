package io.coordkit.txn.core.internal.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.pool.NoConnectionException;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.jdbc.internal.search.CallerConnections;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of the transaction log, each on a connection of its own. A call is retried if the database has rolled
 * it back because of another transaction. It is given up after 10 s, but not before the tenth attempt. Thread-safe.
 */
public final class LogDatabase {
    /**
     * How many transactions with local work run at the same time. They must leave connections for decisions and
     * renewals.
     */
    public static final int OWN_WRITES = 16;

    private static final int CALLS_WHILE_LOCKED = 6;
    private static final SqlRetryPolicy AFTER_CONFLICT =
            after(each -> each.isContention() || each == SqlFailureKind.DUPLICATE_KEY);
    private static final SqlRetryPolicy BRIEFLY = AFTER_CONFLICT.atLeast(1);
    private static final SqlRetryPolicy UNLESS_LOCKED = after(SqlFailureKind.DUPLICATE_KEY::equals);

    private final SqlClient client;
    private final SqlExecutor statements;
    private final UserCodeRunner work;
    private final boolean acceptsCallers;
    private final Semaphore turns = new Semaphore(OWN_WRITES, true);
    private final ReentrantLock lock = new ReentrantLock();

    /** The coordinators that have joined through this object and have not left; guarded by the lock. */
    private final Set<String> coordinators = new HashSet<>();

    public LogDatabase(SqlClient client, boolean acceptsCallers) {
        this.client = client;
        this.acceptsCallers = acceptsCallers;
        this.statements = client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE);
        this.work = new UserCodeRunner(client, ApplicationFramework.onClassPath());
    }

    SqlClient client() {
        return client;
    }

    /** See {@link SqlClient#requireDurableForTwoPhase}. */
    public void requireDurableForTwoPhase() {
        client.requireDurableForTwoPhase();
    }

    UserCodeRunner runner() {
        return work;
    }

    private static SqlRetryPolicy after(Predicate<SqlFailureKind> failures) {
        return SqlRetryPolicy.afterFailures(Duration.ofSeconds(10), failures).atLeast(10);
    }

    /**
     * Runs statements and returns their result. Each statement is a transaction of its own.
     *
     * @param what names the call in messages, for example "end of 3 transactions"
     * @throws TxnException if the result is unknown
     */
    public <T> T ask(String what, SqlExecutor.Work<T> call) {
        return answer(what, () -> statements.call(AFTER_CONFLICT, call));
    }

    /** As {@link #ask}, but no attempt begins after 10 s. On an exhausted pool, ten attempts can take minutes. */
    public <T> T askBriefly(String what, SqlExecutor.Work<T> call) {
        return answer(what, () -> statements.call(BRIEFLY, call));
    }

    /** As {@link #ask}, for background work; see {@link SqlExecutor#callIdempotent}. */
    public <T> T askIdempotent(String what, SqlExecutor.Work<T> call) {
        return answer(what, () -> statements.callIdempotent(AFTER_CONFLICT, call));
    }

    /** As {@link #ask}, but a conflict with another transaction ends the call. */
    public <T> T askUnlessLocked(String what, SqlExecutor.Work<T> call) {
        return answer(what, () -> statements.call(UNLESS_LOCKED, call));
    }

    /**
     * Whether this failure of a call proves that it has stored nothing. A call retries only such attempts, so its last
     * failure speaks for all.
     */
    public static boolean hasStoredNothing(Throwable failure) {
        SqlFailureKind kind = SqlFailureKind.of(failure);
        return kind.isContention() || SqlFailureKind.cause(failure).orElse(null) instanceof NoConnectionException;
    }

    /** Retries the write of a commit while the table is locked: until the deadline, and for about a minute at most. */
    public static TxnRecord whileLocked(TxnProposal proposal, Supplier<TxnRecord> write) {
        for (int call = 1; ; call++) {
            try {
                return write.get();
            } catch (TxnException e) {
                boolean isWorthIt = call < CALLS_WHILE_LOCKED
                        && proposal.decision().isCommit()
                        && Instant.now().isBefore(proposal.deadline())
                        && !Thread.currentThread().isInterrupted();
                if (!isWorthIt || SqlFailureKind.of(e) != SqlFailureKind.LOCK_TIMEOUT) {
                    throw e;
                }
            }
        }
    }

    /** Runs statements without retries, and throws their failure as it is. */
    <T> T once(SqlExecutor.Work<T> call) throws SQLException {
        return statements.once(call);
    }

    /** Whether local work may be {@link CallerWork}; see {@link SqlClient#acceptsCallers}. */
    public boolean acceptsCallers() {
        return acceptsCallers;
    }

    /** As {@link #ask}, for a call that runs this local work. */
    public <T> T askWithWork(String what, TransactionalLog.Work writes, WithWork<T> call) {
        if (!(writes instanceof CallerWork ofCaller)) {
            return repeated(what, call, null);
        }
        return work.asCaller(ofCaller.limit(), caller -> {
            try {
                Supplier<T> attempts = () -> repeated(what, call, caller);
                return caller.mayWaitForCallers() ? attempts.get() : inTurn(attempts);
            } catch (RuntimeException e) {
                if (!caller.isOverdue()) {
                    throw e;
                }
                TxnException late = new TxnException(
                        "The transaction log has not answered within " + LogText.duration(ofCaller.limit()), null);
                late.addSuppressed(e); // as a cause, it would count as the database's answer
                throw late;
            }
        });
    }

    private <T> T inTurn(Supplier<T> call) {
        try {
            turns.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TxnException("Interrupted while waiting for the own writes of other callers", e);
        }
        try {
            return call.get();
        } finally {
            turns.release();
        }
    }

    private <T> T repeated(String what, WithWork<T> call, @Nullable CallerConnections caller) {
        return answer(what, () -> work.executor().repeat(AFTER_CONFLICT, attempt -> call.run(work, caller)));
    }

    /** A call that runs local work. */
    @FunctionalInterface
    public interface WithWork<T> {
        T run(UserCodeRunner runner, @Nullable CallerConnections caller) throws SQLException;
    }

    /** As {@link #ask}, but runs the statements in one transaction. */
    public <T> T inTransaction(String what, SqlExecutor.Work<T> call) {
        return ask(what, session -> session.inTransaction(() -> call.run(session)));
    }

    private static <T> T answer(String what, Supplier<T> call) {
        try {
            return call.get();
        } catch (BackendUnreachableException e) {
            throw new TxnException(
                    "The transaction log did not answer the request: " + what + ". Cause: " + SqlFailureKind.reason(e),
                    e.getCause());
        }
    }

    /**
     * Keeps reserved connections while a coordinator uses the log. Applications close coordinators, but seldom logs.
     */
    public void joined(String coordinator) {
        change(() -> coordinators.add(coordinator));
    }

    public void left(String coordinator) {
        change(() -> coordinators.remove(coordinator));
    }

    /** Returns the reserved connections. The log can still be used. */
    public void close() {
        change(coordinators::clear);
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            if (coordinators.isEmpty()) {
                statements.release();
                work.release();
            } else {
                statements.reserve();
                work.reserve();
            }
        } finally {
            lock.unlock();
        }
    }
}
