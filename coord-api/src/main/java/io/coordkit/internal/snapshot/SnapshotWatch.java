package io.coordkit.internal.snapshot;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.lock.internal.engine.LocksInUse;
import java.lang.reflect.InvocationHandler;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps code under a lock from reading a snapshot that is older than the lock, in a writing transaction under
 * REPEATABLE READ. If the transaction has only made plain reads, a commit changes nothing but the snapshot, so the
 * watch commits. Otherwise it rejects the read, whether or not anybody else has held the lock.
 *
 * <p>It rewrites nothing, and sends no statement unless a lock is younger than the transaction. It commits only a
 * transaction that it has seen from the beginning: a pool for JTA may lend one transaction through many handles.
 * Statements on an unwrapped connection are not seen. As thread-safe as the connection.
 */
public final class SnapshotWatch {
    /** The connections of these packages come without a transaction, also if auto-commit is off. */
    private static final Set<String> LOCAL_POOLS =
            Set.of("com.zaxxer.hikari.pool", "com.alibaba.druid.pool", "org.apache.commons.dbcp2");

    private static final String INVALID_TRANSACTION_STATE = "25000";
    private static final String IN_XA = "XAE07";
    private static final Pattern CHANGES_ROWS =
            Pattern.compile("\\b(?<!FOR |NO KEY )(?:UPDATE|DELETE|REPLACE|MERGE)\\b", Pattern.CASE_INSENSITIVE);

    /** Is null unless a transaction with such checks is suspended, so that threads keep no class of Coordkit. */
    private static final ThreadLocal<@Nullable List<ChangeCheck>> OF_SUSPENDED = new ThreadLocal<>();

    private final TransactionHistory history = new TransactionHistory();
    private final List<Consumer<String>> changeChecks = new ArrayList<>(0);
    private final BooleanSupplier isReadOnly;
    private final boolean isLent;
    private final SessionIsolation isolation;
    private boolean seesBeginning;
    private @Nullable Restart restart;
    private Optional<Dialect> dialect = Optional.empty();
    private boolean knowsDatabase;

    /** A connection under a watch. */
    public interface Watched {
        /** The connection as its data source has given it. */
        Connection unwatched();
    }

    /** Checks a statement that may change existing rows. */
    @FunctionalInterface
    public interface ChangeCheck {
        /** Returns whether it has read on the statement's connection. */
        boolean run(String sql, Connection connection) throws SQLException;
    }

    /** Rolls a branch back that has only made plain reads, and begins it again. */
    @FunctionalInterface
    public interface Restart {
        void run() throws SQLException;
    }

    private SnapshotWatch(BooleanSupplier isReadOnly, boolean isLent, AtomicBoolean isPoolRepeatable) {
        this.isolation = new SessionIsolation(isPoolRepeatable);
        this.isReadOnly = isReadOnly;
        this.isLent = isLent;
    }

    /**
     * Returns a watch for the connections of one transaction of the application.
     *
     * @param isReadOnly asks the framework. A read-only transaction keeps its snapshot
     * @param isPoolRepeatable where the watches of one pool note its isolation level; at first false
     */
    public static SnapshotWatch ofApplication(BooleanSupplier isReadOnly, AtomicBoolean isPoolRepeatable) {
        return new SnapshotWatch(isReadOnly, false, isPoolRepeatable);
    }

    /**
     * Watches an open transaction of Coordkit, which must never commit early.
     *
     * @param hasStatements whether Coordkit runs statements in it before the application does
     */
    public static Connection onLent(Connection connection, boolean hasStatements) {
        SnapshotWatch watch = new SnapshotWatch(() -> false, true, new AtomicBoolean());
        if (hasStatements) {
            watch.history.note("INSERT");
        }
        return SnapshotConnection.proxy(new SnapshotConnection(connection, watch));
    }

    /** Watches a new XA branch. It cannot commit early, so it is restarted instead. */
    public static Connection onBranch(Connection connection, Restart restart) {
        SnapshotWatch watch = new SnapshotWatch(() -> false, true, new AtomicBoolean());
        watch.restart = restart;
        return SnapshotConnection.proxy(new SnapshotConnection(connection, watch));
    }

