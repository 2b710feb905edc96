package io.coordkit.jdbc.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.CoordException;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.choice.Choice;
import io.coordkit.jdbc.internal.choice.ConnectionRule;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.choice.Facts;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.pool.KnownPool;
import io.coordkit.jdbc.internal.pool.PoolAccount;
import io.coordkit.jdbc.internal.pool.RawConnection;
import io.coordkit.jdbc.internal.pool.ReservedConnection;
import io.coordkit.jdbc.internal.source.OwnSource;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one kind of work of a {@link SqlClient}, each time on a borrowed connection.
 *
 * <p>Callers may hold all connections of the application's pool while they wait for Coordkit. So after {@link #reserve},
 * an executor has a reserved connection, which it uses while the pool is exhausted. Thread-safe.
 */
public final class SqlExecutor {
    /** Shorter than the usual limits of pools that look for leaks. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(25);

    private static final StatementTimeouts FIRST_ATTEMPT = StatementTimeouts.atMost(Duration.ofSeconds(5));
    private static final Logger log = LoggerFactory.getLogger(SqlExecutor.class);

    /** Work on one connection. It may run several times. */
    @FunctionalInterface
    public interface Work<T> {
        T run(SqlSession session) throws SQLException;
    }

    /** @param isExchanged whether a {@code ReservedConnectionRotator} exchanges the connection */
    private record Reservation(ReservedConnection reserved, Runnable release, boolean isExchanged) {}

    private final ConnectionBorrower connections;
    private final String database;
    private final ConnectionUse use;
    private final StatementTimeouts limits;
    private final AtomicReference<@Nullable Reservation> reservation;

    /** Takes the place of the pool, unless it is null. */
    private final @Nullable Connection ofCaller;

    SqlExecutor(ConnectionBorrower connections, String database, ConnectionUse use, StatementTimeouts limits) {
        this(connections, database, use, limits, new AtomicReference<>(), null);
    }

    private SqlExecutor(
            ConnectionBorrower connections,
            String database,
            ConnectionUse use,
            StatementTimeouts limits,
            AtomicReference<@Nullable Reservation> reservation,
            @Nullable Connection ofCaller) {
        this.ofCaller = ofCaller;
        this.reservation = reservation;
        this.connections = connections;
        this.database = database;
        this.use = use;
        this.limits = limits;
    }

    /** Returns an executor with other limits, which shares the reserved connection of this one. */
    public SqlExecutor with(StatementTimeouts others) {
        return new SqlExecutor(connections, database, use, others, reservation, ofCaller);
    }

    /** Returns an executor for this thread, which borrows nothing. The connection has no transaction, and stays open. */
    public SqlExecutor on(Connection idle) {
        return new SqlExecutor(connections, database, use, limits, reservation, idle);
    }

    /**
     * Runs work, and retries it as the rules say.
     *
     * @throws BackendUnreachableException if the database fails. The work may have taken effect. The cause is the
     *     database's exception, for {@link SqlFailureKind#of}. Other unchecked exceptions of the work are thrown as
     *     they are
     */
    public <T> T call(SqlRetryPolicy repeats, Work<T> work) {
        return repeat(repeats, attempt -> once(work));
    }

    /**
     * As {@link #call}, for a poll or a renewal that may take effect twice. A whole component waits for such work, and
     * a connection that was lost without notice would stop the component for the full limit. So the first attempt gets
     * only a few seconds. The second one has the full limit, because the statement may just be slow.
     */
    public <T> T callIdempotent(SqlRetryPolicy repeats, Work<T> work) {
        return repeat(repeats, attempt -> {
            try {
                return with(FIRST_ATTEMPT).once(work);
            } catch (SQLTimeoutException e) {
                log.debug("{} has not answered, so the statement is sent again", database, e);
                return once(work);
            }
        });
    }

