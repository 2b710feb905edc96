package io.coordkit.jdbc.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.Frameworks;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.ServerTraits;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.choice.Choice;
import io.coordkit.jdbc.internal.choice.ConnectionRule;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.choice.Facts;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.pool.KnownPool;
import io.coordkit.jdbc.internal.pool.NoConnectionException;
import io.coordkit.jdbc.internal.pool.PoolAccount;
import io.coordkit.jdbc.internal.pool.RawConnection;
import io.coordkit.jdbc.internal.pool.ReservedConnection;
import io.coordkit.jdbc.internal.pool.ReservedConnectionRotator;
import io.coordkit.jdbc.internal.pool.ReservedConnections;
import io.coordkit.jdbc.internal.pool.UnseenJta;
import io.coordkit.jdbc.internal.source.OwnSource;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.jdbc.internal.timeout.StatementWatchdog;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Borrows the connections of one client, and gives them back. {@link ConnectionRule} says on which thread. On a caller's
 * thread, a data source could return the connection of the caller's transaction, or of its tenant. Thread-safe.
 */
public final class ConnectionBorrower {
    private static final int BORROWERS = 32;
    private static final Duration IDLE = Duration.ofSeconds(1);

    /** After this time without a connection from the pool, the reserved one is used too. */
    private static final Duration POOL_FIRST = Duration.ofMillis(10);

    /** An interrupted thread still waits this long, so that it can finish its work, such as a last write. */
    private static final Duration DESPITE_INTERRUPT = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(ConnectionBorrower.class);

    private final DataSource source;
    private final PartContext context;
    private final int setSize;
    private final Threads threads = Threads.ofOpener();
    private final ThreadPoolExecutor borrowers = pool("coordkit-sql-borrow", BORROWERS);
    private final StatementWatchdog watchdog = new StatementWatchdog(threads);
    private volatile @Nullable Dialect dialect;
    private volatile @Nullable ServerTraits traits;
    private volatile Optional<PoolAccount> account = Optional.empty();
    private volatile boolean mayBeReadOnly;

    /** True until the first connection shows that the pool has a higher isolation level. */
    private volatile boolean mayReadUncommitted = true;

    ConnectionBorrower(DataSource source, PartContext context) {
        this.source = source;
        this.context = context;
        this.setSize = context.poolSize();
    }

    /** See {@link ReservedConnections#join}. */
    Optional<ReservedConnections.Share> joinReserved(KnownPool pool, ConnectionUse use) {
        return ReservedConnections.join(source, context.kit(), threads, pool, use);
    }

    /** The reserved connection for statements that another client keeps, if this one may use it too. */
    @Nullable
    ReservedConnection reservedOfOthers() {
        ReservedConnectionRotator rotator =
                ReservedConnections.forStatements(source, context.kit()).orElse(null);
        if (rotator == null) {
            return null;
        }
        if (account.isEmpty()) { // the first connection may not come from the data source
            account = Optional.of(PoolAccount.of(rotator.pool()));
        }
        return rotator.reserved();
    }

    /** See {@link PartContext#isFirstToReport}. Each data source gets its own advice. */
    boolean isFirstToReport(String advice) {
        return context.isFirstToReport(System.identityHashCode(source) + " " + advice);
    }

    public DataSource source() {
        return source;
    }

    /** The framework that the data source brings. */
    Optional<ApplicationFramework> framework() {
        return source instanceof ApplicationFramework.Source given ? Optional.of(given.framework()) : Optional.empty();
    }

    /** See {@link ApplicationFramework#pause}. It must last from before a connection is borrowed until it is back. */
    Runnable pause() {
        return framework().map(ApplicationFramework::pause).orElse(() -> {});
    }

    /** Returns connections during a {@link #pause}. Agroal would otherwise forget that of the caller's transaction. */
    void releaseWhilePaused(Runnable release) {
        Runnable resume = pause();
        try {
            release.run();
        } finally {
            resume.run();
        }
    }

    /** Whether a thread may have a JTA transaction that Coordkit cannot suspend. */
    boolean hasUnseenJta() {
        return framework().isEmpty() && knownPool().filter(KnownPool::joinsJta).isPresent();
    }

