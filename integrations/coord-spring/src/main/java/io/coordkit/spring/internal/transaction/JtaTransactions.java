package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.DriverTypes;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Keeps Coordkit's transactions apart from those of Spring's manager for JTA. Hiding Spring's resources is not enough,
 * because a pool asks JTA itself, and then lends the connection of the thread's transaction. Needs
 * {@code jakarta.transaction-api}.
 */
final class JtaTransactions {
    private static final String INSIDE_WORK =
            "A JTA transaction is not allowed in a transaction that Coordkit runs, because it"
                    + " would commit on its own. Use the connection that Coordkit passes, or a JdbcTemplate outside of"
                    + " @Transactional. If the method only reads, mark it as readOnly";
    private static final String AROUND_WORK =
            "Coordkit cannot begin a transaction inside one of JtaTransactionManager. Make this"
                    + " call outside of that transaction";

    /** These classes never enlist a connection. Their subclasses may. */
    private static final List<String> LOCAL_SOURCES = List.of(
            "com.zaxxer.hikari.HikariDataSource",
            "com.alibaba.druid.pool.DruidDataSource",
            "org.apache.commons.dbcp2.BasicDataSource",
            "org.apache.tomcat.jdbc.pool.DataSource",
            "org.springframework.jdbc.datasource.DriverManagerDataSource");

    private JtaTransactions() {}

    private static Stream<TransactionManager> managers() {
        return ApplicationManagers.beansOfAllApplications(PlatformTransactionManager.class)
                .flatMap(bean -> DataSourceKeys.target(bean) instanceof JtaTransactionManager jta
                        ? Stream.ofNullable(jta.getTransactionManager())
                        : Stream.empty());
    }

    /** Whether the application uses JTA, and this data source may take part in it. */
    static boolean mayEnlist(DataSource source) {
        return managers().findAny().isPresent() && LOCAL_SOURCES.stream().noneMatch(type -> isOrWraps(source, type));
    }

    /** Returns the connection that the data source lends in this thread's transaction, if it takes part in that. */
    static Optional<Connection> enlisted(DataSource source) {
        if (!mayEnlist(source)) {
            return Optional.empty();
        }
        Connection connection = DataSourceUtils.getConnection(source); // Spring closes it with the transaction
        try {
            connection.createStatement().close(); // some pools enlist only now
            return connection.getAutoCommit() ? Optional.empty() : Optional.of(connection);
        } catch (SQLException e) {
            throw new CannotGetJdbcConnectionException(
                    "The JTA transaction got no connection. Check that the database is up, that the pool is large enough, and that the transaction has not timed out",
                    e);
        }
    }

    /** Call this before Coordkit begins a transaction on a data source that {@link #mayEnlist}. */
    static void requireNone() {
        if (isActive()) {
            throw new IllegalStateException(AROUND_WORK);
        }
    }

    /**
     * Keeps JTA out of a transaction, if the application uses JTA.
     *
     * @param enlisting the transaction's data source, if it {@link #mayEnlist}
     */
    static void exclude(
            BoundResources duringWork, @Nullable DataSource enlisting, ApplicationFramework.Transaction transaction) {
        if (managers().findAny().isPresent()) {
            Optional<DataSource> source = Optional.ofNullable(enlisting)
                    .map(DataSourceKeys::of)
                    .or(() -> Exclusion.current().flatMap(Exclusion::enlisting));
            duringWork.replace(Exclusion.class, new Exclusion(source, transaction));
        }
    }

    private record Exclusion(Optional<DataSource> enlisting, ApplicationFramework.Transaction transaction) {
        static Optional<Exclusion> current() {
            return Optional.ofNullable((Exclusion) TransactionSynchronizationManager.getResource(Exclusion.class));
        }

        private void refuse() {
            throw TransactionBoundary.forbidden(transaction, INSIDE_WORK);
        }

        /**
         * Even a query would enlist Coordkit's connection, and JTA would then commit the earlier writes. So until the
         * read-only transaction ends, Spring lends a connection whose calls suspend that transaction.
         */
        static void keepConnectionOutUntilEnd(DataSource source) {
            BoundResources hidden = new BoundResources();
            if (BoundResources.peek(source) instanceof ConnectionHolder holder) {
                hidden.replace(source, new ThreadBoundConnection(outsideJta(Connection.class, holder.getConnection())));
            }
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    hidden.close();
                }
            });
        }
    }

    /** Wraps a connection or a statement. */
    private static <T> T outsideJta(Class<T> type, Object target) {
        ProxyFactory factory = new ProxyFactory(type, (MethodInterceptor) call -> {
            try (BoundResources hidden = new BoundResources()) {
                suspend(hidden);
                Object answer = call.proceed();
                Class<?> returned = call.getMethod().getReturnType();
                return answer != null && Statement.class.isAssignableFrom(returned)
                        ? outsideJta(returned, answer)
                        : answer;
            }
        });
        factory.setTarget(target);
        return type.cast(factory.getProxy(JtaTransactions.class.getClassLoader()));
    }

    private static boolean isOrWraps(DataSource source, String type) {
        try {
            return DriverTypes.unwrap(source, type)
                    .filter(pool -> ClassUtils.getUserClass(pool.target()) == pool.type())
                    .isPresent();
        } catch (SQLException | RuntimeException e) { // wrappers throw anything
            return false;
        }
    }

    /** Whether this thread has a JTA transaction that has not begun to end. */
    private static boolean isActive() {
        return managers().anyMatch(manager -> {
            try {
                int status = manager.getStatus();
                return status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK;
            } catch (SystemException e) {
                throw new TransactionSystemException("The status of the JTA transaction could not be read", e);
            }
        });
    }

    /** Returns a listener that rejects a writing transaction of this manager for JTA inside one of Coordkit. */
    static Optional<TransactionExecutionListener> listenerFor(PlatformTransactionManager candidate) {
        if (!(candidate instanceof JtaTransactionManager)) {
            return Optional.empty();
        }
        return Optional.of(new TransactionExecutionListener() {
            @Override
            public void beforeBegin(TransactionExecution next) {
                if (next.isReadOnly()) {
                    return;
                }
                Exclusion.current().ifPresent(Exclusion::refuse);
            }

            @Override
            public void afterBegin(TransactionExecution begun, @Nullable Throwable failure) {
                if (failure == null && TransactionSynchronizationManager.isSynchronizationActive()) {
                    Exclusion.current().flatMap(Exclusion::enlisting).ifPresent(Exclusion::keepConnectionOutUntilEnd);
                }
            }
        });
    }

    /** Suspends this thread's transaction until {@code hidden} closes. */
    static void suspend(BoundResources hidden) {
        managers().forEach(manager -> suspend(manager, hidden));
    }

    private static void suspend(TransactionManager manager, BoundResources hidden) {
        try {
            if (manager.getTransaction() != null) {
                Transaction suspended = manager.suspend();
                hidden.atClose(() -> resume(manager, suspended));
            }
        } catch (SystemException e) {
            throw new TransactionSystemException("The caller's JTA transaction could not be suspended", e);
        }
    }

    private static void resume(TransactionManager manager, Transaction suspended) {
        try {
            manager.resume(suspended);
        } catch (InvalidTransactionException | SystemException e) {
            throw new TransactionSystemException("The caller's JTA transaction could not be resumed", e);
        }
    }
}
