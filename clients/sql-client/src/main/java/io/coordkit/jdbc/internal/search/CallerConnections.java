package io.coordkit.jdbc.internal.search;

import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.ConnectionBorrower;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.choice.ConnectionRule;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.pool.ConnectionUnwrapper;
import io.coordkit.jdbc.internal.pool.PoolAccount;
import io.coordkit.jdbc.internal.pool.RawConnection;
import io.coordkit.jdbc.internal.timeout.CallerDeadline;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which local work, {@code once} and {@code inTransaction} borrow on their caller's thread, within a deadline.
 * {@link ConnectionRule} says which one is tried. Not thread-safe.
 */
public final class CallerConnections {
    private static final Duration NEVER = Duration.ofDays(365);

    private final SqlExecutor executor;
    private final ConnectionBorrower connections;
    private final StatementTimeouts limits;
    private final ApplicationFramework.Suspension caller;
    private final CallerDeadline deadline;

    /** When a wait for the pool ends, in the units of {@link System#nanoTime}. */
    private long poolDeadline;

    private @Nullable PoolWait latestWait;
    private boolean hasBegun;

    /** The call has not begun, because its writes would go to the wrong tables. */
    public static final class WrongTables extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        /** Also has the remedy. */
        public final String reason;

        public WrongTables(String reason) {
            super("Local work is rejected, because " + reason + ". If it needs nothing of the caller's thread, set"
                    + " own-writes-as-caller to false");
            this.reason = reason;
        }
    }

    /** The call has not begun, because the pool is exhausted. */
    public static final class NoConnection extends TxnException {
        private static final long serialVersionUID = 1L;

        NoConnection(String waited, Exception failure) {
            super(
                    "The work has not begun, because the application's pool gave it no connection within " + waited
                            + ". Do not hold a connection while you call Coordkit, or enlarge the pool",
                    null);
            addSuppressed(failure); // as a cause, it would count as the database's answer
        }
    }

    /** @param limit how long the caller may wait for the database */
    public CallerConnections(SqlExecutor executor, ApplicationFramework.Suspension caller, Duration limit) {
        this.executor = executor;
        this.connections = executor.connections();
        this.limits = executor.limits();
        this.caller = caller;
        this.deadline = new CallerDeadline(limit, connections.threads());
        limitPoolWait(limit);
    }

    /** A transaction that borrows through these connections. */
    @FunctionalInterface
    public interface Call<T extends @Nullable Object> {
        T run(CallerConnections caller) throws SQLException;
    }

    /** Runs a transaction that leaves the thread's sessions in place, and waits as long as the pool allows. */
    public static <T extends @Nullable Object> T withoutDeadline(SqlExecutor executor, Call<T> call)
            throws SQLException {
        CallerConnections caller = new CallerConnections(executor, () -> {}, NEVER);
        Runnable end = executor.connections().watchdog().begin(caller.deadline);
        try {
            return BudgetPermit.<T>inTransaction(executor.budget(), () -> call.run(caller));
        } finally {
            end.run();
        }
    }

    /** From now on, a wait for the pool fails with {@link NoConnection} after this time. */
    public void limitPoolWait(Duration limit) {
        poolDeadline = System.nanoTime() + limit.toNanos();
    }

    /** Runs the call under its {@link CallerDeadline}. */
    public <T> T inTime(Supplier<T> call) {
        relievePool();
        Optional<PoolAccount> pool = connections.account().filter(any -> caller.mayBorrow());
        Runnable end = connections.watchdog().begin(deadline);
        try {
            return pool.isEmpty() ? call.get() : pool.get().localWorkLimiter().run(caller::returnIdleConnections, call);
        } finally {
            end.run();
        }
    }

    /** Call this before each transaction of the local work, while it has no connection yet. */
    public void beforeTransaction() {
        if (hasBegun && !isOverdue()) {
            caller.beforeRetry();
        }
        hasBegun = true;
    }

    public void markCommitted() {
        caller.markCommitted();
    }

    public boolean isOverdue() {
        return deadline.hasPassed();
    }

    /** Whether the call may wait in the pool until other callers have ended, although there is a reserved connection. */
    public boolean mayWaitForCallers() {
        return connections.knownPool().isPresent() && executor.facts().has(Fact.WRAPPED);
    }

    /** Call this when the transaction manager has borrowed its connection. */
    public void markConnected() {
        if (latestWait != null) {
            latestWait.end();
        }
    }

    private void relievePool() {
        if (executor.isPoolExhausted()) {
            caller.returnIdleConnections();
        }
    }

    private <T> T awaitPool(Statements.Call<T> borrower) throws SQLException {
        latestWait = new PoolWait(executor, deadline, Duration.ofNanos(poolDeadline - System.nanoTime()));
        return latestWait.during(borrower);
    }

    private RawConnection borrow() throws SQLException {
        caller.returnIdleConnections();
        return awaitPool(connections::fromSource);
    }

    /** Runs the transaction of a manager that borrows its own connection. */
    boolean runManager(Statements.Call<Boolean> transaction) throws SQLException {
        relievePool();
        return awaitPool(transaction);
    }

    Optional<SqlSession> openUnlessInTransaction() throws SQLException {
        return openIf(this::isFree);
    }

    Optional<SqlSession> openUnlessShared() throws SQLException {
        return openIf(this::isUnshared);
    }

    private interface Condition {
        boolean holdsFor(RawConnection scoped) throws SQLException;
    }

    private Optional<SqlSession> openIf(Condition condition) throws SQLException {
        RawConnection scoped = borrow();
        boolean isUsed = false;
        try {
            isUsed = condition.holdsFor(scoped);
        } finally {
            if (!isUsed) {
                scoped.close();
            }
        }
        return isUsed ? Optional.of(connections.prepare(scoped, limits)) : Optional.empty();
    }

    WrongTables refusal() {
        return new WrongTables("the data source gives this thread a connection that may belong to an open transaction,"
                + " whose rollback would erase the work. Make this call outside of a transaction"
                + (caller.isComplete() ? "" : ", with a pool in auto-commit mode"));
    }

    /** Asks on a connection of its own, because the check would end a transaction that the framework has begun. */
    boolean isInTransactionOfWrapper() throws SQLException {
        if (!caller.isComplete()) {
            return false;
        }
        RawConnection probe = borrow();
        try {
            return !isFree(probe);
        } finally {
            probe.close();
        }
    }

    /** Whether the connection certainly belongs to no transaction of the caller. */
    private boolean isFree(RawConnection scoped) throws SQLException {
        Connection connection = scoped.connection();
        if (connection.getAutoCommit()) {
            return true;
        }
        if (!caller.isComplete()) {
            return false;
        }
        connection.setNetworkTimeout(Runnable::run, limits.millis(scoped.networkTimeout()));
        boolean isFree = !WrapperTransaction.holds(connection);
        connection.setNetworkTimeout(Runnable::run, scoped.networkTimeout());
        return isFree;
    }

    /** A data source that shares the connection of a transaction returns it a second time, and at once. */
    private boolean isUnshared(RawConnection first) throws SQLException {
        long began = System.nanoTime();
        Optional<RawConnection> second = deadline.borrowUnless(
                () -> System.nanoTime() - began > PoolWait.STALL.toNanos(), connections::fromSource);
        try {
            return second.isEmpty()
                    || ConnectionUnwrapper.areDifferent(
                            first.connection(), second.get().connection());
        } finally {
            second.ifPresent(RawConnection::close);
        }
    }
}