    /** Whether the pool must be rejected. In a Spring application, Coordkit sees JTA's transactions through Spring. */
    boolean lacksJtaManager(KnownPool pool) {
        return pool.joinsJta()
                && framework().isEmpty()
                && Frameworks.ON_CLASS_PATH instanceof ApplicationFramework.None;
    }

    public Threads threads() {
        return threads;
    }

    /** Returns a pool whose threads end so soon that it need not be closed. */
    ThreadPoolExecutor pool(String name, int size) {
        ThreadPoolExecutor created = threads.pool(name, size);
        created.setKeepAliveTime(IDLE.toNanos(), TimeUnit.NANOSECONDS);
        return created;
    }

    /** The application's pool; empty if it is unknown, or before the first connection. */
    public Optional<KnownPool> knownPool() {
        return account.map(PoolAccount::pool);
    }

    /** What is known about the data source, its load and this thread. */
    Facts facts() {
        Optional<KnownPool> pool = knownPool();
        return Facts.NONE
                .and(Fact.OWN_SOURCE, source instanceof OwnSource)
                .and(Fact.WRAPPED, !isBarePool())
                .and(Fact.UNSEEN_JTA, hasUnseenJta())
                .and(Fact.POOL_EXHAUSTED, pool.filter(KnownPool::isExhausted).isPresent())
                .and(Fact.POOL_HAS_IDLE, pool.filter(KnownPool::hasIdle).isPresent())
                .and(Fact.OWN_THREAD, threads.ownsCurrentThread())
                .and(Fact.HOOK, HookRunner.isInHook());
    }

    /** Whether the data source is a pool without a wrapper, so that its connections are the same for every thread. */
    boolean isBarePool() {
        return source instanceof OwnSource
                || knownPool().filter(pool -> pool.isExactly(source)).isPresent();
    }

    /** Whether no wrapper and no JTA can take part in the transactions of the connections, or tie them to a thread. */
    boolean lendsPlainConnections() {
        return isBarePool() && !hasUnseenJta();
    }

    public StatementWatchdog watchdog() {
        return watchdog;
    }

    public Optional<PoolAccount> account() {
        return account;
    }

    /**
     * Borrows a connection, and prepares it.
     *
     * @param reserved null to wait only for the pool
     * @throws NoConnectionException if the data source gives none
     */
    SqlSession open(Choice choice, @Nullable ReservedConnection reserved, StatementTimeouts limits)
            throws SQLException {
        RawConnection borrowed = switch (choice) {
            case POOL_DIRECTLY -> fromSource();
            case POOL_BY_OTHER_THREAD -> byOtherThread(reserved, false);
            case RESERVED_FIRST -> {
                RawConnection free = reserved == null ? null : reserved.take();
                yield free == null ? byOtherThread(reserved, true) : free;
            }
            case CALLER_SCOPED_OR_JOINED -> {
                noteHookedStep();
                yield fromSource();
            }
            default -> throw new IllegalArgumentException("The choice " + choice + " needs a ConnectionSearch");
        };
        return prepare(borrowed, limits);
    }

    /** Tells the budget that steps cannot use the reserved connection. */
    private void noteHookedStep() {
        if (HookRunner.isInHook()) {
            account.ifPresent(PoolAccount::noteHookedStep);
        }
    }

    /** Limits the statements on a connection that a framework has borrowed. */
    FrameworkConnectionTimeout adopt(Connection connection, SqlExecutor executor) throws SQLException {
        noteHookedStep();
        StatementSetting freshReads = Objects.requireNonNull(traits).freshReads();
        return FrameworkConnectionTimeout.of(connection, Objects.requireNonNull(dialect), freshReads, executor);
    }

    public SqlSession prepare(RawConnection borrowed, StatementTimeouts limits) throws SQLException {
        if (knownPool().filter(this::lacksJtaManager).isPresent()) {
            throw rejectJta(borrowed);
        }
        ConnectionState state = new ConnectionState(borrowed, limits);
        try {
            boolean isFirst = dialect == null;
            Dialect known = dialect(borrowed);
            state.prepare(known, isFirst || mayBeReadOnly);
            if (mayReadUncommitted && !state.checkIsolation(known) && isFirst) {
                mayReadUncommitted = false;
            }
            state.adaptTo(traits(borrowed, known));
            SqlSession session = new SqlSession(this, borrowed, state, known);
            watchdog.watch(session);
            return session;
        } catch (SQLException e) {
            if (UnseenJta.isRefusal(e)) {
                throw rejectJta(borrowed);
            }
            drop(borrowed, SqlSession.Health.BROKEN);
            throw e;
        } catch (RuntimeException | Error e) {
            borrowed.discard();
            throw e;
        }
    }

