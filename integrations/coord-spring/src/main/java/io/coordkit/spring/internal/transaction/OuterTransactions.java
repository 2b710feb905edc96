package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.spring.internal.entities.CallerEntities;
import io.coordkit.spring.internal.entities.ViewSessions;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The transactions that a thread already has when Coordkit begins one. They pause meanwhile. Spring would let the work
 * join one of another database, which can roll back after Coordkit's row has committed. Not thread-safe.
 */
final class OuterTransactions implements AutoCloseable {
    static final boolean HAS_JTA =
            ClassUtils.isPresent("jakarta.transaction.TransactionManager", OuterTransactions.class.getClassLoader());

    static final boolean HAS_HIBERNATE = ManagedTransactions.isHibernatePresent();

    private final boolean isSynchronized = TransactionSynchronizationManager.isSynchronizationActive();
    private final List<TransactionSynchronization> callbacks =
            isSynchronized ? TransactionSynchronizationManager.getSynchronizations() : List.of();
    private final boolean isActive = TransactionSynchronizationManager.isActualTransactionActive();
    private final boolean isReadOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    private final @Nullable String name = TransactionSynchronizationManager.getCurrentTransactionName();
    private final @Nullable Integer isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
    private final Map<Object, Object> resources = new HashMap<>();
    private final BoundResources hidden = new BoundResources();
    private Collection<Object> bound = List.of();

    /** Of the component that begins the new transaction. */
    private final boolean isOfStarter;

    /** The data source of the new transaction, if it may take part in JTA. */
    private @Nullable DataSource enlisting;

    private OuterTransactions(boolean isOfStarter) {
        this.isOfStarter = isOfStarter;
    }

    /** Runs a new transaction, which has nothing in common with the outer ones. */
    static void runApart(
            DataSource source,
            Optional<ManagedTransactions> manager,
            boolean isOfStarter,
            ApplicationFramework.Transaction transaction)
            throws SQLException {
        OuterTransactions outer = new OuterTransactions(isOfStarter);
        outer.refuseNesting();
        if (HAS_JTA && !transaction.isByUrl() && JtaTransactions.mayEnlist(source)) {
            JtaTransactions.requireNone();
            outer.enlisting = source;
        }
        try (outer) {
            outer.suspend();
            if (manager.isPresent()) {
                manager.get().run(source, transaction, outer);
            } else {
                ThreadBoundConnection.run(source, transaction, outer);
            }
        }
    }

    /** Suspends the transactions, and hides all resources, so that the thread looks like a new one to Spring. */
    static OuterTransactions hideAll() {
        OuterTransactions outer = new OuterTransactions(false);
        outer.suspend();
        try {
            if (HAS_JTA) {
                JtaTransactions.suspend(outer.hidden);
            }
            DynamicDataSources.suspend(outer.hidden);
            outer.bound = outer.hidden.hideAll();
            return outer;
        } catch (RuntimeException | LinkageError e) {
            outer.close();
            throw e;
        }
    }

