package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.WatchedConnection;
import java.sql.Connection;

/**
 * Notices if a transaction's body changes its database session, for example the schema, the role or a variable. Such a
 * change would also apply to the next branch on the connection. It cannot be undone reliably, because the data source
 * may have changed the session too. So the connection is not used again. Changes inside stored procedures and functions
 * are not noticed. As thread-safe as the connection.
 */
final class SessionWatch implements WatchedConnection.Check {
    private final XaDialect server;
    private final Connection connection;
    private volatile boolean changed;

    SessionWatch(Connection session, XaDialect server) {
        this.server = server;
        this.connection = WatchedConnection.of(session, this);
    }

    /** The connection for the transaction's body. */
    Connection connection() {
        return connection;
    }

    /** Whether the body may have changed the session beyond its transaction. */
    boolean hasChanged() {
        return changed;
    }

    @Override
    public void run(String sql) {
        if (!changed && server.changesSession(sql)) {
            changed = true;
        }
    }

    @Override
    public void beforeSetter(String method) {
        if (!method.equals("setSavepoint")) {
            changed = true;
        }
    }
}
