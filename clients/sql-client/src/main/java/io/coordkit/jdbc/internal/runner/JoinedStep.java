package io.coordkit.jdbc.internal.runner;

import io.coordkit.internal.framework.JoinScope;
import io.coordkit.internal.framework.JoiningSource;
import java.sql.Connection;
import javax.sql.DataSource;

/** Lets a joining source on the same pool take part in a step or in local work, with or without a framework. */
final class JoinedStep implements JoinScope.Transaction {
    private final DataSource pool;
    private final String name;
    private final JoinedConnections connections;

    JoinedStep(DataSource source, LocalTransaction local) {
        FailedCalls failures = local.blocker().failedCalls;
        this.pool = JoiningSource.poolOf(source);
        this.name = local.blocker().name();
        this.connections =
                new JoinedConnections(local.connection(), name, cause -> failures.add(failures.lastSavepoint(), cause));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isBody() {
        return false;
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
