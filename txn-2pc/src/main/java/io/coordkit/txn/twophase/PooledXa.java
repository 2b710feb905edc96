package io.coordkit.txn.twophase;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Executor;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;

/**
 * A database connection on which XA branches run, one after the other.
 *
 * @param number the number of the connection, by which {@link XaServer#endHolder} finds it; after a restart, the server
 *     may give the same number to another connection
 * @param token a random text that no other connection has, for {@link XaServer#endConnection}; empty if the server
 *     needs none
 * @param ownRole the statement that restores the role with which the connection was opened, see {@link
 *     XaServer#restoreRole}; empty if the server needs none
 */
record PooledXa(
        XaServer server,
        XAConnection physical,
        XAResource xa,
        Connection session,
        long number,
        String token,
        String ownRole) {
    private static final int VALIDATION_SECONDS = 2;

    boolean isValid() {
        try {
            return session.isValid(VALIDATION_SECONDS);
        } catch (SQLException e) {
            return false;
        }
    }

    /**
     * Closes the connection at once, even if a statement is running. H2 cannot do that, and waits for the statement.
     */
    void abort(Executor threads) {
        threads.execute(() -> {
            try {
                session.abort(Runnable::run);
            } catch (SQLException e) {
                // It is closed in any case.
            }
            close();
        });
    }

    void close() {
        try {
            physical.close();
        } catch (SQLException e) {
            // The connection is not used again.
        }
    }
}
