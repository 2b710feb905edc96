package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.internal.framework.TransactionScope;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The transaction of a step or of local work, with or without a framework. Joining sources on its pool take part. */
final class JoinedStep extends OwnTransaction {
    private final DataSource pool;
    private final @Nullable JoiningSource joining;
    private final LocalTransaction local;

    JoinedStep(DataSource source, LocalTransaction local) {
        super(local.blocker().name(), Kind.STEP, new TransactionConnections());
        this.pool = JoiningSource.poolOf(source);
        this.joining = JoiningSources.exist() ? JoiningSource.behind(source).orElse(null) : null;
        this.local = local;
        connections().add(local.connection());
    }

    /** A proxy that passes {@code equals} on to its pool does not equal itself. */
    @Override
    public Optional<Connection> connection(DataSource source) {
        return onlyConnection().filter(_ -> Objects.equals(pool, JoiningSource.poolOf(source)));
    }

    @Override
    public Optional<Connection> onlyConnection() {
        return Optional.of(local.connection());
    }

    @Override
    public boolean owns(Connection connection) {
        return LocalTransaction.of(connection).filter(local::equals).isPresent();
    }

    @Override
    public void fail(Throwable cause) {
        FailedCalls failures = local.blocker().failedCalls;
        failures.add(failures.lastSavepoint(), cause);
    }

    @Override
    public Optional<Throwable> failure() {
        return local.blocker().failedCalls.first();
    }

    @Override
    public void afterCommit(Runnable action) {
        local.afterCommit(action);
    }

    @Override
    public boolean covers(JoiningSource source) {
        return pool.equals(source.pool()) || source.equals(joining);
    }

    @Override
    public Connection branch(JoiningSource source) {
        return local.connection();
    }

    /** Runs code of the application that is part of this step. */
    void inScope(CommitBlocker.Check code) throws SQLException {
        TransactionScope scope = TransactionScope.of(this);
        try {
            code.run();
        } finally {
            scope.end();
        }
    }

    /** Call this when the connection has been given back. */
    void ended() {
        ended(local.end().isCommitted() ? End.COMMITTED : local.end().isInDoubt() ? End.UNKNOWN : End.ROLLED_BACK);
    }
}