    /** Returns the connection under this watch. It stays as it is if a data source behind a router watches it. */
    public Connection on(Connection connection) {
        return on(connection, SnapshotConnection::proxy);
    }

    /** As {@link #on(Connection)}, with a proxy of the caller's making. It must implement {@link Watched}. */
    public Connection on(Connection connection, Function<InvocationHandler, Connection> proxies) {
        if (connection instanceof Watched) {
            return connection;
        }
        seesBeginning = isOfLocalPool(connection);
        return proxies.apply(new SnapshotConnection(connection, this));
    }

    /** Whether the connection is known to share no transaction with other handles. */
    public static boolean isOfLocalPool(Connection connection) {
        return LOCAL_POOLS.contains(connection.getClass().getPackageName());
    }

    /** Whether a read would now see all that this thread's locks protect. Renews the snapshot if it must and can. */
    public static boolean readsLatest(Connection connection) throws SQLException {
        return !connection.isWrapperFor(SnapshotConnection.class)
                || connection.unwrap(SnapshotConnection.class).readsLatest();
    }

    /**
     * Calls the check before each statement that may change existing rows, until the transaction ends. Does nothing on an
     * unwatched connection.
     */
    public static void beforeChanges(Connection connection, Consumer<String> check) throws SQLException {
        if (connection.isWrapperFor(SnapshotConnection.class)) {
            connection.unwrap(SnapshotConnection.class).watch().changeChecks.add(check);
        }
    }

    /** Calls the check on all watched connections of this thread, until the result runs.  */
    public static Runnable beforeAllChanges(ChangeCheck check) {
        List<ChangeCheck> before = OF_SUSPENDED.get();
        OF_SUSPENDED.set(Stream.concat(Stream.ofNullable(before).flatMap(List::stream), Stream.of(check))
                .toList());
        return () -> {
            List<ChangeCheck> rest = Stream.ofNullable(OF_SUSPENDED.get())
                    .flatMap(List::stream)
                    .filter(each -> !each.equals(check))
                    .toList();
            OF_SUSPENDED.set(rest.isEmpty() ? null : rest);
        };
    }

    /** Whether a wrapper that hides its connection must still let it be unwrapped to this type. */
    public static boolean isOwnType(Class<?> type) {
        return type == SnapshotConnection.class;
    }

    /** Says how to avoid a snapshot that is older than a lock. */
    public static String remedy() {
        return "Take the lock before the transaction, or use READ_COMMITTED. Set that level on the connection pool,"
                + " or with @Transactional(isolation = READ_COMMITTED) on the method that begins the transaction."
                + " In a step, local work, inbox.once or outbox.inTransaction, only the pool's level counts";
    }

    void beforeStatement(SnapshotConnection connection, String sql) throws SQLException {
        if (newerLock().isPresent() && classify(connection)) {
            Dialect database = dialect(connection).orElseThrow();
            Set<StatementEffect> effects = StatementEffect.of(sql, database);
            if (effects.contains(StatementEffect.READS_SNAPSHOT)) {
                Optional<String> lock = renew(connection);
                if (lock.isPresent()) {
                    throw rejection(lock.get(), database);
                }
            } else if (effects.contains(StatementEffect.LEAVES_TRACE)) {
                renewInTime(connection);
            }
        }
        if (!changeChecks.isEmpty() && CHANGES_ROWS.matcher(sql).find()) {
            List.copyOf(changeChecks).forEach(check -> check.accept(sql));
        }
        List<ChangeCheck> ofSuspended = OF_SUSPENDED.get();
        if (ofSuspended != null && CHANGES_ROWS.matcher(sql).find()) {
            for (ChangeCheck check : ofSuspended) {
                if (check.run(sql, connection.target())) {
                    history.note("DESCRIBE"); // stands for any read
                }
            }
        }
        if (history.note(sql)) {
            classify(connection);
        }
    }

