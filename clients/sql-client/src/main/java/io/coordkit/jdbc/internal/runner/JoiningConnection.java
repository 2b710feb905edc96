package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.internal.sql.WatchedConnection;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A connection of a joining source. It chooses its target at each call: the branch of the thread's transaction, or else a
 * connection of the pool. It stays in a transaction until that ends, also on another thread. If it was borrowed in one,
 * it can only read afterwards. For one thread at a time.
 */
final class JoiningConnection implements InvocationHandler {
    /**
     * This class of Spring commits a block of numbers on a connection of its own, and uses the block even if that commit
     * fails. Neither joining nor a rejection keeps its numbers unique, and only the caller of {@code getAutoCommit} shows it.
     */
    private static final String SEQUENCE = "org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer";

    private static final int CALLERS = 24;
    private static final Pattern CHANGES_SESSION = Pattern.compile("\\s*(USE|SET)\\s", Pattern.CASE_INSENSITIVE);

    private final JoiningSource source;
    private @Nullable OwnTransaction joined;
    private @Nullable Connection branch;
    private @Nullable Connection ofPool;
    private Role role;
    private boolean isOfTransaction;
    private boolean hasOwnTransaction;
    private boolean isUsed;
    private boolean isClosed;

    private enum Role {
        JOINS,
        /** It has another account, or the application has changed its session. In a transaction, it may only read. */
        APART,
        /** It commits on its own. */
        INDEPENDENT
    }

    private JoiningConnection(JoiningSource source, Role role, @Nullable Connection ofPool) {
        this.source = source;
        this.role = role;
        this.ofPool = ofPool;
    }

    static Connection open(JoiningSource source) throws SQLException {
        JoiningConnection connection = new JoiningConnection(source, Role.JOINS, null);
        connection.isOfTransaction = connection.transaction() != null;
        if (!connection.isOfTransaction) {
            var _ = connection.ofPool();
        }
        return connection.proxy();
    }

    static Connection apart(JoiningSource source, Connection ofPool) {
        return new JoiningConnection(source, Role.APART, ofPool).proxy();
    }

    private Connection proxy() {
        return (Connection) Proxy.newProxyInstance(
                JoiningConnection.class.getClassLoader(), new Class<?>[] {Connection.class}, this);
    }

    private @Nullable OwnTransaction transaction() {
        if (role == Role.JOINS && !hasOwnTransaction && (joined == null || joined.hasEnded())) {
            joined = TransactionScope.joinedBy(source).orElse(null);
            branch = null;
        }
        return joined;
    }

    private Connection ofPool() throws SQLException {
        if (ofPool == null) {
            ofPool = SnapshotWatch.ofApplication(() -> false, new AtomicBoolean())
                    .on(source.pool().getConnection());
        }
        return ofPool;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws SQLException {
        Object first = arguments == null ? null : arguments[0];
        return switch (method.getName()) {
            case "equals" -> proxy == first;
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "A connection of " + source;
            case "isClosed" -> isClosed || (transaction() == null && ofPool != null && ofPool.isClosed());
            case "close" -> close();
            default -> {
                if (isClosed) {
                    throw DriverCalls.refusal(
                            method, "This connection of database '" + source.database() + "' is closed");
                }
                if (!isUsed && method.getName().equals("getAutoCommit") && transaction() != null && isOfSequence()) {
                    role = Role.INDEPENDENT;
                    joined = null;
                }
                isUsed = true;
                if (first == JoiningSource.class) {
                    yield method.getName().equals("unwrap") ? source : true;
                }
                OwnTransaction transaction = transaction();
                yield transaction == null
                        ? onPool((Connection) proxy, method, arguments)
                        : onBranch(transaction, method, arguments);
            }
        };
    }

    private static boolean isOfSequence() {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(CALLERS)
                        .anyMatch(frame -> frame.getClassName().equals(SEQUENCE)));
    }

