package io.coordkit.txn.twophase;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.JoinedConnections;
import io.coordkit.jdbc.internal.runner.JoiningSources;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of one run of a body, or of a participant's work. The data sources of {@link XaDatabase#joining} take
 * part in it. Only for the thread of that run.
 */
final class JoinedBody extends OwnTransaction {
    private final @Nullable XaTransaction transaction;
    private final Predicate<String> hasDatabase;
    private final Function<String, Connection> branches;
    private final List<Runnable> afterCommit = new ArrayList<>(0);
    private volatile @Nullable Throwable failure;
    private final Map<String, JoinedConnections> joined = new HashMap<>();

    /** Null until the first handle is lent. */
    private @Nullable ApplicationFramework framework;

    private interface Code<T, E extends Exception> {
        T run() throws E;
    }

    private JoinedBody(
            String gid,
            @Nullable XaTransaction transaction,
            Predicate<String> hasDatabase,
            Function<String, Connection> branches) {
        super(gid, transaction == null ? Kind.PARTICIPANT : Kind.BODY);
        this.transaction = transaction;
        this.hasDatabase = hasDatabase;
        this.branches = branches;
    }

    /** Call {@link #runEnded} when the run has its outcome. */
    static JoinedBody of(XaTransaction tx) {
        return new JoinedBody(tx.gid(), tx, tx::hasDatabase, tx::connection);
    }

    /** Returns the coordinator's transaction whose body runs on this thread. That of another log cannot be joined. */
    static Optional<XaTransaction> running(CoordinatorEngine coordinator) {
        return TransactionScope.bodies()
                .flatMap(each -> each instanceof JoinedBody body ? Stream.ofNullable(body.transaction) : Stream.empty())
                .filter(tx -> tx.belongsTo(coordinator))
                .findFirst();
    }

    /** Runs the body, and returns its value. */
    <T> T call(TwoPhaseBody<T> body, XaTransaction tx) {
        return around(() -> BodyFailures.call(body, tx));
    }

    /** The actions only wake others, who then read the database. So they may also follow an abort. */
    void runEnded() {
        afterCommit.forEach(Runnable::run);
        ended();
    }

    /** Runs a participant's work on the connection of its branch. Also fails if the work has caught a rollback. */
    static void runWork(String gid, String database, Connection lent, Statements.Call<?> work) throws SQLException {
        JoinedBody joined = new JoinedBody(gid, null, database::equals, _ -> lent);
        try {
            joined.around(work::run);
        } finally {
            joined.runEnded();
        }
        Throwable cause = joined.failure;
        if (cause != null) {
            throw new SQLException("The work has returned, although a part of it has failed: " + cause, cause);
        }
    }

    private <T, E extends Exception> T around(Code<T, E> code) throws E {
        JoiningSources.all()
                .filter(this::covers)
                .findAny()
                .ifPresent(source -> source.framework().returnIdleConnections());
        TransactionScope scope = TransactionScope.of(this);
        boolean hasReturned = false;
        try {
            T value = code.run();
            check();
            hasReturned = true;
            return value;
        } finally {
            try {
                if (framework != null) {
                    framework.returnIdleConnections();
                    framework.releaseHandles(hasReturned);
                }
            } finally {
                scope.end();
            }
        }
    }

    @Override
    public Optional<Connection> connection(DataSource source) {
        return JoiningSources.of(source).filter(this::covers).findAny().map(joining -> handle(joining, false));
    }

    @Override
    public boolean owns(Connection connection) {
        return false; // a handle reports a failure itself
    }

    @Override
    public void fail(Throwable cause) {
        fail(name(), cause);
    }

    private void fail(String part, Throwable cause) {
        failure = failure == null ? cause : failure;
        if (transaction != null) {
            transaction.fail(part, cause);
        }
    }

    @Override
    public Optional<String> pendingRollback() {
        return Optional.ofNullable(failure).map(Throwable::getMessage);
    }

    @Override
    public void afterCommit(Runnable action) {
        afterCommit.add(action);
    }

    @Override
    public boolean covers(JoiningSource source) {
        return hasDatabase.test(source.database());
    }

    @Override
    public Connection handle(JoiningSource source, boolean isAutoCommit) {
        framework = source.framework();
        return joined.computeIfAbsent(
                        source.database(),
                        database ->
                                new JoinedConnections(branches.apply(database), name(), cause -> fail(database, cause)))
                .handle(isAutoCommit);
    }
}
