package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.choice.Facts;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.search.CallerConnections;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's code in a transaction with a row of Coordkit. Steps of TCC, local work, local steps and
 * participants of sagas, {@code once} and {@code inTransaction} all use this class.
 *
 * <p><b>Promised.</b> The framework's data access and listeners belong to the transaction. The code cannot commit it.
 * Each statement has a timeout. Nothing commits if the transaction was lost in the middle, is marked as
 * rollback-only, or has outlasted a close. A failure after the commit is only logged. The numbered rules are in
 * {@code docs/contributors/user-code.md}.
 *
 * <p><b>How.</b> Coordkit borrows the connection, and the framework runs its transaction on a {@link RestrictedConnection}. So
 * every statement and every failure passes Coordkit, and the checks take no round trip and lock no row. Where the
 * framework must use a connection of its own, a {@link LocalTransaction.Mark} shows what has happened unseen.
 *
 * <p>The caller retries the work after a conflict. Thread-safe.
 */
public final class UserCodeRunner {
    final SqlClient client;
    final ApplicationFramework framework;
    final SqlExecutor executor;
    final LateRouting routing;

    public UserCodeRunner(SqlClient client, ApplicationFramework framework) {
        this(
                client,
                client.framework().orElse(framework),
                client.sqlExecutor(ConnectionUse.USER_CODE, StatementTimeouts.MINUTE),
                new LateRouting(client));
    }

    private UserCodeRunner(
            SqlClient client, ApplicationFramework framework, SqlExecutor executor, LateRouting routing) {
        this.client = client;
        this.framework = framework;
        this.executor = executor;
        this.routing = routing;
    }

    /** Returns a runner for work without the application's code. It opens no session, and so needs no tenant. */
    public UserCodeRunner withoutFramework() {
        return new UserCodeRunner(client, new ApplicationFramework.None(), executor, routing);
    }

    /** Returns a runner that uses the caller's connection; see {@link SqlExecutor#on}. */
    public UserCodeRunner on(Connection idle) {
        return new UserCodeRunner(client, framework, executor.on(idle), routing);
    }

    /** Coordkit's statements, and the application's code between them. */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object> {
        T run(LocalTransaction local) throws SQLException;

        /** Returns a query that runs before the transaction. If it has a result, no transaction is needed. */
        default Optional<SqlExecutor.Work<Optional<@NonNull T>>> shortcut() {
            return Optional.empty();
        }

        /** Whether this is the caller's own transaction, which no redelivery or recovery runs again after a failure. */
        default boolean isOfCaller() {
            return false;
        }

        /** Returns a setting that applies until the transaction has ended. */
        default StatementSetting setting() {
            return StatementSetting.NONE;
        }
    }

    /**
     * Runs the work in a new transaction, and returns only if that is committed.
     *
     * @param name names the transaction in messages
     */
    public <T extends @Nullable Object> T run(String name, Work<T> work) throws SQLException {
        return BudgetPermit.<T>inTransaction(executor.budget(), new NewTransaction<>(this, name, work, null)::run);
    }

    /** As {@link #run(String, Work)}, on a connection that a wrapper of the pool has prepared for this thread's tenant. */
    public <T extends @Nullable Object> T runForCaller(String name, Work<T> work) throws SQLException {
        if (!bypassesWrapper()) {
            return run(name, work);
        }
        try {
            return CallerConnections.withoutDeadline(executor, caller -> run(name, work, caller));
        } catch (CallerConnections.WrongTables e) {
            throw new IllegalStateException(name + " is rejected, because " + e.reason);
        }
    }

    /** As {@link #run(String, Work)}, inside {@link #asCaller}. Such work takes no permit of the budget. */
    public <T extends @Nullable Object> T run(String name, Work<T> work, CallerConnections caller) throws SQLException {
        caller.beforeTransaction();
        return new NewTransaction<>(this, name, work, caller).run();
    }

    /**
     * Runs a call with this thread's tenant and user, but apart from its transactions, sessions and earlier interrupt.
     *
     * @param limit after this time, the call's connections are aborted
     */
    public <T> T asCaller(Duration limit, Function<CallerConnections, T> call) {
        boolean wasInterrupted = Thread.interrupted();
        TransactionScope apart = TransactionScope.outsideOfSteps();
        try (ApplicationFramework.Suspension suspended = framework.suspend(client.source())) {
            CallerConnections caller = new CallerConnections(executor, suspended, limit);
            try {
                return caller.inTime(() -> call.apply(caller));
            } finally {
                if (caller.isOverdue()) {
                    suspended.markOverdue();
                }
            }
        } finally {
            apart.end();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Whether {@link #run(String, Work)} would hide this thread of the application from a wrapper of the pool. */
    private boolean bypassesWrapper() {
        Facts facts = executor.facts();
        return facts.has(Fact.WRAPPED)
                && !(framework.borrowsAsCaller() || facts.has(Fact.HOOK) || facts.has(Fact.OWN_THREAD));
    }

    /** The executor of the transactions, for statements that may use the same reserved connection. */
    public SqlExecutor executor() {
        return executor;
    }

    /**
     * Call this at the start of a component that certainly has steps; see {@link ApplicationFramework#requireUsable}.
     */
    public void requireUsable() {
        framework.requireUsable();
    }

    /** Starts to keep a reserved connection; see {@link SqlExecutor#reserve}. */
    public void reserve() {
        if (!framework.borrowsAsCaller()) {
            executor.reserve();
        }
    }

    /** Returns the reserved connection. */
    public void release() {
        executor.release();
    }
}
