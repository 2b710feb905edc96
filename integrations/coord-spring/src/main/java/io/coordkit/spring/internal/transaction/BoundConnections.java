package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.spring.internal.entities.ViewSessions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tells to which transaction the connections of this thread belong. Spring also binds connections that will not commit:
 * while the listeners of an ended transaction run, and if {@code JdbcTemplate} is used in a transaction on another data
 * source. Needs {@code spring-jdbc}.
 */
final class BoundConnections {
    private BoundConnections() {}

    /** Returns what a manager binds for its connections, or null. */
    static @Nullable Object holderOf(TransactionExecution execution) {
        return execution instanceof DefaultTransactionStatus status
                        && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                        && jdbc.hasConnectionHolder()
                ? jdbc.getConnectionHolder()
                : JoiningManager.transactionOf(execution);
    }

    static Optional<ThreadTransaction> transactionOn(DataSource source) {
        Object bound = TransactionSynchronizationManager.getResource(keyOf(source));
        TransactionMark mark = bound == null ? null : TransactionMark.of(bound);
        if (mark != null) {
            return mark.hasEnded() ? Optional.empty() : Optional.of(new SpringTransaction(mark, mark.isReadOnly));
        }
        return bound instanceof ThreadBoundConnection
                ? Optional.of(new SpringTransaction(null, false))
                : SpringTransaction.current()
                        .filter(open -> open.connection(source).isPresent());
    }

    static Optional<Connection> of(SpringTransaction transaction, DataSource source) {
        Object bound = TransactionSynchronizationManager.getResource(keyOf(source));
        if (bound instanceof ConnectionHolder holder
                && (holder instanceof ThreadBoundConnection || holder.equals(holderOf(transaction)))) {
            return Optional.of(holder.getConnection());
        }
        TransactionMark mark = transaction.mark();
        if (mark != null && mark.holder instanceof OwnTransaction own) {
            return own.connection(source);
        }
        return mark != null && mark.isJta && OuterTransactions.HAS_JTA
                ? JtaTransactions.enlisted(source)
                : Optional.empty();
    }

    static Optional<Connection> onlyOneOf(SpringTransaction transaction) {
        return Optional.ofNullable(holderOf(transaction)).map(ConnectionHolder::getConnection);
    }

    static boolean mayBelongTo(SpringTransaction transaction, Connection connection) {
        ConnectionHolder holder = holderOf(transaction);
        TransactionMark mark = transaction.mark();
        if (mark != null && mark.holder instanceof OwnTransaction own) {
            return own.owns(connection);
        }
        return holder == null ? mark != null && mark.isJta : holds(holder, connection);
    }

    /** Returns whether the mark is still there: a rollback to a savepoint removes it. The manager of JPA ignores it. */
    static BooleanSupplier markRollbackOnly(SpringTransaction transaction) {
        ConnectionHolder holder = holderOf(transaction);
        if (holder == null) {
            return () -> true;
        }
        holder.setRollbackOnly();
        return holder::isRollbackOnly;
    }