    /** Call this before anything but a statement makes a commit unsafe. */
    void beforeTrace(SnapshotConnection connection) throws SQLException {
        if (newerLock().isPresent() && classify(connection)) {
            renewInTime(connection);
        }
        history.leaveTrace();
    }

    /** Returns a lock for which the snapshot stays too old. */
    Optional<String> renewIfOld(SnapshotConnection connection) throws SQLException {
        return newerLock().isPresent() && classify(connection) ? renew(connection) : Optional.empty();
    }

    /** @param isBeginning whether auto-commit was on until now */
    void afterEnd(boolean isBeginning) {
        history.dropNotes();
        history.forgetTransaction();
        changeChecks.clear();
        seesBeginning |= isBeginning;
    }

    void afterIsolation(int level) {
        isolation.set(level);
    }

    private Optional<String> newerLock() {
        OptionalLong snapshot = history.snapshot();
        return snapshot.isEmpty() ? Optional.empty() : LocksInUse.grantedAfter(snapshot.getAsLong());
    }

    /** Returns false for a database whose snapshots are unknown. */
    private boolean classify(SnapshotConnection connection) throws SQLException {
        Optional<Dialect> database = dialect(connection);
        if (database.isPresent()) { // drivers do not know of a transaction that XA START has begun
            history.classify(database.get(), !isLent && connection.target().getAutoCommit());
        } else {
            history.dropNotes();
        }
        return database.isPresent();
    }

    private Optional<Dialect> dialect(SnapshotConnection connection) throws SQLException {
        if (!knowsDatabase) {
            try {
                dialect = Optional.of(Dialect.of(connection.target()));
            } catch (ConfigurationException unsupported) {
                dialect = Optional.empty();
            }
            knowsDatabase = true;
        }
        return dialect;
    }

    /** This is the last chance, and a read may follow. */
    private void renewInTime(SnapshotConnection connection) throws SQLException {
        if (mayCommit(connection)) {
            renew(connection);
        }
    }

    private boolean mayCommit(SnapshotConnection connection) {
        return (restart != null || (seesBeginning && !isLent)) && !history.hasTrace() && !connection.hasCursor();
    }

    private Optional<String> renew(SnapshotConnection connection) throws SQLException {
        Optional<String> lock = newerLock();
        if (lock.isEmpty() || connection.isReadOnly() || isReadOnly.getAsBoolean() || !isRepeatable(connection)) {
            return Optional.empty();
        }
        if (!mayCommit(connection)) {
            return lock;
        }
        if (restart != null) {
            restart.run();
            history.forgetSnapshot();
            return Optional.empty();
        }
        try (Statement statement = connection.target().createStatement()) {
            statement.execute(dialect(connection).orElseThrow().commitAndChain());
            history.forgetSnapshot();
            return Optional.empty();
        } catch (SQLException e) {
            if (!IN_XA.equals(e.getSQLState())) {
                throw e;
            }
            history.leaveTrace();
            return lock;
        }
    }

    private boolean isRepeatable(SnapshotConnection connection) throws SQLException {
        if (history.level() != TransactionHistory.Level.OF_SESSION) {
            return history.level() == TransactionHistory.Level.REPEATABLE_READ;
        }
        return isolation.isRepeatable(connection.target(), mayCommit(connection));
    }

    private SQLException rejection(String lock, Dialect database) {
        return new SQLFeatureNotSupportedException(
                "A read under lock '" + lock
                        + "' is rejected, because it would miss the changes of the lock's last holder."
                        + " The transaction's snapshot is older than the lock, and cannot be renewed: "
                        + (isLent && restart == null
                                ? "the transaction belongs to a step, to local work or to a participant. "
                                : "the transaction has written, locked rows, set a savepoint, opened a cursor or called a function. ")
                        + remedy()
                        + (database.startsSnapshotAtFirstRead()
                                ? ". FOR UPDATE helps only if every read under the lock has it, also those that load associations"
                                : ""),
                INVALID_TRANSACTION_STATE);
    }
}
