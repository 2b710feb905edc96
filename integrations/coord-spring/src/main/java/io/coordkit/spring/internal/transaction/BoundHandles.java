package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.spring.internal.entities.ViewSessions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Unbinds the handles of a two-phase body. If {@code run} is called inside any Spring transaction, {@code JdbcTemplate}
 * and MyBatis bind their connection until that transaction ends. But a handle works only until its body ends.
 */
final class BoundHandles {
    private BoundHandles() {}

    /** With open-in-view, Hibernate would keep a handle after the body, or bring a pool's connection into it. */
    static void returnIdleConnections() {
        if (OuterTransactions.HAS_HIBERNATE) {
            ViewSessions.returnIdleConnections(
                    TransactionSynchronizationManager.getResourceMap().values());
        }
    }

    /** @param flushes whether to send the statements that MyBatis has batched */
    static void release(boolean flushes) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || boundKeys().stream().noneMatch(BoundHandles::hasHandle)) {
            return;
        }
        List<TransactionSynchronization> others =
                new ArrayList<>(TransactionSynchronizationManager.getSynchronizations());
        List<TransactionSynchronization> owners = others.stream()
                .filter(each -> isOfDataAccess(each) && ownsHandle(each))
                .toList();
        others.removeAll(owners);
        TransactionSynchronizationManager.clearSynchronization();
        TransactionSynchronizationManager.initSynchronization();
        others.forEach(TransactionSynchronizationManager::registerSynchronization);
        try {
            if (flushes) {
                owners.forEach(owner -> owner.beforeCommit(false));
            }
        } finally {
            owners.forEach(TransactionSynchronization::beforeCompletion);
            owners.forEach(owner -> owner.afterCompletion(TransactionSynchronization.STATUS_UNKNOWN));
        }
    }

    /** Whether the callback only manages a connection or a session. */
    static boolean isOfDataAccess(TransactionSynchronization callback) {
        return Stream.of("org.springframework.jdbc.", "org.mybatis.spring.")
                .anyMatch(callback.getClass().getName()::startsWith);
    }

    /** A callback shows its resource only by unbinding it while it is suspended. */
    private static boolean ownsHandle(TransactionSynchronization callback) {
        Set<Object> keys = boundKeys();
        keys.removeIf(key -> !hasHandle(dataSourceOf(key)));
        callback.suspend();
        boolean owns = !boundKeys().containsAll(keys);
        callback.resume();
        return owns;
    }

    private static Set<Object> boundKeys() {
        return new HashSet<>(TransactionSynchronizationManager.getResourceMap().keySet());
    }

    /** MyBatis binds its session under its factory. */
    private static Object dataSourceOf(Object key) {
        try {
            return new DriverTypes.Unwrapped(key.getClass(), key).call("getConfiguration.getEnvironment.getDataSource");
        } catch (ReflectiveOperationException | RuntimeException otherKey) {
            return key;
        }
    }

    private static boolean hasHandle(Object key) {
        return key instanceof DataSource source
                && JoiningSource.behind(source).isPresent()
                && BoundResources.peek(source) instanceof ConnectionHolder holder
                && holder.getConnectionHandle() != null
                && JoiningSource.handleBehind(holder.getConnection()).isPresent();
    }
}
