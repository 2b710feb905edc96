package io.coordkit.spring.internal.transaction;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.sql.SqlFailureKind;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/**
 * Runs Coordkit's transactions with one manager of the application. If possible, the manager finds Coordkit's connection
 * bound to the thread, and begins on that. Needs {@code spring-jdbc}. Thread-safe.
 */
public final class ManagedTransactions {
    private static final String CONFLICT = "40001";

    /** Spring does not translate this exception if a service uses the entity manager directly. */
    private static final String OPTIMISTIC = "jakarta.persistence.OptimisticLockException";

    private final PlatformTransactionManager manager;
    private final DataSource source;
    private final Optional<HibernateSessions> sessions;
    private final boolean hasOtherManagers;
    private final boolean hasHibernate;

    /** True for JPA. Other managers keep the state of their transaction in the holder, so it cannot be replaced. */
    private final boolean onlyShowsConnection;

    /** @param source the one under which the manager binds its connection */
    ManagedTransactions(PlatformTransactionManager manager, DataSource source, ListableBeanFactory beans) {
        this(manager, source, beans, true);
    }

    /** Creates a manager for a data source that has none. */
    ManagedTransactions(DataSource source, ListableBeanFactory beans) {
        this(ManagerListeners.watched(new DataSourceTransactionManager(source)), source, beans, false);
    }

