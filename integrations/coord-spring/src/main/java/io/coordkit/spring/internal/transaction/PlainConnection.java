package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.jdbc.internal.runner.JoiningSources;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Stands for the connection of a {@code DataSource} bean that does not join, while a body runs. If the bean leads to a
 * declared database, a write through it only seems to take part, so it is rejected. There, a manager of JDBC takes this holder
 * for an open transaction, so only {@code REQUIRES_NEW} gets past it. Only for the thread of the body.
 */
final class PlainConnection extends ConnectionHolder implements TransactionSynchronization {
    private final OwnTransaction body;
    private final DataSource source;
    private boolean isTakenForOpen;

    private PlainConnection(OwnTransaction body, DataSource source) {
        super(new Borrower(body, source));
        this.body = body;
        this.source = source;

        setSynchronizedWithTransaction(true);
    }

    static void bindAll(OwnTransaction body, BoundResources duringBody) {
        ApplicationManagers.beansOfAllApplications(DataSource.class)
                .map(DataSourceKeys::of)
                .filter(source -> !(source instanceof JoiningSource || source instanceof ScopedObject)
                        && BoundResources.peek(source) == null
                        && isPlain(source))
                .forEach(source -> {
                    PlainConnection holder = new PlainConnection(body, source);
                    duringBody.replace(source, holder);
                    TransactionSynchronizationManager.registerSynchronization(holder);
                });
    }

    /** Call this before a manager begins a transaction. One of JPA does not join, and its statements cannot be seen. */
    static void beforeBegin(PlatformTransactionManager manager, TransactionExecution next) {
        OwnTransaction body =
                TransactionScope.active().filter(OwnTransaction::isBody).orElse(null);
        if (body != null && !(manager instanceof DataSourceTransactionManager)) {
            DataSourceKeys.ofManager(manager).filter(PlainConnection::isPlain).ifPresent(source -> {
                if (!next.isReadOnly()) {
                    rejectIfDeclared(body, source);
                }
                if (BoundResources.peek(source) instanceof PlainConnection) {
                    TransactionSynchronizationManager.unbindResource(source);
                }
            });
        }
    }

    /** False for the pool of a joining source too: the application has chosen it, for writes that must stay. */
    private static boolean isPlain(DataSource source) {
        return JoiningSources.of(source).findAny().isEmpty();
    }

    private static void rejectIfDeclared(OwnTransaction body, DataSource source) {
        if (TransactionScope.bodies().anyMatch(body::equals) && body.hasDatabaseOf(source)) {
            IllegalStateException refusal = TransactionBoundary.refusal("This write would commit on its own, and stay"
                    + " if transaction '" + body.name() + "' aborts: its DataSource leads to a database of the"
                    + " two-phase commit, but takes no part. Set that database's jdbc-url below"
                    + " coordkit.two-phase.databases to app: and the name of the bean. For a write that must stay,"
                    + " use REQUIRES_NEW");
            body.fail(refusal);
            throw refusal;
        }
    }

    /** A manager of JDBC asks this before it joins or begins. */
    @Override
    protected boolean isTransactionActive() {
        isTakenForOpen = body.hasDatabaseOf(source);
        return isTakenForOpen;
    }

    /** A manager that suspends this holder's "transaction" unbinds it itself. */
    @Override
    public void suspend() {
        if (!isTakenForOpen && equals(BoundResources.peek(source))) {
            TransactionSynchronizationManager.unbindResource(source);
        }
    }

    @Override
    public void resume() {
        if (BoundResources.peek(source) == null) {
            TransactionSynchronizationManager.bindResource(source, this);
        }
    }

    private record Borrower(OwnTransaction body, DataSource source) implements ConnectionHandle {
        @Override
        public Connection getConnection() {
            try {
                return JoiningSources.borrowWatched(source, () -> rejectIfDeclared(body, source));
            } catch (SQLException e) {
                throw new CannotGetJdbcConnectionException("The data source gave no connection", e);
            }
        }

        @Override
        public void releaseConnection(Connection connection) {
            JdbcUtils.closeConnection(connection);
        }
    }
}
