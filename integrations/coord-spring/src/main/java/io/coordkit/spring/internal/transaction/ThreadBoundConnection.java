package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoiningSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The connection of a transaction that Coordkit runs, where no manager has bound it. {@code JdbcTemplate}, MyBatis and
 * jOOQ simply use it. A manager that is no bean fails: JPA refuses to begin, and this connection refuses to commit.
 * Not thread-safe.
 */
class ThreadBoundConnection extends ConnectionHolder {
    ThreadBoundConnection(Connection lent) {
        super(lent);
    }

    /** Returns a holder whose transaction a manager of JDBC joins, although one of JPA has begun it. */
    static ThreadBoundConnection joinable(Connection lent) {
        ThreadBoundConnection shared = new ThreadBoundConnection(lent);
        shared.setTransactionActive(true);
        return shared;
    }

    /** A joining source and its pool are one database, so repositories on either get the connection. */
    static void bindTwins(DataSource key, Connection lent, BoundResources bound) {
        Stream.concat(
                        Stream.of(JoiningSource.poolOf(key)),
                        ApplicationManagers.beansOfAllApplications(DataSource.class))
                .filter(other -> DataSourceKeys.areTwins(key, other))
                .distinct()
                .forEach(twin -> bound.replace(twin, joinable(lent)));
    }

    /** Whether a manager that has joined wants a rollback. */
    static boolean isAnyRollbackOnly() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .anyMatch(each -> each instanceof ThreadBoundConnection shared && shared.isRollbackOnly());
    }

    /** Runs a transaction on a data source that has no manager. */
    static void run(DataSource source, ApplicationFramework.Transaction transaction, OuterTransactions outer)
            throws SQLException {
        try (BoundResources hidden = new BoundResources()) {
            hidden.replace(
                    DataSourceKeys.of(source), null); // a transaction-aware source would lend the outer connection
            runOnLent(source, transaction, outer);
        }
    }

    private static void runOnLent(
            DataSource source, ApplicationFramework.Transaction transaction, OuterTransactions outer)
            throws SQLException {
        transaction.onLentConnection(lent -> {
            try (BoundResources bound = new BoundResources()) {
                DataSource key = DataSourceKeys.of(source);
                bound.replace(key, new ThreadBoundConnection(lent));
                bindTwins(key, lent, bound);
                outer.refuseUse(bound, transaction);
                if (transaction.isByUrl()) {
                    ApplicationManagers.ofAllApplications()
                            .forEach(manager -> refuseSecondPool(manager, transaction, bound));
                }
                OtherDataSource.watchAll(bound, transaction);
                RetriedMethods.watch(bound, transaction);
                transaction.runAndCommit();
            }
        });
    }

    /** With one database behind two pools, the application's writes only seem to be a part of the transaction. */
    private static void refuseSecondPool(
            ManagedTransactions manager, ApplicationFramework.Transaction transaction, BoundResources bound) {
        manager.keys()
                .filter(key ->
                        !TransactionSynchronizationManager.getResourceMap().containsKey(key))
                .forEach(key -> bound.beforeUse(key, () -> {
                    if (OtherDataSource.isSameDatabase(transaction, manager.source())) {
                        throw TransactionBoundary.forbidden(
                                transaction,
                                "This code uses the application's DataSource, but Coordkit has opened that"
                                        + " database by its JDBC URL. So the two would not commit together. In the"
                                        + " coordkit properties, write app:database in place of that URL");
                    }
                }));
    }
}
