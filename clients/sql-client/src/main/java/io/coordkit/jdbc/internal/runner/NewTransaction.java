package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.budget.BudgetPermit;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.FrameworkConnectionTimeout;
import io.coordkit.jdbc.internal.SameDatabase;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.jdbc.internal.choice.Fact;
import io.coordkit.jdbc.internal.choice.Facts;
import io.coordkit.jdbc.internal.search.CallerConnections;
import io.coordkit.jdbc.internal.search.ConnectionSearch;
import io.coordkit.jdbc.internal.search.WrapperTransaction;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of {@link UserCodeRunner#run}, which the framework drives. Not thread-safe. */
final class NewTransaction<T extends @Nullable Object> implements ApplicationFramework.Transaction {
    private static final Logger log = LoggerFactory.getLogger(UserCodeRunner.class);

    private final UserCodeRunner runner;
    private final String name;
    private final UserCodeRunner.Work<T> work;
    /** Null unless this is local work on the caller's thread. */
    private final @Nullable CallerConnections caller;

    /** The latest comes first. There is a second one if the first connection has refused to write. */
    private final Deque<LocalTransaction> attempts = new ArrayDeque<>(2);

    private final List<JoinedStep> steps = new ArrayList<>(1);

    private @Nullable FrameworkConnectionTimeout adopted;
    private @Nullable T result;
    private @Nullable RuntimeException abandonment;

    /** Whether the adopted connection may be back in its pool. */
    private volatile boolean isRestored;

    NewTransaction(
            UserCodeRunner runner, String name, UserCodeRunner.Work<T> work, @Nullable CallerConnections caller) {
        this.caller = caller;
        this.runner = runner;
        this.name = name;
        this.work = work;
    }

    @SuppressWarnings("NullAway") // The result is null only if the work has returned null.
    T run() throws SQLException {
        WorkGate.requireNotExpired();
        TransactionScope own = TransactionScope.ofRunner(!work.isOfCaller()); // a manager may borrow the connection
        try {
            runner.framework.run(runner.client.source(), this);
            if (caller != null && !attempts.isEmpty() && local().end().isCommitted()) {
                caller.markCommitted();
            }
            return result;
        } finally {
            own.end();
            attempts.descendingIterator()
                    .forEachRemaining(attempt -> attempt.end().runActions());
            steps.forEach(JoinedStep::ended);
        }
    }

    @Override
    public void onLentConnection(ApplicationFramework.Use use) throws SQLException {
        search().onLentConnection(session -> {
            requireSameDatabase(session.connection());
            if (takesShortcut(session)) {
                return true;
            }
            session.inTransactionOfUser(
                    work.setting(),
                    () -> untilEnded(() -> {
                        use.run(begin(session));
                        return true;
                    }));
            return true;
        });
    }

    @Override
    public void onFrameworkConnection(ApplicationFramework.Run transaction, ApplicationFramework.Run withoutManager)
            throws SQLException {
        Statements.Call<Boolean> withManager =
                () -> (work.shortcut().isPresent() && runner.executor.once(this::takesShortcut))
                        || untilEnded(transaction::commits);
        search().forManager(withManager, withoutManager::commits);
    }

    private ConnectionSearch search() {
        Facts facts = Facts.NONE.and(caller == null ? Fact.STEP : Fact.OWN_WRITES);
        return new ConnectionSearch(
                runner.executor,
                facts.and(Fact.FRAMEWORK_BORROWS_AS_CALLER, runner.framework.borrowsAsCaller()),
                caller);
    }

    private boolean takesShortcut(SqlSession session) throws SQLException {
        var shortcut = work.shortcut();
        result = shortcut.isPresent() ? shortcut.get().run(session).orElse(null) : null;
        return result != null;
    }

    private boolean untilEnded(Statements.Call<?> transaction) throws SQLException {
        try {
            transaction.run();
        } catch (SQLException | RuntimeException e) {
            if (attempts.isEmpty() || !local().end().isCommitted()) {
                rethrowOwnFailure(e);
                throw e;
            }
            // The caller would take the exception for a rollback, and might retry the work.
            log.warn("Transaction '{}': a callback has failed after the commit. The commit stays", name, e);
        } finally {
            attempts.forEach(LocalTransaction::takeBack);
        }
        if (!local().end().isCommitted()) {
            throw new TxnException(
                    "Transaction '" + name
                            + "' was rolled back by its transaction manager. Look for a callback that marks"
                            + " it as rollback-only",
                    null);
        }
        return true;
    }

    /** Frameworks wrap a failure of the commit, and drivers do not name the timeout. */
    private void rethrowOwnFailure(Exception reported) throws SQLException {
        if (!attempts.isEmpty()) {
            local().end().rethrowFailure();
        }
        if (adopted != null) {
            adopted.explainTimeout(reported);
        }
    }

    @Override
    public Connection adopt(Connection ofFramework) throws SQLException {
        if (caller != null) {
            caller.markConnected();
        }
        requireSameDatabase(ofFramework);
        FrameworkConnectionTimeout limited = runner.executor.adopt(ofFramework);
        adopted = limited;
        if (!work.setting().set().isEmpty()) {
            limited.execute(work.setting().set());
        }
        return begin(limited);
    }

    /** Scans and recovery run without the caller and the hook, so they would never find a row in another database. */
    private void requireSameDatabase(Connection connection) throws SQLException {
        if ((caller == null && !HookRunner.isInHook())
                || runner.client.sameDatabase().isReachedBy(connection)) {
            return;
        }
        String fault = " has led the data source to "
                + JdbcUrl.place(String.valueOf(connection.getMetaData().getURL()))
                + ", but Coordkit's tables are in another database. Open one kit for each tenant's database";
        if (caller != null) {
            throw new CallerConnections.WrongTables("the caller" + fault);
        }
        throw new SQLFeatureNotSupportedException("The hook" + fault);
    }

    private Connection begin(Statements sql) {
        attempts.push(new LocalTransaction(sql, name));
        steps.add(new JoinedStep(runner.client.source(), local()));
        return local().connection();
    }

    private LocalTransaction local() {
        return attempts.getFirst();
    }

    @Override
    public OwnTransaction own() {
        return steps.getLast();
    }

    @Override
    public void work() throws SQLException {
        BudgetPermit.connected();
        runner.routing.watch(local());
        JoinedStep step = steps.getLast();
        local().last(() -> step.inScope(step::check));
        try {
            step.inScope(() -> result = work.run(local()));
        } catch (SQLException | RuntimeException e) {
            if (abandonment != null) {
                throw abandonment;
            }
            throw e;
        }
        local().requireNotRolledBack();
    }

    @Override
    public void checkBeforeCommit(Runnable check) {
        local().last(check::run);
    }

    @Override
    public void beforeCommit() throws SQLException {
        local().beforeCommit();
        if (adopted != null) {
            adopted.beforeCommit();
        }
    }

    @Override
    public void allowEnd() {
        if (!attempts.isEmpty()) {
            local().end().allow();
        }
    }

    @Override
    public void ended(boolean isCommitted) {
        if (adopted != null && !attempts.isEmpty()) { // on a lent connection, Coordkit has seen the end itself
            local().end().reported(isCommitted);
            if (!isCommitted && !isRestored) {
                WrapperTransaction.enforceRollback(adopted.connection());
            }
        }
    }

    @Override
    public boolean isCommitRefused() {
        return !attempts.isEmpty() && local().end().isRefused();
    }

    @Override
    public boolean isCommitInDoubt() {
        return !attempts.isEmpty() && local().end().isInDoubt();
    }

    @Override
    public void restore() {
        if (adopted != null) {
            attempts.forEach(LocalTransaction::takeBack);
            adopted.reset(work.setting());
            adopted.restore();
            isRestored = true;
        }
    }

    @Override
    public void runAndCommit() throws SQLException {
        work();
        local().takeBack(); // other threads of the code may still run statements
        beforeCommit();
        allowEnd();
        local().endsBy("commit");
    }

    @Override
    public boolean isByUrl() {
        return runner.client.isByUrl();
    }

    @Override
    public boolean sharesDatabaseWith(DataSource other) throws SQLException {
        try (Connection connection = other.getConnection()) {
            return SameDatabase.isSharedBy(local().sql(), connection);
        }
    }

    @Override
    public Connection borrowFrom(DataSource other, Runnable beforeWrite) throws SQLException {
        return OtherConnection.watched(local().sql(), other.getConnection(), beforeWrite);
    }

    @Override
    public ApplicationFramework.Attempt beginAttempt(boolean withSavepoint) {
        return local().attempts.begin(withSavepoint);
    }

    @Override
    public void refuse(RuntimeException refusal) {
        local().refuse(refusal);
    }

    @Override
    public void abandon(RuntimeException reason) {
        abandonment = reason;
        refuse(reason);
    }

    @Override
    public boolean offersSavepoint() {
        return !local().isRefused() && local().attempts.offersSavepoint();
    }
}
