package io.coordkit.jdbc.internal;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Borrows the connections for one call on the application's thread. A wrapper around the pool may prepare them for that
 * thread's tenant, so the thread asks the data source itself. There are two exceptions. Neither applies to an
 * application with a hook, which has said that its threads have tenants or users.
 *
 * <p><b>The pool is exhausted.</b> Callers may hold all its connections, so waiting could be a deadlock. But the wrapper
 * has not prepared the spare connection for this caller. The call uses it only if the database shows no sign that this
 * matters. Otherwise the spare connection goes to the pool, where the wrapper can prepare it.
 *
 * <p><b>The connection may be that of the caller's transaction,</b> which no framework has suspended. Another thread then
 * borrows a connection, which must lead to the same tables. If it does not, the call needs a proof that the data
 * source shares no connection.
 *
 * <p>Not thread-safe.
 */
public final class CallerConnections {
    /** A pool that gives no connection for this long may be blocked, and not only busy. */
    private static final Duration STALL = Duration.ofMillis(500);

    private static final String FAILED_TRANSACTION = "25P02";
    private static final Logger log = LoggerFactory.getLogger(CallerConnections.class);

    private final SqlExecutor executor;
    private final ConnectionBorrower connections;
    private final StatementTimeouts limits;
    private final ApplicationFramework.Suspension caller;
    private final boolean hasHook;
    private final CallerDeadline deadline;
    private @Nullable Boolean wrapperHasTransaction;

