package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.OwnTransaction;
import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;

/** The transaction of a step or of local work, with or without a framework. Joining sources on its pool take part. */
final class JoinedStep extends OwnTransaction {
    private final DataSource pool;
    private final LocalTransaction local;
    private final JoinedConnections connections;

    JoinedStep(DataSource source, LocalTransaction local) {
        super(local.blocker().name(), Kind.STEP);
        this.pool = JoiningSource.poolOf(source);
        this.local = local;
        this.connections = new JoinedConnections(local.connection(), name(), this::fail);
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
    public Optional<String> pendingRollback() {
        return local.blocker().failedCalls.first().map(Throwable::getMessage);
    }

    @Override
    public void afterCommit(Runnable action) {
        local.afterCommit(action);
    }

    @Override
    public boolean covers(JoiningSource source) {
        return pool.equals(source.pool());
    }

    @Override
    public Connection handle(JoiningSource source, boolean isAutoCommit) {
        return connections.handle(isAutoCommit);
    }
}
