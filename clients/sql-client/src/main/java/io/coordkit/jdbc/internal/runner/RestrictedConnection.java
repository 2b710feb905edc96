package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.internal.sql.WatchedConnection;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Wrapper;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection with an open transaction, for code that must not end the transaction. The connection rejects
 * {@code commit} and {@code rollback}. It also rejects statements that make the database commit the transaction first,
 * such as {@code TRUNCATE}. Rejected statements never run. Calls that change nothing, such as
 * {@code setAutoCommit(false)}, are allowed. {@code unwrap} returns only wrappers: of JDBC's interfaces, and of
 * PostgreSQL's {@code PGConnection} for {@code COPY}. Only the connection for a framework also shows the driver.
 *
 * <p>Statements and result sets of the connection work until {@link #takeBack}. After that, they reject all calls, also
 * on other threads. So code that is still running cannot write into the next transaction on the connection. As
 * thread-safe as the original connection.
 */
public final class RestrictedConnection {
    private static final Set<String> FORBIDDEN = Set.of("commit", "rollback", "setAutoCommit", "abort");
    private static final Set<String> ENDS_BATCH = Set.of("executeBatch", "executeLargeBatch", "clearBatch");
    /** Calls that need a real transaction. Drivers continue a batch after a deadlock. */
    private static final Set<String> UNUSUAL = Set.of(
            "addBatch",
            "insertRow",
            "updateRow",
            "deleteRow",
            "setSavepoint",
            "setTransactionIsolation",
            "setReadOnly");

    private static final Method EXECUTE_UPDATE = DriverCalls.method(PreparedStatement.class, "executeUpdate");
    /** The types of objects that use a connection. Subtypes come before their supertypes. */
    private static final List<Class<?>> WRAPPED = List.of(
            CallableStatement.class, PreparedStatement.class, Statement.class, ResultSet.class, DatabaseMetaData.class);

    private static final Logger log = LoggerFactory.getLogger(RestrictedConnection.class);

    /** Null for a connection that belongs to no runner. */
    private final @Nullable LocalTransaction owner;

    /** Whether {@code unwrap} returns the driver's own objects. Libraries for data access need them. */
    private final boolean showsDriver;

    private final CommitBlocker keeper;
    private final Connection connection;
    private final RestrictedPgDriver driver;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition answered = lock.newCondition();
    /** Calls that the original connection has not answered; guarded by the lock. */
    private int underWay;
    /** Whether all calls are rejected; guarded by the lock. */
    private boolean ended;

    private volatile boolean isRevoked;
    /** Statements that {@link #takeBack} closes. The connection returns to a pool, so nothing else would close them. */
    private final Set<Statement> open = ConcurrentHashMap.newKeySet();

    /** Lends a connection with an open transaction to code. */
    public RestrictedConnection(Connection session, CommitBlocker keeper) {
        this(session, keeper, null, false);
    }

    RestrictedConnection(
            Connection session, CommitBlocker keeper, @Nullable LocalTransaction owner, boolean showsDriver) {
        this.keeper = keeper;
        this.owner = owner;
        this.showsDriver = showsDriver;
        this.connection = (Connection) proxy(Connection.class, new Restricted(session, null, null));
        this.driver = new RestrictedPgDriver(
                session, keeper, (type, target) -> proxy(type, new Restricted(target, null, null)));
    }

    /** The connection for the code that must not end the transaction. */
    public Connection connection() {
        return connection;
    }

    /**
     * Returns why the work failed, if it tried something that a borrowed connection never allows, such as
     * {@code commit} or {@code TRUNCATE}. It is useless to retry such work. Returns empty for any other failure.
     */
    public static Optional<String> forbidden(Throwable failure) {
        return Causes.first(SQLFeatureNotSupportedException.class, failure)
                .map(each -> Objects.requireNonNullElse(
                        each.getMessage(), "the driver does not support one of its calls (" + each + ")"));
    }

    /** Rejects all further calls. Does not wait for running calls. Use this if the connection is about to be closed. */
    public void revoke() {
        isRevoked = true;
        lock.lock();
        try {
            ended = true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Rejects all further calls, waits until the database has answered the running ones, and closes open statements. An
     * interrupt does not end the wait.
     */
    public void takeBack() {
        lock.lock();
        try {
            ended = true;
            while (underWay > 0) {
                answered.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
        try {
            driver.endCopy();
        } catch (ReflectiveOperationException e) {
            log.debug("A COPY of transaction '{}' could not be ended", keeper.name(), e);
        }
        open.forEach(statement -> {
            try {
                statement.close();
            } catch (SQLException | RuntimeException e) { // drivers throw both
                log.debug("A statement of transaction '{}' could not be closed", keeper.name(), e);
            }
        });
        open.clear();
    }

    /** Drivers report a connection that the timeout has closed as a failure of the network. */
    private SQLException outOfTime(SQLException cause) {
        return new SQLTimeoutException(
                "Transaction '" + keeper.name() + "' has run out of time, or its coordinator is closing. So its"
                        + " connection was closed during this statement",
                cause);
    }

    private void beforeUnusualCall() throws SQLException {
        if (owner != null) {
            owner.switchAutoCommitOff();
        }
    }

    /** Runs a call, unless the connection has been taken back. */
    private @Nullable Object whileLent(Method method, CommitBlocker.Call call) throws Throwable {
        if (!enter()) {
            return switch (method.getName()) {
                case "isClosed" -> true;
                case "isActive" -> false; // of a COPY
                default ->
                    throw DriverCalls.refusal(
                            method,
                            "The connection of transaction '" + keeper.name()
                                    + "' is unavailable: the transaction's body has returned, or has run out of time");
            };
        }
        try {
            return call.run();
        } finally {
            leave();
        }
    }

    /**
     * Begins a call.
     *
     * @return false if calls are rejected
     */
    private boolean enter() {
        lock.lock();
        try {
            underWay += ended ? 0 : 1;
            return !ended;
        } finally {
            lock.unlock();
        }
    }

    private void leave() {
        lock.lock();
        try {
            underWay--;
            answered.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static Object proxy(Class<?> type, Restricted lent) {
        Class<?> loaded = DriverCalls.isJdbc(type) ? RestrictedConnection.class : type;
        return Proxy.newProxyInstance(loaded.getClassLoader(), new Class<?>[] {type}, lent);
    }

    /** Wraps the connection, or an object that the connection has created. */
    private final class Restricted implements InvocationHandler {
        private final Object target;
        /** The wrapper of the object that has created the target; null for the connection. */
        private final @Nullable Object maker;
        /** The SQL of a prepared statement. */
        private final @Nullable UserSql prepared;
        /** Whether this is a statement whose SQL may end the transaction. */
        private volatile boolean watched;

        private volatile Duration queryTimeout = Duration.ZERO;

        Restricted(Object target, @Nullable Object maker, @Nullable UserSql prepared) {
            this.prepared = prepared;
            this.target = target;
            this.maker = maker;
            this.watched = prepared != null && prepared.mayEndTransaction;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            return switch (method.getName()) {
                case "equals" -> arguments != null && proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                case "toString" -> target + ", lent to transaction '" + keeper.name() + "'";
                default -> DriverCalls.declared(method, () -> dispatch(proxy, method, arguments));
            };
        }

        private @Nullable Object dispatch(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            if (!DriverCalls.isJdbc(method.getDeclaringClass())) {
                return whileLent(method, () -> lent(proxy, driver.invoke(proxy, target, method, arguments), null));
            }
            if (method.getName().equals("close")) { // allowed after takeBack, too
                return target instanceof Connection ? null : close(method, arguments);
            }
            return whileLent(method, () -> inTime(proxy, method, arguments));
        }

        private @Nullable Object inTime(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            if (target instanceof Connection session
                    && arguments != null
                    && changesNothing(session, method, arguments[0])) {
                return null;
            }
            if (target instanceof Connection && arguments == null && owner != null && owner.endsBy(method.getName())) {
                return null;
            }
            requireAllowed(method, arguments);
            return switch (method.getName()) {
                case "isWrapperFor" -> offers(proxy, type(arguments));
                case "unwrap" -> unwrap(proxy, type(arguments));
                // Drivers do not know of transactions that were begun by a statement.
                case "getAutoCommit" -> false;
                default -> kept(proxy, method, arguments);
            };
        }

        private boolean offers(Object proxy, Class<?> type) throws SQLException {
            return type.isInstance(proxy)
                    || type.isInstance(owner)
                    || ((showsDriver || SnapshotWatch.isOwnType(type))
                            ? ((Wrapper) target).isWrapperFor(type)
                            : target instanceof Connection && driver.offers(type));
        }

        private Object unwrap(Object proxy, Class<?> type) throws SQLException, ClassNotFoundException {
            if (type.isInstance(proxy)) {
                return proxy;
            }
            if (owner != null && type.isInstance(owner)) {
                return owner;
            }
            if (showsDriver || SnapshotWatch.isOwnType(type)) {
                if (!SnapshotWatch.isOwnType(type)) {
                    beforeUnusualCall();
                }
                return ((Wrapper) target).unwrap(type);
            }
            if (!offers(proxy, type)) {
                throw new SQLFeatureNotSupportedException(
                        "unwrap to " + type.getName() + " is not allowed here, because the result could end the"
                                + " transaction or outlast it. Use the interfaces of JDBC, or PGConnection on PostgreSQL",
                        CommitBlocker.NOT_SUPPORTED);
            }
            return driver.as(type);
        }

        /** Calls the driver, unless the call would end the transaction. */
        private @Nullable Object kept(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            String text = WatchedConnection.sql(method, arguments);
            UserSql sql = text == null ? null : keeper.inspect(text);
            if ((sql != null && !sql.isPlain()) || UNUSUAL.contains(method.getName())) {
                beforeUnusualCall();
            }
            if (target instanceof Connection) {
                Object answer = call(method, arguments);
                if (method.getName().equals("rollback")) {
                    keeper.failedCalls.returnedTo(Objects.requireNonNull(arguments)[0]);
                } else if (method.getName().equals("releaseSavepoint")) {
                    keeper.failedCalls.released(Objects.requireNonNull(arguments)[0]);
                } else if (answer instanceof Savepoint) {
                    keeper.failedCalls.savepointSet(answer);
                }
                boolean asksForKeys = arguments != null && arguments.length == 2; // as only these overloads do
                return lent(proxy, answer, sql != null && asksForKeys ? sql.withKeys() : sql);
            }
            if (sql != null && sql.mayEndTransaction) {
                watched = true;
            }
            if (method.getName().equals("setQueryTimeout")) {
                queryTimeout = Duration.ofSeconds((Integer) Objects.requireNonNull(arguments)[0]);
            }
            boolean runs = method.getName().startsWith("execute");
            UserSql executed = sql == null ? prepared : sql;
            CommitBlocker.Call ofDriver = () -> isQuickerAsUpdate(method) ? executeAsUpdate() : call(method, arguments);
            CommitBlocker.Call checked = runs && watched ? () -> keeper.watched(ofDriver) : ofDriver;
            Object answer;
            if (!(target instanceof Statement statement)) {
                answer = checked.run();
            } else if (ENDS_BATCH.contains(method.getName())) { // its rows were counted when they were added
                keeper.unsentBatches.remove(statement);
                answer = checked.run();
            } else if (executed != null && method.getName().equals("addBatch")) {
                answer = keeper.counted(executed, statement, checked);
                keeper.unsentBatches.add(statement);
            } else {
                answer = executed != null && runs ? keeper.counted(executed, statement, checked) : checked.run();
            }
            if (runs && executed != null) {
                keeper.failedCalls.executed(executed.sql);
            }
            return lent(proxy, answer, null);
        }

        /** Jdbi and MyBatis call {@code execute}, before which Connector/J asks MySQL whether the session is read-only. */
        private boolean isQuickerAsUpdate(Method method) {
            return method.getName().equals("execute")
                    && method.getParameterCount() == 0
                    && owner != null
                    && owner.sql().dialect().prefersExecuteUpdate()
                    && prepared != null
                    && prepared.isBareWrite();
        }

        private boolean executeAsUpdate() throws Throwable {
            var _ = call(EXECUTE_UPDATE, null);
            return false; // there is no result set
        }

        private @Nullable Object close(Method method, Object @Nullable [] arguments) throws Throwable {
            if (target instanceof Statement) {
                open.remove(target);
                keeper.unsentBatches.remove(target);
            }
            return call(method, arguments);
        }

        private void requireAllowed(Method method, Object @Nullable [] arguments) throws SQLException {
            String name = method.getName();
            boolean toSavepoint = name.equals("rollback") && arguments != null;
            if (target instanceof Connection && FORBIDDEN.contains(name) && !toSavepoint) {
                throw new SQLFeatureNotSupportedException(
                        name + " is not allowed here: Coordkit commits this transaction, or rolls it back"
                                + " if the code throws",
                        CommitBlocker.INVALID_END);
            }
        }

        private @Nullable Object call(Method method, Object @Nullable [] arguments) throws Throwable {
            try {
                return owner != null
                                && target instanceof Statement statement
                                && method.getName().startsWith("execute")
                        ? owner.limited(
                                        statement,
                                        queryTimeout,
                                        () -> Optional.ofNullable(DriverCalls.invoke(target, method, arguments)))
                                .orElse(null)
                        : DriverCalls.invoke(target, method, arguments);
            } catch (SQLException failure) {
                if (owner != null) {
                    owner.mayHaveEnded(); // a result set can report a deadlock too
                }
                throw keeper.failed(isRevoked ? outOfTime(failure) : failure);
            }
        }

        private @Nullable Object lent(Object proxy, @Nullable Object answer, @Nullable UserSql sql) {
            if (answer instanceof Connection) {
                return connection;
            }
            if (answer instanceof Statement && target instanceof ResultSet && maker instanceof Statement) {
                return maker;
            }
            if (answer instanceof Statement made) {
                open.add(made);
            }
            if (answer instanceof Array array && !showsDriver) {
                driver.restrict(array);
            }
            for (Class<?> type : WRAPPED) {
                if (answer != null && type.isInstance(answer)) {
                    return proxy(type, new Restricted(answer, proxy, sql));
                }
            }
            return answer;
        }
    }

    /** Whether a call sets what is set already. Some drivers would reject the call, or commit the transaction. */
    private static boolean changesNothing(Connection session, Method method, @Nullable Object value)
            throws SQLException {
        return switch (method.getName()) {
            case "setAutoCommit" -> Objects.equals(value, false);
            case "setReadOnly" -> Objects.equals(value, session.isReadOnly());
            case "setTransactionIsolation" -> Objects.equals(value, session.getTransactionIsolation());
            default -> false;
        };
    }

    private static Class<?> type(Object @Nullable [] arguments) {
        return (Class<?>) Objects.requireNonNull(arguments)[0];
    }
}