    private @Nullable Object close() throws SQLException {
        isClosed = true;
        if (ofPool != null) {
            ofPool.close();
        }
        return null;
    }

    private @Nullable Object onBranch(OwnTransaction transaction, Method method, Object @Nullable [] arguments)
            throws SQLException {
        Object first = arguments == null ? null : arguments[0];
        String name = method.getName();
        if (first == OwnTransaction.class) {
            return name.equals("unwrap") ? transaction : true;
        } else if (name.equals("getAutoCommit")) {
            return false;
        } else if (name.equals("commit")) {
            throw new SQLFeatureNotSupportedException(
                    "commit is not allowed here, because this connection of database '" + source.database()
                            + "' is part of transaction '" + transaction.name() + "'. Remove the call. For MyBatis, use"
                            + " ManagedTransactionFactory. For Spring without Boot, use TwoPhaseTransactions.manager",
                    CommitBlocker.INVALID_END);
        } else if (name.equals("rollback") && first == null) {
            transaction.fail(new SQLException("a connection of database '" + source.database()
                    + "' was rolled back. That aborts the whole transaction, even after only reads"));
        } else if (name.equals("setTransactionIsolation")) {
            transaction.connections().isolate((Integer) Objects.requireNonNull(first));
        } else if (!name.equals("setReadOnly")) { // only a hint, which the next transaction would inherit
            if (branch == null) {
                branch = transaction.branch(source);
            }
            return DriverCalls.invoke(branch, method, arguments);
        }
        return null;
    }

    private @Nullable Object onPool(Connection proxy, Method method, Object @Nullable [] arguments)
            throws SQLException {
        Connection target = ofPool();
        Object made = DriverCalls.invoke(target, method, arguments);
        if (method.getName().equals("setAutoCommit")) {
            hasOwnTransaction = Boolean.FALSE.equals(Objects.requireNonNull(arguments)[0]);
        } else if (method.getName().equals("setCatalog") || method.getName().equals("setSchema")) {
            stayApart();
        }
        return made instanceof Statement statement
                ? WatchedConnection.statement(
                        method.getReturnType(), statement, WatchedConnection.sql(method, arguments), proxy, sql -> {
                            rejectWrite(sql, target);
                            if (CHANGES_SESSION.matcher(sql).lookingAt()) {
                                stayApart();
                            }
                        })
                : made;
    }

    /** A branch would miss what the application has set, such as its tenant's schema. */
    private void stayApart() {
        role = role == Role.JOINS ? Role.APART : role;
    }

    /** Inside a transaction, a write on the pool's connection would only seem to be a part of it. */
    private void rejectWrite(String sql, Connection target) throws SQLException {
        OwnTransaction open = TransactionScope.active().orElse(null);
        if (role == Role.INDEPENDENT || (open == null && !isOfTransaction) || !UserSql.mayWrite(sql, target)) {
            return;
        }
        if (open == null) {
            throw new SQLFeatureNotSupportedException(
                    "A write to database '" + source.database() + "' is rejected, because its connection was borrowed"
                            + " in a transaction that has ended. Borrow a new one",
                    CommitBlocker.NOT_SUPPORTED);
        }
        SQLException rejection = new SQLFeatureNotSupportedException(
                "A write to database '" + source.database() + "' is rejected, because it would not be part of"
                        + " transaction '" + open.name() + "': " + reason(open),
                CommitBlocker.NOT_SUPPORTED);
        open.fail(rejection);
        throw rejection;
    }

    private String reason(OwnTransaction open) {
        if (TransactionScope.joinedBy(source).isPresent()) {
            return "its statement is older than the transaction, or its connection has its own transaction, session"
                    + " settings or account. Borrow the connection inside the transaction, with getConnection()";
        }
        return open.isBody()
                ? "the coordinator or participant has no database of that name. Correct the name in XaDatabase.joining"
                : "a step or local work can write to only one database. Send a message through the outbox, or make"
                        + " the write in a step of its own";
    }
}