    /** As {@link #call}, for work that borrows its connections itself. */
    public <T> T repeat(SqlRetryPolicy repeats, SqlRetryPolicy.Attempt<T> work) {
        try {
            return repeats.run(work);
        } catch (CoordException e) {
            throw e;
        } catch (SQLException | RuntimeException e) {
            // Connector/J sometimes wraps its exception, if a connection is cut while it reads an answer.
            if (e instanceof RuntimeException unchecked && !(e.getCause() instanceof SQLException)) {
                throw unchecked;
            }
            throw new BackendUnreachableException(database + " failed: " + SqlFailureKind.reason(e), e);
        }
    }

    /**
     * Runs work, and throws its failure as it is. Retries it only if its connection has refused to write, on another
     * one.
     *
     * @throws NoConnectionException if the work has not begun
     */
    public <T> T once(Work<T> work) throws SQLException {
        return once(this::open, work);
    }

    public <T> T once(Statements.Call<SqlSession> opener, Work<T> work) throws SQLException {
        return SqlRetryPolicy.AFTER_READ_ONLY.run(attempt -> {
            Runnable resume = connections.pause();
            try (SqlSession session = opener.run()) {
                return run(session, work);
            } finally {
                resume.run();
            }
        });
    }

    public ConnectionBorrower connections() {
        return connections;
    }

    public StatementTimeouts limits() {
        return limits;
    }

    /** Applies this executor's limits to a connection that a framework has borrowed. */
    public FrameworkConnectionTimeout adopt(Connection connection) throws SQLException {
        return connections.adopt(connection, this);
    }

    public static <T> T run(SqlSession session, Work<T> work) throws SQLException {
        try {
            return work.run(session);
        } catch (SQLException | RuntimeException e) {
            session.failed(e);
            throw e;
        }
    }

    /** What is known about a call of this executor on this thread. */
    public Facts facts() {
        ReservedConnection reserved = reserved();
        return connections
                .facts()
                .and(Fact.HAS_RESERVED, reserved != null)
                .and(Fact.RESERVED_CONNECTED, reserved != null && reserved.hasConnection())
                .and(Fact.RENEWAL, use == ConnectionUse.RENEWALS && Objects.equals(reserved, ownReserved()))
                .and(Fact.BEYOND_BUDGET, use == ConnectionUse.USER_CODE && BudgetPermit.isCurrentBeyondLimit());
    }

    /** Borrows a connection that belongs to no caller. */
    public SqlSession open() throws SQLException {
        return open(ConnectionRule.choose(facts()));
    }

    public SqlSession open(Choice choice) throws SQLException {
        if (ofCaller != null) {
            return connections.prepare(RawConnection.ofCaller(ofCaller), limits);
        }
        SqlSession session = connections.open(choice, reserved(), limits);
        keep(session);
        return session;
    }

    /**
     * A component that opens while callers hold the pool has no reserved connection yet, and uses that of another
     * component.
     */
    private @Nullable ReservedConnection reserved() {
        ReservedConnection own = ownReserved();
        boolean lacksReserved =
                use == ConnectionUse.RENEWALS ? !isIndependent() : use == ConnectionUse.STATEMENTS && own == null;
        ReservedConnection other = lacksReserved ? connections.reservedOfOthers() : null;
        return other == null ? own : other;
    }

    private @Nullable ReservedConnection ownReserved() {
        Reservation mine = reservation.get();
        return mine == null ? null : mine.reserved();
    }

    /**
     * Borrows a connection for a long use, such as listening for notifications. It never is the reserved one. The caller
     * reports failures to {@link SqlSession#failed}, and closes the session.
     */
    public SqlSession hold() throws SQLException {
        return inAutoCommit(connections.open(ConnectionRule.choose(connections.facts()), null, limits));
    }

    /** As {@link #hold}, but the connection may be the reserved one. */
    SqlSession holdBriefly() throws SQLException {
        return inAutoCommit(open());
    }

    private static SqlSession inAutoCommit(SqlSession session) throws SQLException {
        try {
            session.requireMode();
            return session;
        } catch (SQLException | RuntimeException e) {
            session.failed(e);
            session.close();
            throw e;
        }
    }