    /** The call has not begun, because its writes would go to the wrong tables. */
    public static final class WrongTables extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        public WrongTables(String reason) {
            super("Own writes are refused, because " + reason + ". If they need nothing of the caller's thread, set"
                    + " own-writes-as-caller to false");
        }
    }

    /** Where the unqualified names of a connection lead, and with whose rights. */
    private record Target(String url, List<String> schemas, String user) {
        static Target of(Statements sql) throws SQLException {
            return new Target(
                    String.valueOf(sql.connection().getMetaData().getURL()),
                    sql.dialect().searchPath(sql),
                    sql.one(row -> row.getString(1), "SELECT CURRENT_USER"));
        }
    }

    CallerConnections(
            SqlExecutor executor,
            ConnectionBorrower connections,
            StatementTimeouts limits,
            ApplicationFramework.Suspension caller,
            boolean hasHook,
            Duration limit) {
        this.executor = executor;
        this.connections = connections;
        this.limits = limits;
        this.caller = caller;
        this.hasHook = hasHook;
        this.deadline = new CallerDeadline(limit, session -> session.abort(connections.threads(), executor));
    }

    /** Runs the call under its {@link CallerDeadline}. */
    public <T> T inTime(Supplier<T> call) {
        relievePool();
        return connections.watchdog().until(deadline, call);
    }

    public boolean isOverdue() {
        return deadline.hasPassed();
    }

    /** Whether the call may wait in the pool until other callers have ended, although there is a spare connection. */
    public boolean mayWaitForCallers() {
        return !connections.isBarePool() && connections.knownPool().isPresent();
    }

    /** As {@link SqlExecutor#once(SqlExecutor.Work)}. */
    public <T> T once(SqlExecutor.Work<T> work) throws SQLException {
        return executor.once(connections.isBarePool() ? executor::open : this::openBehindWrapper, work);
    }

    /**
     * Whether the framework should not borrow a connection itself. Either the pool is exhausted, and the spare
     * connection can replace one that is prepared for the caller. Or it would get that of the wrapper's transaction.
     */
    public boolean needsSpareConnection() throws SQLException {
        relievePool();
        return (!hasHook && isOnlySpareLeft() && executor.once(spareFits())) || isInTransactionOfWrapper();
    }

    /** Call this before the framework borrows a connection itself. */
    public void requireNoTransactionOfWrapper() throws SQLException {
        if (isInTransactionOfWrapper()) {
            throw new WrongTables("the data source has an open transaction of its own, whose rollback would erase them."
                    + " Call run outside of that transaction");
        }
    }

    /** Asks on a connection of its own, because the check would end a transaction that the framework has begun. */
    private boolean isInTransactionOfWrapper() throws SQLException {
        if (connections.isBarePool() || !caller.isComplete()) {
            return false;
        }
        if (wrapperHasTransaction == null) {
            ConnectionLoan probe = connections.fromSource();
            try {
                wrapperHasTransaction = !isFree(probe);
            } finally {
                probe.close();
            }
        }
        return wrapperHasTransaction;
    }

    private void relievePool() {
        if (executor.isPoolExhausted()) {
            caller.returnIdleConnections();
        }
    }

    /** A pool that does not even count the spare connection cannot tell its load. */
    private boolean mayBeBlocked() {
        return executor.isIndependent() && (executor.isPoolExhausted() || executor.connectionsInUse() == 0);
    }

    private boolean isOnlySpareLeft() {
        return executor.isPoolExhausted() && executor.isIndependent();
    }

    private SqlSession openBehindWrapper() throws SQLException {
        if (hasHook) {
            caller.returnIdleConnections();
            return apartFromCaller(connections.fromSource());
        }

        if (!isOnlySpareLeft() || caller.connection().isEmpty()) {
            long began = System.nanoTime();
            Optional<ConnectionLoan> prepared = deadline.borrowUnless(
                    () -> System.nanoTime() - began > STALL.toNanos() && mayBeBlocked(), connections::fromSource);
            if (prepared.isPresent()) {
                return apartFromCaller(prepared.get());
            }
            caller.returnIdleConnections();
        }
        Optional<SqlSession> spare = openUnpreparedIf(spareFits());
        return spare.isPresent() ? spare.get() : apartFromCaller(connections.fromSource());
    }

    /** A connection that the caller holds shows what the wrapper would do. Without one, only the database can tell. */
    private SqlExecutor.Work<Boolean> spareFits() throws SQLException {
        if (caller.connection().isEmpty()) {
            return spare -> isRoutedToSamePool()
                    && !spare.dialect().hasOtherSchemas(spare)
                    && spare.dialect().sessionReads(spare).isEmpty();
        }

        Statements held = Statements.on(caller.connection().orElseThrow());
        Target wanted = Target.of(held);
        return spare -> {
            if (!wanted.equals(Target.of(spare))) {
                return false;
            }
            List<String> reads = spare.dialect().sessionReads(spare);
            return reads.isEmpty() || values(held, reads).equals(values(spare, reads));
        };
    }

    /** On PostgreSQL, a variable without a value is null at first, and empty after its first use. */
    private static List<String> values(Statements sql, List<String> expressions) throws SQLException {
        return sql.one(
                row -> {
                    List<String> values = new ArrayList<>();
                    for (int column = 1; column <= expressions.size(); column++) {
                        values.add(Objects.requireNonNullElse(row.getString(column), ""));
                    }
                    return values;
                },
                "SELECT " + String.join(", ", expressions));
    }

    /** A router unwraps to the pool of this thread's tenant. */
    private boolean isRoutedToSamePool() {
        return connections
                .knownPool()
                .flatMap(own -> KnownPool.of(connections.source(), own.size())
                        .filter(pool -> pool.identity() == own.identity()))
                .isPresent();
    }

    private SqlSession apartFromCaller(ConnectionLoan prepared) throws SQLException {
        boolean isFree;
        Optional<Target> wanted;
        try {
            isFree = isFree(prepared);
            wanted = isFree || hasHook ? Optional.empty() : targetOf(prepared);
        } catch (SQLException | RuntimeException e) {
            prepared.close();
            throw e;
        }
        if (isFree) {
            return connections.prepare(prepared, limits);
        }
        prepared.close();
        Optional<SqlSession> apart = wanted.isEmpty()
                ? Optional.empty()
                : openUnpreparedIf(other -> wanted.get().equals(Target.of(other)));
        if (apart.isEmpty() && !hasHook) {
            apart = openUnlessShared();
        }
        return apart.orElseThrow(() -> new WrongTables(
                "the data source may prepare its connections for the caller, and this one may belong to an open"
                        + " transaction. Call run outside of a transaction"
                        + (caller.isComplete() ? "" : ", with a pool in auto-commit mode")));
    }

    /** Whether the connection certainly belongs to no transaction of the caller. */
    private boolean isFree(ConnectionLoan prepared) throws SQLException {
        Connection connection = prepared.connection();
        if (connection.getAutoCommit()) {
            return true;
        }
        if (!caller.isComplete()) {
            return false;
        }
        connection.setNetworkTimeout(Runnable::run, limits.millis(prepared.networkTimeout()));
        boolean isFree = !WrapperTransaction.holds(connection);
        connection.setNetworkTimeout(Runnable::run, prepared.networkTimeout());
        return isFree;
    }

    /** Empty if the connection's last user has left a failed transaction. */
    private static Optional<Target> targetOf(ConnectionLoan loan) throws SQLException {
        try {
            return Optional.of(Target.of(Statements.on(loan.connection())));
        } catch (SQLException e) {
            if (FAILED_TRANSACTION.equals(e.getSQLState())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * A data source that shares the connection of a transaction returns it a second time, and at once. This is the last
     * resort, because it is slow on a busy pool.
     */
    private Optional<SqlSession> openUnlessShared() throws SQLException {
        ConnectionLoan first = connections.fromSource();
        boolean isOwn = false;
        try {
            long began = System.nanoTime();
            Optional<ConnectionLoan> second =
                    deadline.borrowUnless(() -> System.nanoTime() - began > STALL.toNanos(), connections::fromSource);
            try {
                isOwn = second.isEmpty()
                        || DriverConnection.areDifferent(
                                first.connection(), second.get().connection());
            } finally {
                second.ifPresent(ConnectionLoan::close);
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
            if (fits && executor.unpreparedWarnings.tryPass()) {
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