    private ConfigurationException rejectJta(RawConnection borrowed) {
        borrowers.execute(borrowed::giveBack); // on this thread, a transaction would lose its own connection
        return UnseenJta.refusal();
    }

    private Dialect dialect(RawConnection first) throws SQLException {
        Dialect known = dialect;
        if (known == null) {
            known = Dialect.of(first.connection());
            dialect = known;
        }
        return known;
    }

    private ServerTraits traits(RawConnection first, Dialect ofServer) throws SQLException {
        ServerTraits known = traits;
        if (known == null) {
            known = ofServer.traits(new Statements(first.connection(), ofServer));
            traits = known;
        }
        return known;
    }

    private RawConnection byOtherThread(@Nullable ReservedConnection reserved, boolean reservedFirst)
            throws SQLException {
        CompletableFuture<RawConnection> first = new CompletableFuture<>();
        Runnable borrower = () -> borrowFor(first);
        borrowers.execute(borrower);
        try {
            if (reserved != null && (reservedFirst || !isDoneSoon(first))) {
                reserved.lendTo(first);
            }
            return await(first);
        } finally {
            borrowers.remove(borrower);
        }
    }

    private static boolean isDoneSoon(CompletableFuture<RawConnection> first) {
        try {
            Uninterruptibly.get(first, POOL_FIRST);
        } catch (ExecutionException | TimeoutException e) {
            // The caller reads the future again.
        }
        return first.isDone();
    }

    public RawConnection fromSource() throws NoConnectionException {
        RawConnection borrowed;
        try {
            borrowed = RawConnection.from(source);
        } catch (SQLException | RuntimeException e) { // pools throw both
            throw NoConnectionException.of(source, e);
        }
        if (dialect == null && !(source instanceof OwnSource)) {
            // On this thread, because a router unwraps to the pool of the thread's tenant.
            account = KnownPool.of(source, setSize).map(PoolAccount::of);
        }
        return borrowed;
    }

    private void borrowFor(CompletableFuture<RawConnection> first) {
        try {
            if (!first.isDone()) {
                RawConnection borrowed = fromSource();
                if (!first.complete(borrowed)) {
                    borrowed.close();
                }
            }
        } catch (NoConnectionException | Error e) {
            first.completeExceptionally(e);
        }
    }

    private static RawConnection await(CompletableFuture<RawConnection> first) throws NoConnectionException {
        while (true) {
            try {
                return Uninterruptibly.get(first, DESPITE_INTERRUPT);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof NoConnectionException none ? none : new NoConnectionException(e);
            } catch (TimeoutException e) {
                if (Thread.currentThread().isInterrupted()) {
                    first.completeExceptionally(
                            new NoConnectionException(new SQLException("interrupted while waiting for a connection")));
                }
            }
        }
    }

    /** @param keeper gets a good connection of the pool, if it wants one */
    void giveBack(RawConnection borrowed, SqlSession.Health health, @Nullable ReservedConnection keeper) {
        if (health != SqlSession.Health.GOOD) {
            drop(borrowed, health);
        } else if (keeper != null && borrowed.reserved() == null) {
            keeper.offer(borrowed);
        } else {
            borrowed.giveBack();
        }
    }

    /**
     * A write can be rejected because the last user has left the connection read-only, or because its server is no
     * longer the primary. The first case is ruled out before connections are closed.
     */
    private void drop(RawConnection borrowed, SqlSession.Health health) {
        boolean isBroken = health == SqlSession.Health.BROKEN;
        try {
            if (source instanceof OwnSource own) {
                own.evict(borrowed.connection(), !isBroken);
            } else if (!isBroken && !mayBeReadOnly) {
                mayBeReadOnly = true;
            } else if (isBroken || knownPool().filter(KnownPool::noticesAborts).isPresent()) {
                borrowed.abort();
            }
        } catch (RuntimeException e) { // of the pool
            log.debug("A bad connection could not be closed", e);
        }
        borrowed.discard();
    }
}