    /** After this time, close a session of {@link #hold} and borrow another one. Pools then report no leak. */
    public Duration longestHold() {
        return connections
                .knownPool()
                .flatMap(KnownPool::leakThreshold)
                .map(threshold -> threshold.dividedBy(2))
                .filter(half -> half.compareTo(MAX_HOLD) < 0)
                .orElse(MAX_HOLD);
    }

    /** Whether the application's pool is known to have no free connection. */
    public boolean isPoolExhausted() {
        return connections.knownPool().filter(KnownPool::isExhausted).isPresent();
    }

    /** The budget that all components on the application's pool share. Call this after {@link SqlClient#start}. */
    public ConnectionBudget budget() {
        return connections.account().map(PoolAccount::budget).orElse(ConnectionBudget.NONE);
    }

    /** See {@link BudgetPermit#takesLock}. */
    public void noteLockCall() {
        BudgetPermit.takesLock(budget());
    }

    /** The number of connections that are borrowed from the application's pool, except by listeners; 0 if unknown. */
    public int connectionsInUse() {
        return connections.account().map(PoolAccount::inUse).orElse(0);
    }

    /** Offers the connection of a session of any executor, when that session ends. Only renewals may want it. */
    public void keep(SqlSession session) {
        Reservation mine = reservation.get();
        if (mine != null && !mine.isExchanged()) {
            session.keepIn(mine.reserved());
        }
    }

    /** Whether work of this executor can run even if callers hold all connections of the pool. */
    public boolean isIndependent() {
        Reservation mine = reservation.get();
        return connections.source() instanceof OwnSource
                || (mine != null && mine.reserved().hasConnection());
    }

    /** Gives the reserved connection to the pool, unless it is in use. Another one is reserved when the pool has one. */
    public void returnReservedToPool() {
        Optional.ofNullable(ownReserved()).map(ReservedConnection::take).ifPresent(RawConnection::discard);
    }

    /**
     * Starts to keep a reserved connection, if the application's pool is known to be large enough. Call this after
     * {@link SqlClient#start}. A second call does nothing.
     */
    public void reserve() {
        if (connections.source() instanceof OwnSource || reservation.get() != null) {
            return;
        }
        Optional<Reservation> reserved =
                connections.knownPool().flatMap(this::join).or(this::withoutRotator);
        if (reserved.isPresent() && !reservation.compareAndSet(null, reserved.get())) {
            reserved.get().release().run();
        }
    }

    private Optional<Reservation> join(KnownPool pool) {
        return connections
                .joinReserved(pool, use)
                .map(share -> new Reservation(share.reserved(), share.release(), true));
    }

    private Optional<Reservation> withoutRotator() {
        if (use == ConnectionUse.RENEWALS) {
            ReservedConnection own = new ReservedConnection();
            AtomicInteger kept =
                    connections.account().map(PoolAccount::keptByRenewals).orElseGet(AtomicInteger::new);
            kept.incrementAndGet();
            Runnable release = () -> {
                kept.decrementAndGet();
                own.close();
            };
            return Optional.of(new Reservation(own, release, false));
        }
        String reason = connections
                .knownPool()
                .map(pool -> "Coordkit may keep no more of a pool of " + pool.size())
                .orElse("the size of the pool is unknown (coordkit.pool-size gives it)");
        if (connections.isFirstToReport(reason)) {
            log.info(
                    "{} keeps no spare connection, because {}. Callers must not hold all connections of the pool while"
                            + " they wait for Coordkit. See docs/production/pools.md",
                    database,
                    reason);
        }
        return Optional.empty();
    }

    /**
     * Returns the reserved connection to the pool. The executor can still be used, and {@link #reserve} called again.
     */
    public void release() {
        Reservation mine = reservation.getAndSet(null);
        if (mine != null) {
            connections.releaseWhilePaused(mine.release());
        }
    }
}