    /** Suspends the callbacks, and lets joining sources lend anew. Code in a body can still use the other connections. */
    static OuterTransactions pauseForBody() {
        OuterTransactions outer = new OuterTransactions(false);
        outer.suspend();
        List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet()).stream()
                .filter(key -> key instanceof DataSource source
                        && JoiningSource.behind(source).isPresent())
                .forEach(key -> outer.hidden.replace(key, null));
        return outer;
    }

    /** As {@link #hideAll}, for local work. */
    static ApplicationFramework.Suspension suspendAll(Optional<ManagedTransactions> manager) {
        OuterTransactions outer = hideAll();
        Collection<Object> bound = outer.bound;
        List<CallerEntities> entities;
        try {
            entities = HAS_HIBERNATE ? CallerEntities.watch(bound) : List.of();
        } catch (RuntimeException | LinkageError e) {
            outer.close();
            throw e;
        }
        return new ApplicationFramework.Suspension() {
            private boolean isCommitted;
            private boolean isOverdue;

            // Without a manager of JDBC or JPA, JTA or another library may have a transaction on the data source.
            @Override
            public boolean isComplete() {
                return manager.isPresent();
            }

            @Override
            public boolean mayBorrow() {
                return HAS_HIBERNATE && !outer.isActive && entities.stream().anyMatch(CallerEntities::mayBorrow);
            }

            @Override
            public void returnIdleConnections() {
                if (!outer.isActive && !outer.isSynchronized && HAS_HIBERNATE) {
                    ViewSessions.returnIdleConnections(bound);
                }
            }

            @Override
            public void beforeRetry() {
                for (CallerEntities each : entities) {
                    each.discardChanges();
                }
            }

            @Override
            public void markCommitted() {
                isCommitted = true;
            }

            @Override
            public void markOverdue() {
                isOverdue = true;
            }

            @Override
            public void close() {
                try {
                    outer.close();
                } finally {
                    for (CallerEntities each : entities) {
                        each.update(isCommitted, !isOverdue);
                    }
                }
            }
        };
    }

    /** Only components of the starter refuse nesting. Those that the application has built itself allow it. */
    private void refuseNesting() {
        for (TransactionSynchronization each : callbacks) {
            if (isOfStarter && each instanceof TransactionBoundary open && open.refusesNesting()) {
                throw open.forbidden(
                        "This call would commit on its own, and be repeated with the step or the work around"
                                + " it. Keep the outbox on the data source of that step or work, so that the call"
                                + " joins its transaction");
            }
        }
    }

    private void suspend() {
        ofApplication().forEach(TransactionSynchronization::suspend);
        TransactionSynchronizationManager.clear();
        if (isActive) {
            resources.putAll(TransactionSynchronizationManager.getResourceMap());
            resources.values().removeIf(each -> !isInTransaction(each));
        }
        if (!isSynchronized) { // listeners of an ended transaction run, and its resources would commit nothing
            resources.keySet().forEach(key -> hidden.replace(key, null));
        }
    }

    /** Coordkit's own callback would refuse to pause. But a call that cannot join commits on its own. */
    private Stream<TransactionSynchronization> ofApplication() {
        return callbacks.stream().filter(each -> !(each instanceof TransactionBoundary));
    }

    /** The manager of JPA does not mark the connection that it shows. */
    static boolean isInTransaction(@Nullable Object resource) {
        if (resource instanceof OtherDataSource) {
            return false;
        }
        return resource instanceof ConnectionHolder
                || (resource instanceof ResourceHolderSupport holder && holder.isSynchronizedWithTransaction());
    }

    /** Rejects each use of the outer resources that the new transaction has not replaced, and of JTA. */
    void refuseUse(BoundResources duringWork, ApplicationFramework.Transaction transaction) {
        if (HAS_JTA) {
            JtaTransactions.exclude(duringWork, enlisting, transaction);
        }
        long databases = resources.values().stream()
                .filter(ConnectionHolder.class::isInstance)
                .count();
        if (isReadOnly && databases == 1) {
            return; // the only outer transaction has nothing to roll back
        }
        resources.forEach((key, resource) -> {
            if (resource.equals(
                    TransactionSynchronizationManager.getResourceMap().get(key))) {
                duringWork.beforeUse(key, () -> {
                    throw TransactionBoundary.forbidden(
                            transaction,
                            "This code would join the open transaction of another transaction manager,"
                                    + " which does not commit together with Coordkit's row. Open the outbox on that"
                                    + " manager's data source, or use that database outside of once and inTransaction");
                });
            }
        });
    }

    @Override
    public void close() {
        try {
            hidden.close();
        } finally {
            resume();
        }
    }

    private void resume() {
        TransactionSynchronizationManager.clear();
        TransactionSynchronizationManager.setActualTransactionActive(isActive);
        TransactionSynchronizationManager.setCurrentTransactionReadOnly(isReadOnly);
        TransactionSynchronizationManager.setCurrentTransactionName(name);
        TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(isolation);
        if (isSynchronized) {
            TransactionSynchronizationManager.initSynchronization();
            ofApplication().forEach(TransactionSynchronization::resume);
            callbacks.forEach(TransactionSynchronizationManager::registerSynchronization);
        }
    }
}
