package io.coordkit.spring.internal.transaction;

import io.coordkit.BackendUnreachableException;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.SqlFailureKind;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Watches another {@code DataSource} bean while Coordkit runs a transaction. The bean may lead to the same database, as a
 * router in front of Coordkit's pool does. Writes through it would then commit on their own, so they are rejected.
 *
 * <p>Spring has no listener for a borrowed connection. So this holder is bound for the bean, and {@code JdbcTemplate},
 * MyBatis and jOOQ get their connections from it. It makes room while a manager has a transaction on the bean. Not
 * thread-safe.
 */
final class OtherDataSource extends ConnectionHolder {
    /** Equals no connection. Spring then knows that the borrower commits and closes its connection itself. */
    private static final Connection NO_CONNECTION = (Connection) Proxy.newProxyInstance(
            OtherDataSource.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> false);

    private final DataSource source;
    private final ApplicationFramework.Transaction transaction;
    private final BoundResources duringWork;

    /** Spring keeps one connection for all calls inside a transaction of any manager. */
    private final boolean keepsConnection = TransactionSynchronizationManager.isSynchronizationActive();

    private @Nullable Connection kept;
    private boolean isRequested;
    private boolean outlastsUnbinding;

    private OtherDataSource(
            DataSource source, ApplicationFramework.Transaction transaction, BoundResources duringWork) {
        super(NO_CONNECTION);
        this.source = source;
        this.transaction = transaction;
        this.duringWork = duringWork;
    }

    /** Watches each bean for which nothing is bound yet, and the JPA sessions on it. */
    static void watchAll(BoundResources duringWork, ApplicationFramework.Transaction transaction) {
        ApplicationManagers.beansOfAllApplications(DataSource.class)
                .map(DataSourceKeys::of)
                .filter(source -> !(source instanceof ScopedObject) && BoundResources.peek(source) == null)
                .forEach(source -> {
                    OtherDataSource other = new OtherDataSource(source, transaction, duringWork);
                    duringWork.replace(source, other);
                    duringWork.atClose(other::close);
                });
        if (OuterTransactions.HAS_HIBERNATE) {
            DetachedEntities.watch(duringWork, transaction);
        }
    }

    /** Call this before a manager begins a transaction. Its statements cannot be seen, so it must be read-only. */
    static void beforeBegin(PlatformTransactionManager manager, TransactionExecution next) {
        if (TransactionSynchronizationManager.getResourceMap().values().stream()
                        .anyMatch(OtherDataSource.class::isInstance)
                && DataSourceKeys.ofManager(manager).map(BoundResources::peek).orElse(null)
                        instanceof OtherDataSource other) {
            if (!next.isReadOnly() && isSameDatabase(other.transaction, other.source)) {
                other.refuse();
            }
            other.duringWork.replace(next, other);
        }
    }

    /** Call this after the commit or rollback of a manager. Its cleanup follows, and unbinds whatever is bound. */
    static void afterEnd(TransactionExecution ended) {
        if (TransactionSynchronizationManager.unbindResourceIfPossible(ended) instanceof OtherDataSource other) {
            TransactionSynchronizationManager.unbindResourceIfPossible(other.source);
            TransactionSynchronizationManager.bindResource(other.source, other);
            other.outlastsUnbinding = true;
        }
    }

    static boolean isSameDatabase(ApplicationFramework.Transaction transaction, DataSource other) {
        try {
            return transaction.sharesDatabaseWith(other);
        } catch (SQLException e) {
            throw new BackendUnreachableException(
                    "The application's database does not answer: " + SqlFailureKind.reason(e), e);
        }
    }

    private void refuse() {
        throw TransactionBoundary.forbidden(
                transaction,
                "This code writes to Coordkit's database through another DataSource, so the write would not"
                        + " commit together with Coordkit's row. Give Coordkit the DataSource that the code uses, such"
                        + " as app:database. If a @Transactional method only reads, mark it as readOnly");
    }

    /** A manager asks this when it begins. After true, it binds a connection of its own. */
    @Override
    public boolean isSynchronizedWithTransaction() {
        TransactionSynchronizationManager.unbindResourceIfPossible(source);
        if (!isOpen()) {
            close();
        }
        return true;
    }

    /** Spring also calls this right after it has unbound a resource. */
    @Override
    public boolean isVoid() {
        if (outlastsUnbinding && BoundResources.peek(source) == null) {
            outlastsUnbinding = false;
            TransactionSynchronizationManager.bindResource(source, this);
        }
        return false;
    }

    /** Spring calls this before it asks for a connection to use. Other calls only compare connections. */
    @Override
    public void requested() {
        super.requested();
        isRequested = true;
    }

    @Override
    public Connection getConnection() {
        boolean borrows = isRequested && kept == null;
        isRequested = false;
        if (!borrows) {
            return kept == null ? NO_CONNECTION : kept;
        }
        try {
            Connection borrowed = transaction.borrowFrom(source, this::refuse);
            kept = keepsConnection ? borrowed : null;
            return borrowed;
        } catch (SQLException e) {
            throw new CannotGetJdbcConnectionException("The data source gave no connection", e);
        }
    }

    private void close() {
        Connection last = kept;
        kept = null;
        outlastsUnbinding = false;
        DataSourceUtils.releaseConnection(last, source);
    }
}