    /** The manager of JDBC leaves auto-commit off while listeners run. That of JPA does not. */
    static void commitLateWrites() {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            TransactionMark.ended().toList().forEach(mark -> {
                try {
                    if (mark.holder instanceof ConnectionHolder holder
                            && holder.isSynchronizedWithTransaction()
                            && !holder.getConnection().getAutoCommit()) {
                        holder.getConnection().commit();
                    }
                } catch (SQLException | RuntimeException e) { // drivers throw both for a lost connection
                    LoggerFactory.getLogger(BoundConnections.class)
                            .debug("The writes of a listener could not be committed", e);
                }
            });
        }
    }

    static boolean hasEnded(DataSource source) {
        return endedHolder(source) != null
                || isAfterCompletion()
                || TransactionSynchronizationManager.getResourceMap().values().stream()
                        .anyMatch(each -> each instanceof OwnTransaction own && own.hasEnded());
    }

    /** Holds for any manager, also for that of JTA, which binds no connection. */
    private static boolean isAfterCompletion() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isSynchronizationActive();
    }

    /** See {@link ApplicationFramework#takeEnded}. The connection of a read-only transaction may lead to a replica. */
    static Optional<Connection> takeEnded(DataSource source, boolean managerKeepsOwn) {
        ConnectionHolder holder = endedHolder(source);
        if (holder == null || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            return Optional.empty();
        }
        if (!managerKeepsOwn) {
            return Optional.of(holder.getConnection());
        }
        if (isAfterCompletion()) {
            if (OuterTransactions.HAS_HIBERNATE) {
                ViewSessions.returnIdleConnections(
                        TransactionSynchronizationManager.getResourceMap().values());
            }
            holder.requested();
            holder.released(); // the holder now asks the session again
        }
        return Optional.empty();
    }

    static void requireNotEnded(DataSource source, Connection connection) {
        ConnectionHolder holder = endedHolder(source);
        if (holder != null && holds(holder, connection)) {
            throw new IllegalStateException(ApplicationFramework.ENDED);
        }
    }

    private static @Nullable ConnectionHolder endedHolder(DataSource source) {
        if (!(TransactionSynchronizationManager.getResource(keyOf(source)) instanceof ConnectionHolder holder)) {
            return null;
        }
        TransactionMark mark = TransactionMark.of(holder);
        return mark != null && mark.hasEnded() ? holder : null;
    }

    /** Without a mark, the holder is known only if this thread has no second one. */
    private static @Nullable ConnectionHolder holderOf(SpringTransaction transaction) {
        TransactionMark mark = transaction.mark();
        if (mark != null) {
            return mark.holder instanceof ConnectionHolder holder ? holder : null;
        }
        List<ConnectionHolder> unmarked =
                List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet()).stream()
                        .flatMap(key -> key instanceof DataSource source
                                        && BoundResources.peek(source) instanceof ConnectionHolder holder
                                        && isOfUnannounced(source, holder)
                                ? Stream.of(holder)
                                : Stream.empty())
                        .toList();
        return unmarked.size() == 1 ? unmarked.getFirst() : null;
    }

    /** {@code JdbcTemplate} and the manager of JDBC both synchronize their holders. The manager of JPA does not. */
    private static boolean isOfUnannounced(DataSource source, ConnectionHolder holder) {
        return !(holder instanceof OtherDataSource
                        || holder instanceof ThreadBoundConnection
                        || holder instanceof PlainConnection)
                && TransactionMark.of(holder) == null
                && (!holder.isSynchronizedWithTransaction() || new JdbcManager(source).hasTransaction());
    }

    /** Whether a local manager of JDBC has begun a transaction on a joining source. A step's holder does not count. */
    static boolean hasLocalTransactionOnJoiningSource() {
        return List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet()).stream()
                .anyMatch(key -> key instanceof JoiningSource source
                        && BoundResources.peek(source) instanceof ConnectionHolder holder
                        && holder.getClass() == ConnectionHolder.class
                        && new JdbcManager(source).hasTransaction());
    }

    /** Only a manager may ask a holder whether it has a transaction. */
    @SuppressWarnings("serial")
    private static final class JdbcManager extends DataSourceTransactionManager {
        JdbcManager(DataSource source) {
            super(source);
        }

        boolean hasTransaction() {
            return isExistingTransaction(doGetTransaction());
        }
    }

    /** The transaction may be on a joining source for this pool, or on the pool of this joining source. */
    private static DataSource keyOf(DataSource source) {
        DataSource key = DataSourceKeys.of(source);
        if (isOpenOn(key)) {
            return key;
        }
        return TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(bound -> bound instanceof DataSource other && DataSourceKeys.areTwins(key, other))
                .map(DataSource.class::cast)
                .filter(twin -> isOpenOn(twin) || BoundResources.peek(key) == null)
                .findFirst()
                .orElse(key);
    }

    private static boolean isOpenOn(DataSource key) {
        if (!(BoundResources.peek(key) instanceof ConnectionHolder holder)) {
            return false;
        }
        TransactionMark mark = TransactionMark.of(holder);
        return holder instanceof ThreadBoundConnection || (mark != null && !mark.hasEnded());
    }

    private static boolean holds(ConnectionHolder holder, Connection connection) {
        return DataSourceUtils.getTargetConnection(holder.getConnection())
                .equals(DataSourceUtils.getTargetConnection(connection));
    }
}
