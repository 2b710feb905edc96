package io.coordkit.jdbc.internal.search;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.jdbc.internal.ConnectionBorrower;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.choice.Choice;
import io.coordkit.jdbc.internal.choice.ConnectionRule;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.choice.Facts;
import io.coordkit.jdbc.internal.pool.ConnectionUnwrapper;
import io.coordkit.jdbc.internal.pool.PoolAccount;
import io.coordkit.jdbc.internal.pool.RawConnection;
import io.coordkit.jdbc.internal.timeout.CallerDeadline;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ways in which local work can borrow a connection on its caller's thread, within that caller's deadline.
 * {@link ConnectionRule} says which one is tried. Not thread-safe.
 */
public final class CallerConnections {
    /** A pool that gives no connection for this long may be blocked, and not only busy. */
    private static final Duration STALL = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(CallerConnections.class);

    private final SqlExecutor executor;
    private final Throttle warnings;
    private final ConnectionBorrower connections;
    private final StatementTimeouts limits;
    private final ApplicationFramework.Suspension caller;
    private final boolean hasHook;
    private final CallerDeadline deadline;

    /** Of the caller-scoped connection that {@link #openUnlessInTransaction} has rejected. */
    private Optional<ConnectionTarget> rejected = Optional.empty();

    private boolean hasBegun;

    /** The call has not begun, because its writes would go to the wrong tables. */
    public static final class WrongTables extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        public WrongTables(String reason) {
            super("Own writes are refused, because " + reason + ". If they need nothing of the caller's thread, set"
                    + " own-writes-as-caller to false");
        }
    }

    /** @param limit how long the caller may wait for the database */
    public CallerConnections(
            SqlExecutor executor,
            Throttle warnings,
            ApplicationFramework.Suspension caller,
            boolean hasHook,
            Duration limit) {
        this.executor = executor;
        this.warnings = warnings;
        this.connections = executor.connections();
        this.limits = executor.limits();
        this.caller = caller;
        this.hasHook = hasHook;
        this.deadline = new CallerDeadline(limit, connections.threads());
    }

    /** Runs the call under its {@link CallerDeadline}. */
    public <T> T inTime(Supplier<T> call) {
        relievePool();
        Optional<PoolAccount> pool = connections.account().filter(any -> caller.mayBorrow());
        return connections
                .watchdog()
                .until(
                        deadline,
                        pool.isEmpty()
                                ? call
                                : () -> pool.get().localWorkLimiter().run(caller::returnIdleConnections, call));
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
        Facts atWorst = executor.facts().and(facts()).and(Fact.SIGNS_OF_TENANTS);
        return connections.knownPool().isPresent() && ConnectionRule.choose(atWorst) == Choice.CALLER_SCOPED;
    }

    public Facts facts() {
        return Facts.NONE
                .and(Fact.OWN_WRITES)
                .and(Fact.HOOK, hasHook)
                .and(Fact.CALLER_HOLDS_CONNECTION, caller.holdsConnection());
    }

    void relievePool() {
        if (executor.isPoolExhausted()) {
            caller.returnIdleConnections();
        }
    }

    RawConnection borrow() throws SQLException {
        caller.returnIdleConnections();
        return connections.fromSource();
    }

    Optional<RawConnection> borrowUnlessStalled() throws SQLException {
        long began = System.nanoTime();
        return deadline.borrowUnless(
                () -> System.nanoTime() - began > STALL.toNanos() && mayBeBlocked(), connections::fromSource);
    }

    /** A pool that does not even count the reserved connection cannot tell its load. */
    private boolean mayBeBlocked() {
        return executor.isIndependent() && (executor.isPoolExhausted() || executor.connectionsInUse() == 0);
    }

    boolean reservedFits() throws SQLException {
        return executor.once(TenantDetector.areAbsent(connections, caller.connection()));
    }

    Optional<SqlSession> openReservedUnlessTenants() throws SQLException {
        caller.returnIdleConnections();
        return openUnpreparedIf(TenantDetector.areAbsent(connections, caller.connection()));
    }

    /** Gives the connection back unless it is used. */
    Optional<SqlSession> openUnlessInTransaction(RawConnection scoped) throws SQLException {
        boolean isFree = false;
        try {
            isFree = isFree(scoped);
            rejected = isFree ? Optional.empty() : ConnectionTarget.find(scoped.connection());
        } finally {
            if (!isFree) {
                scoped.close();
            }
        }
        return isFree ? Optional.of(connections.prepare(scoped, limits)) : Optional.empty();
    }

    Optional<SqlSession> openIfSameTables() throws SQLException {
        return rejected.isEmpty()
                ? Optional.empty()
                : openUnpreparedIf(other -> rejected.orElseThrow().equals(ConnectionTarget.of(other)));
    }

    WrongTables refusal() {
        return new WrongTables(
                "the data source may prepare its connections for the caller, and this one may belong to an open"
                        + " transaction. Call run outside of a transaction"
                        + (caller.isComplete() ? "" : ", with a pool in auto-commit mode"));
    }

    /** Asks on a connection of its own, because the check would end a transaction that the framework has begun. */
    boolean isInTransactionOfWrapper() throws SQLException {
        if (!caller.isComplete()) {
            return false;
        }
        RawConnection probe = connections.fromSource();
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
    Optional<SqlSession> openUnlessShared() throws SQLException {
        RawConnection first = connections.fromSource();
        boolean isOwn = false;
        try {
            long began = System.nanoTime();
            Optional<RawConnection> second =
                    deadline.borrowUnless(() -> System.nanoTime() - began > STALL.toNanos(), connections::fromSource);
            try {
                isOwn = second.isEmpty()
                        || ConnectionUnwrapper.areDifferent(
                                first.connection(), second.get().connection());
            } finally {
                second.ifPresent(RawConnection::close);
            }
        } finally {
            if (!isOwn) {
                first.close();
            }
        }
        return isOwn ? Optional.of(connections.prepare(first, limits)) : Optional.empty();
    }

    private Optional<SqlSession> openUnpreparedIf(SqlExecutor.Work<Boolean> condition) throws SQLException {
        SqlSession session = executor.open();
        boolean fits = false;
        try {
            fits = SqlExecutor.run(session, condition);
            if (fits && warnings.tryPass()) {
                log.warn("Own writes use a connection that the data source has not prepared for their caller, because"
                        + " the pool is exhausted, or the prepared one may belong to an open transaction. That is harmless"
                        + " unless your wrapper of the pool sets a tenant or user. If it does, check the written rows, call"
                        + " run outside of a transaction, and define a StepHook");
            }
            return fits ? Optional.of(session) : Optional.empty();
        } finally {
            if (!fits) {
                session.returnToPool();
                session.close();
            }
        }
    }
}
