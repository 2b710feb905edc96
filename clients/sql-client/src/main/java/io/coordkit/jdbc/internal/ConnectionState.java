package io.coordkit.jdbc.internal;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.ServerTraits;
import io.coordkit.jdbc.internal.pool.RawConnection;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * Sets what Coordkit's statements need on a connection, which may come in any state, and restores it afterwards. The
 * isolation level and the schema stay as they are: statements are retried after serialization failures, and name their
 * schema. Only READ UNCOMMITTED is raised for Coordkit's own statements. They would otherwise wait for the rows of open
 * transactions, or act on a decision that is rolled back. An unusual server gets the settings of its
 * {@link ServerTraits}. Not thread-safe.
 */
final class ConnectionState {
    private final Connection connection;
    private final int timeoutBefore;
    private final int timeout;
    private boolean autoCommitBefore = true;
    private volatile boolean autoCommit = true;
    private boolean wasReadOnly;
    private boolean readsUncommitted;
    private boolean hidesUncommitted;
    private ServerTraits traits = ServerTraits.ORDINARY;
    private boolean allowsOwnWrites;

    ConnectionState(RawConnection borrowed, StatementTimeouts limits) {
        this.connection = borrowed.connection();
        this.timeoutBefore = borrowed.networkTimeout();
        this.timeout = limits.millis(timeoutBefore);
    }

    /** @param mayBeReadOnly whether to ask the connection about that, which takes a round trip with some drivers */
    void prepare(Dialect dialect, boolean mayBeReadOnly) throws SQLException {
        if (timeout != timeoutBefore) {
            connection.setNetworkTimeout(Runnable::run, timeout);
        }
        if (!connection.getAutoCommit()) {
            dialect.endAbandonedTransaction(connection); // switching auto-commit on would commit it
            autoCommitBefore = false;
            autoCommit = false;
        }
        if (mayBeReadOnly && connection.isReadOnly()) {
            connection.setReadOnly(false);
            wasReadOnly = true;
        }
    }

    /** Asks for the isolation level, which takes a round trip with some drivers. Returns true if it must be raised. */
    boolean checkIsolation(Dialect dialect) throws SQLException {
        readsUncommitted = dialect.readsUncommitted(connection);
        return readsUncommitted;
    }

    void adaptTo(ServerTraits server) throws SQLException {
        traits = server;
        execute(server.freshReads().set());
    }

    /** Switches between Coordkit's statements and the application's code. No transaction may be open at a change. */
    void forOwnStatements(boolean areOwn) throws SQLException {
        hideUncommitted(areOwn);
        if (allowsOwnWrites != areOwn) {
            execute(areOwn ? traits.ownWrites().set() : traits.ownWrites().reset());
            allowsOwnWrites = areOwn;
        }
    }

    private void execute(String sql) throws SQLException {
        if (!sql.isEmpty()) {
            try (Statement statement = connection.createStatement()) {
                statement.setQueryTimeout(0); // a pool's default for queries must not cancel a commit
                statement.execute(sql);
            }
        }
    }

    private void hideUncommitted(boolean hides) throws SQLException {
        if (readsUncommitted && hidesUncommitted != hides) {
            connection.setTransactionIsolation(
                    hides ? Connection.TRANSACTION_READ_COMMITTED : Connection.TRANSACTION_READ_UNCOMMITTED);
            hidesUncommitted = hides;
        }
    }

    boolean cameWithAutoCommit() {
        return autoCommitBefore;
    }

    /** Whether {@code START TRANSACTION} would save switching auto-commit off, and on again. */
    boolean gainsFromStart() {
        return autoCommit && traits.startsByStatement();
    }

    /** Ends the transaction. With auto-commit, drivers reject their own method. */
    void end(boolean commits) throws SQLException {
        if (autoCommit) {
            execute(commits ? "COMMIT" : "ROLLBACK");
        } else if (commits) {
            connection.commit();
        } else {
            connection.rollback();
        }
    }

    Duration answerLimit() {
        return Duration.ofMillis(timeout);
    }

    /** No transaction may be open if this switches auto-commit on. */
    void setAutoCommit(boolean on) throws SQLException {
        if (autoCommit != on) {
            connection.setAutoCommit(on);
            autoCommit = on;
        }
    }

    void restore() throws SQLException {
        setAutoCommit(autoCommitBefore);
        forOwnStatements(false);
        execute(traits.freshReads().reset());
        if (wasReadOnly) {
            connection.setReadOnly(true);
        }
        if (timeout != timeoutBefore) {
            connection.setNetworkTimeout(Runnable::run, timeoutBefore);
        }
    }
}
