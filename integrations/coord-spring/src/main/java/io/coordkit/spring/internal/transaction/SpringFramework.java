package io.coordkit.spring.internal.transaction;

import io.coordkit.StepHook;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.logging.LogContext;
import io.coordkit.spring.internal.entities.WaitingCaller;
import io.coordkit.spring.internal.fresh.SessionCaches;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Spring, as the runner of the application's code sees it. Every component loads this class, also if Spring or
 * {@code spring-jdbc} is absent. So it leaves their types to other classes. Thread-safe.
 */
public class SpringFramework implements ApplicationFramework {
    private static final boolean HAS_CONTEXT = isPresent("org.springframework.scheduling.annotation.Async");
    private static final boolean HAS_TRANSACTIONS =
            isPresent("org.springframework.transaction.support.TransactionSynchronizationManager");
    static final boolean HAS_JDBC = HAS_CONTEXT && isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

    /** Called by {@link ServiceLoader}. */
    public SpringFramework() {}

    private static boolean isPresent(String type) {
        try {
            Class.forName(type, false, SpringFramework.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }

    protected final boolean hasJdbc() {
        return HAS_JDBC;
    }

    /** Returns the manager for a data source. By default, the running applications are asked. Needs {@link #hasJdbc}. */
    protected Optional<ManagedTransactions> managerOf(DataSource source) {
        return ApplicationManagers.ofAnyApplication(source);
    }

    /** Whether the starter has opened the component on a data source of the application. */
    protected boolean isOfStarter() {
        return false;
    }

    @Override
    public void run(DataSource source, Transaction transaction) throws SQLException {
        if (HAS_JDBC) {
            OuterTransactions.runApart(source, managerOf(source), isOfStarter(), transaction);
        } else {
            ApplicationFramework.super.run(source, transaction);
        }
    }

    @Override
    public <T> T serve(DataSource source, String participant, Supplier<T> work) {
        Optional<ApplicationManagers> owner =
                HAS_JDBC && !LogContext.currentTrace().isEmpty()
                        ? ApplicationManagers.ownerOf(source)
                        : Optional.empty();
        return owner.isPresent() ? owner.get().observe(participant, work) : work.get();
    }

    @Override
    public Optional<StepHook> hook(DataSource source) {
        return HAS_JDBC
                ? ApplicationManagers.ownerOf(source).flatMap(owner -> owner.hook.admitted())
                : Optional.empty();
    }

    @Override
    public Runnable hideTransaction() {
        return HAS_JDBC && transaction().isPresent() ? OuterTransactions.hideAll()::close : () -> {};
    }

    @Override
    public Suspension suspend(DataSource source) {
        return HAS_JDBC ? OuterTransactions.suspendAll(managerOf(source)) : ApplicationFramework.super.suspend(source);
    }

    @Override
    public <T> T awaitLocalWork(Supplier<T> localWork, Function<Supplier<T>, T> otherThread) {
        return HAS_JDBC && OuterTransactions.HAS_HIBERNATE
                ? WaitingCaller.await(localWork, otherThread)
                : otherThread.apply(localWork);
    }

    @Override
    public void afterLock(String lock, long grantedAt) {
        if (HAS_JDBC) {
            SessionCaches.renew(lock, grantedAt);
        }
    }

    @Override
    public void requireSynchronous(String name, Object code, Class<?> type) {
        if (HAS_CONTEXT) {
            AsyncBeans.refuse(name, code, type);
        }
    }

    @Override
    public Optional<ThreadTransaction> transaction() {
        return HAS_TRANSACTIONS ? SpringTransaction.current() : Optional.empty();
    }

    @Override
    public Optional<ThreadTransaction> transactionOn(DataSource source) {
        return HAS_JDBC ? BoundConnections.transactionOn(source) : Optional.empty();
    }

    @Override
    public void commitLateWrites() {
        if (HAS_JDBC) {
            BoundConnections.commitLateWrites();
        }
    }

    @Override
    public boolean hasEnded(DataSource source) {
        return HAS_JDBC && BoundConnections.hasEnded(source);
    }

    @Override
    public Optional<Connection> takeEnded(DataSource source) {
        return hasEnded(source)
                ? BoundConnections.takeEnded(
                        source,
                        managerOf(source)
                                .filter(ManagedTransactions::keepsOwnConnection)
                                .isPresent())
                : Optional.empty();
    }

    @Override
    public void requireNotEnded(DataSource source, Connection connection) {
        if (HAS_JDBC) {
            BoundConnections.requireNotEnded(source, connection);
        }
    }

    @Override
    public Body enter(OwnTransaction body) {
        return HAS_JDBC ? BodySynchronization.enter(body) : ApplicationFramework.super.enter(body);
    }
}
