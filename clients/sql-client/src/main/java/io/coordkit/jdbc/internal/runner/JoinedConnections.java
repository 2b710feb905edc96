package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.JoinedHandle;
import io.coordkit.internal.sql.WatchedConnection;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lends one connection with an open transaction to code that expects connections of a pool. Each handle simulates
 * auto-commit and local transactions. A commit does nothing. A rollback cannot undo only the handle's own writes, so it
 * aborts the whole transaction. Thread-safe, but each handle is for one thread at a time.
 */
public final class JoinedConnections {
    private final Connection shared;
    private final String name;
    private final Consumer<Throwable> abort;

    /** The handle whose simulated transaction is open. */
    private final AtomicReference<@Nullable Handle> inTransaction = new AtomicReference<>();

    /**
     * Lends nothing yet.
     *
     * @param name names the transaction in messages
     * @param abort prevents the transaction's commit
     */
    public JoinedConnections(Connection shared, String name, Consumer<Throwable> abort) {
        this.shared = shared;
        this.name = name;
        this.abort = abort;
    }

    /** Returns a new handle. One without auto-commit is for Coordkit's own rows, and simulates no transaction. */
    public Connection handle(boolean isAutoCommit) {
        Handle handle = new Handle(isAutoCommit);
        Connection proxy = (Connection) Proxy.newProxyInstance(
                JoinedConnections.class.getClassLoader(), new Class<?>[] {Connection.class}, handle);
        return isAutoCommit ? WatchedConnection.atEachRun(proxy, handle::beforeStatement) : proxy;
    }

    private final class Handle implements InvocationHandler, JoinedHandle {
        private boolean isAutoCommit;
        private boolean isReadOnly;
        private boolean isClosed;
        private boolean hasUncommittedWrites;

        Handle(boolean isAutoCommit) {
            this.isAutoCommit = isAutoCommit;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // the same object, not an equal one
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            Object first = arguments == null ? null : arguments[0];
            return switch (method.getName()) {
                case "equals" -> proxy == first;
                case "hashCode" -> System.identityHashCode(proxy);
                case "toString" -> "A handle to " + shared;
                case "isClosed" -> isClosed || shared.isClosed();
                case "close", "abort" -> close();
                case "isWrapperFor" -> first == JoinedHandle.class || shared.isWrapperFor((Class<?>) first);
                case "unwrap" -> first == JoinedHandle.class ? this : shared.unwrap((Class<?>) first);
                default -> whileOpen(method, arguments);
            };
        }

        private @Nullable Object whileOpen(Method method, Object @Nullable [] arguments) throws SQLException {
            if (isClosed) {
                throw DriverCalls.refusal(method, "This connection of transaction '" + name + "' is closed");
            }
            switch (method.getName()) {
                case "getAutoCommit" -> {
                    return isAutoCommit;
                }
                case "isReadOnly" -> {
                    return isReadOnly;
                }
                case "setAutoCommit" -> setAutoCommit((Boolean) Objects.requireNonNull(arguments)[0]);
                case "setReadOnly" -> isReadOnly = (Boolean) Objects.requireNonNull(arguments)[0];
                case "setTransactionIsolation" -> requireIsolation((Integer) Objects.requireNonNull(arguments)[0]);
                case "commit" -> endTransaction();
                default -> {
                    if (arguments != null || !method.getName().equals("rollback")) {
                        return DriverCalls.invoke(shared, method, arguments);
                    }
                    rollBack(
                            "a local transaction was rolled back. That aborts the whole transaction, even after only reads");
                }
            }
            return null;
        }

        private void setAutoCommit(boolean isOn) throws SQLException {
            if (isOn) {
                endTransaction();
            } else if (isAutoCommit) {
                beginTransaction();
            }
            isAutoCommit = isOn;
        }

        void beforeStatement(String sql) throws SQLException {
            if (!isAutoCommit) {
                beginTransaction();
                hasUncommittedWrites = hasUncommittedWrites || UserSql.writes(sql, shared);
            }
        }

        private void beginTransaction() throws SQLException {
            if (!equals(inTransaction.get()) && !inTransaction.compareAndSet(null, this)) {
                throw new SQLFeatureNotSupportedException(
                        "A second local transaction cannot begin in transaction '" + name
                                + "', because it could not commit on its own. Look for REQUIRES_NEW, or for Jdbi's"
                                + " useTransaction inside @Transactional. Use only the first transaction, or run the"
                                + " second one on the plain pool",
                        CommitBlocker.NOT_SUPPORTED);
            }
        }

        private void endTransaction() {
            hasUncommittedWrites = false;
            inTransaction.compareAndSet(this, null);
        }

        /** JDBC allows a higher level than the requested one. */
        private void requireIsolation(int level) throws SQLException {
            if (level > shared.getTransactionIsolation()) {
                throw new SQLFeatureNotSupportedException(
                        "Transaction '" + name + "' has already begun with a lower isolation level. Set the level on"
                                + " the data source from which it takes its connections",
                        CommitBlocker.NOT_SUPPORTED);
            }
        }

        private void rollBack(String reason) {
            endTransaction();
            abort(new SQLException(reason));
        }

        /** A pool would roll back uncommitted writes. */
        private @Nullable Object close() {
            if (hasUncommittedWrites) {
                rollBack("a connection was closed without a commit of its writes");
            }
            endTransaction();
            isClosed = true;
            return null;
        }

        @Override
        public void abort(Throwable cause) {
            abort.accept(cause);
        }
    }
}
