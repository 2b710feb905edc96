package io.coordkit.txn.core.internal.sql;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.ApplicationFramework;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.StatementTimeouts;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the calls of the transaction log, each on a connection of its own. A call is repeated if the database has rolled
 * it back because of another transaction. It is given up after 10 s, but not before the tenth attempt. Thread-safe.
 */
public final class LogDatabase {
    private static final SqlRetryPolicy AFTER_CONFLICT =
            after(each -> each.isContention() || each == SqlFailureKind.DUPLICATE_KEY);
    private static final SqlRetryPolicy UNLESS_LOCKED = after(SqlFailureKind.DUPLICATE_KEY::equals);

    private final SqlExecutor statements;
    private final UserCodeRunner work;
    private final ReentrantLock lock = new ReentrantLock();

    /** The coordinators that have joined through this object and have not left; guarded by the lock. */
    private final Set<String> coordinators = new HashSet<>();

    public LogDatabase(SqlClient client) {
        this.statements = client.sqlExecutor(SqlExecutor.Use.STATEMENTS, StatementTimeouts.MINUTE);
        this.work = new UserCodeRunner(client, ApplicationFramework.onClassPath());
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

    /** As {@link #ask}, but a conflict with another transaction ends the call. */
    public <T> T askUnlessLocked(String what, SqlExecutor.Work<T> call) {
        return answer(what, () -> statements.call(UNLESS_LOCKED, call));
    }

    /** As {@link #ask}, for a call that runs an application's local work. */
    public <T> T askWithWork(String what, WithWork<T> call) {
        return answer(what, () -> work.executor().repeat(AFTER_CONFLICT, attempt -> call.run(work)));
    }

    /** A call that runs local work. */
    @FunctionalInterface
    public interface WithWork<T> {
        T run(UserCodeRunner runner) throws SQLException;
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

    /** Keeps spare connections while a coordinator uses the log. Applications close coordinators, but seldom logs. */
    public void joined(String coordinator) {
        change(() -> coordinators.add(coordinator));
    }

    public void left(String coordinator) {
        change(() -> coordinators.remove(coordinator));
    }

    /** Returns the spare connections. The log can still be used. */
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