    private ManagedTransactions(
            PlatformTransactionManager manager, DataSource source, ListableBeanFactory beans, boolean isBean) {
        this.manager = manager;
        this.source = source;
        this.onlyShowsConnection =
                !isOnlyJdbc() && DataSourceKeys.ofManager(manager).isPresent();
        this.hasHibernate = isHibernatePresent();
        this.sessions = hasHibernate ? HibernateSessions.of(DataSourceKeys.target(manager), beans) : Optional.empty();
        this.hasOtherManagers = BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                                beans, PlatformTransactionManager.class, true, false)
                        .length
                > (isBean ? 1 : 0);
    }

    /**
     * Begins a transaction, to see whose connection the manager shares.
     *
     * @param chosen null for the data source of the manager
     * @throws ConfigurationException if the guard could not write in the manager's transactions
     */
    public static ManagedTransactions checked(
            String participant,
            PlatformTransactionManager manager,
            @Nullable DataSource chosen,
            ListableBeanFactory beans) {
        if (DataSourceKeys.target(manager) instanceof JoiningManager) {
            DataSource source =
                    chosen == null ? beans.getBeanProvider(DataSource.class).getIfUnique() : chosen;
            if (source == null || JoiningSource.behind(source).isEmpty()) {
                throw new ConfigurationException("Participant '" + participant + "' cannot start. Its transaction"
                        + " manager serves the databases of two-phase commit. Name one of their beans by dataSource"
                        + " of @Participant, or another manager by transactionManager");
            }
            return new ManagedTransactions(manager, DataSourceKeys.of(source), beans);
        }
        List<DataSource> shared = Objects.requireNonNull(template(manager).execute(status -> {
            Stream<?> candidates = chosen == null
                    ? TransactionSynchronizationManager.getResourceMap().keySet().stream()
                    : Stream.of(DataSourceKeys.of(chosen));
            return candidates
                    .filter(DataSource.class::isInstance)
                    .map(DataSource.class::cast)
                    .filter(each -> holder(each).isPresent())
                    .toList();
        }));
        if (shared.size() != 1) {
            throw new ConfigurationException("Participant '" + participant + "' cannot start. " + notShared(manager)
                    + ", and name it by transactionManager and dataSource of @Participant");
        }
        return new ManagedTransactions(manager, shared.get(0), beans);
    }

    /** {@code DataSourceUtils} would silently open a second connection if the manager shares none. */
    private static Optional<ConnectionHolder> holder(DataSource source) {
        return TransactionSynchronizationManager.isSynchronizationActive()
                        && TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder
                ? Optional.of(holder)
                : Optional.empty();
    }

    private static String notShared(PlatformTransactionManager manager) {
        return "Its " + manager.getClass().getSimpleName() + " does not share a connection of the data"
                + " source, so Coordkit's row and your writes would not commit together. Use a"
                + " JdbcTransactionManager, or a"
                + " JpaTransactionManager with Hibernate's dialect, for that data source";
    }

    private static TransactionTemplate template(PlatformTransactionManager manager) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return template;
    }

    static boolean isHibernatePresent() {
        return Stream.of("org.hibernate.Session", "org.springframework.orm.jpa.JpaTransactionManager")
                .allMatch(type -> ClassUtils.isPresent(type, ManagedTransactions.class.getClassLoader()));
    }

    public DataSource source() {
        return source;
    }

    boolean isOnlyJdbc() {
        return DataSourceKeys.target(manager) instanceof DataSourceTransactionManager;
    }

    /** Whether the manager can never begin on a connection of Coordkit. */
    boolean keepsOwnConnection() {
        return !isOnlyJdbc() && !isJoining() && sessions.isEmpty();
    }

    private boolean isJoining() {
        return DataSourceKeys.target(manager) instanceof JoiningManager;
    }

    /** The keys under which the manager binds its resources. */
    Stream<Object> keys() {
        return manager instanceof ResourceTransactionManager known
                ? Stream.of(source, known.getResourceFactory()).distinct()
                : Stream.of(source);
    }

    /** @param ofPart differs from the manager's data source by proxies at most */
    void run(DataSource ofPart, ApplicationFramework.Transaction transaction, OuterTransactions outer)
            throws SQLException {
        try (BoundResources bound = new BoundResources()) {
            bound.replace(source, null);
            if (isOnlyJdbc()) {
                transaction.onLentConnection(lent -> {
                    bound.replace(source, new ConnectionHolder(lent));
                    execute(ofPart, transaction, outer, lent);
                });
            } else if (isJoining()) {
                unlessEntitiesAreLost(
                        TransactionSynchronizationManager.getResourceMap().keySet().stream(),
                        () -> transaction.onLentConnection(lent -> execute(ofPart, transaction, outer, lent)));
            } else if (sessions.isPresent() && !sessions.get().isOpenInView()) {
                transaction.onLentConnection(
                        lent -> sessions.get().run(lent, () -> execute(ofPart, transaction, outer, lent)));
            } else {
                unlessEntitiesAreLost(
                        keys(),
                        () -> transaction.onFrameworkConnection(
                                () -> execute(ofPart, transaction, outer, null),
                                () -> AttemptWithoutManager.commits(this, ofPart, transaction)));
            }
        }
    }

    /** A rollback detaches the entities of a request. A retry would then commit without the work's changes to them. */
    private void unlessEntitiesAreLost(Stream<Object> keys, StepSynchronization.Part transaction) throws SQLException {
        boolean hasEntities = hasHibernate && keys.toList().stream().anyMatch(HibernateSessions::hasEntitiesInView);
        try {
            transaction.run();
        } catch (SQLException | RuntimeException e) {
            if (hasEntities && SqlFailureKind.of(e) == SqlFailureKind.CONFLICT) {
                throw new SQLTransactionRollbackException(
                        "Another transaction was in the way. The work is not repeated, because the rollback"
                                + " has detached the entities of this request. Repeat the request, or set"
                                + " spring.jpa.open-in-view=false",
                        "40000",
                        e);
            }
            throw e;
        }
    }

    /** @param ofCoordkit null if the manager borrows the connection */
    private boolean execute(
            DataSource ofPart,
            ApplicationFramework.Transaction transaction,
            OuterTransactions outer,
            @Nullable Connection ofCoordkit)
            throws SQLException {
        StepSynchronization step = new StepSynchronization(transaction, !isOnlyJdbc() && !isJoining());
        Connection joined = isJoining() ? ofCoordkit : null;
        try (BoundResources duringWork = new BoundResources()) {
            (joined == null ? template(manager) : new JoiningManager.OnStep(manager, transaction.own(), joined))
                    .executeWithoutResult(status -> step.run(status, () -> {
                        if (joined != null) {
                            duringWork.replace(source, ThreadBoundConnection.joinable(joined));
                        }
                        Connection ofManager = holder(source)
                                .orElseThrow(() ->
                                        new ConfigurationException("The transaction cannot run. " + notShared(manager)))
                                .getConnection();
                        TransactionSynchronizationManager.registerSynchronization(new TransactionBoundary(
                                transaction, ofManager, duringWork, keys().toList(), hasOtherManagers));
                        Connection lent = ofCoordkit != null ? ofManager : transaction.adopt(ofManager);

                        if (onlyShowsConnection) {
                            duringWork.replace(source, ThreadBoundConnection.joinable(lent));
                        }
                        if (!source.equals(DataSourceKeys.of(ofPart))) {
                            duringWork.replace(DataSourceKeys.of(ofPart), new ThreadBoundConnection(lent));
                        }
                        ThreadBoundConnection.bindTwins(source, lent, duringWork);
                        outer.refuseUse(duringWork, transaction);
                        OtherDataSource.watchAll(duringWork, transaction);
                        RetriedMethods.watch(duringWork, transaction);
                    }));
            return true;
        } catch (RuntimeException reported) {
            RuntimeException failure = step.firstFailure(reported);
            if (isConflictWithoutSql(failure)) {
                throw new SQLTransactionRollbackException(
                        "Another transaction was in the way: " + failure, CONFLICT, failure);
            }
            throw failure;
        }
    }

    /** An {@link SQLException} speaks for itself. Spring would also take a commit in the middle for a conflict. */
    private static boolean isConflictWithoutSql(Throwable failure) {
        return SqlFailureKind.cause(failure).isEmpty()
                && Causes.chain(failure)
                        .anyMatch(cause -> cause instanceof ConcurrencyFailureException
                                || cause.getClass().getName().equals(OPTIMISTIC));
    }
}
