package io.coordkit.txn.twophase;

import io.coordkit.ConfigurationException;
import io.coordkit.sql.CommitDurability;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.core.internal.sql.SqlStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles XA on PostgreSQL. A prepared branch belongs to no connection. Any connection of the same account to the same
 * database can commit it or roll it back, also after a crash of the server.
 *
 * <p>Settings are changed only for one transaction. With some connection pools for PostgreSQL, such as PgBouncer, a
 * session may serve another application afterwards.
 */
final class PostgresXa implements XaServer {
    private static final Logger log = LoggerFactory.getLogger(PostgresXa.class);
    private static final Pattern CHANGES_SESSION = Pattern.compile(
            "^(SET(?! (LOCAL|TRANSACTION|CONSTRAINTS) )|RESET|DISCARD|PREPARE|LISTEN|CREATE (\\w+ )?TEMP(ORARY)?)\\b"
                    + "|\\bSET_CONFIG ?\\((.*, ?FALSE ?\\)|(?!.*, ?TRUE ?\\)))");

    /**
     * Returns the statement that restores the session's present user and role. That statement also keeps a body from
     * switching off the durability of its commit.
     */
    private static final String OWN_ROLE = "SELECT format('SELECT set_config(''session_authorization'', %L, FALSE),"
            + " set_config(''role'', %L, FALSE), CASE current_setting(''synchronous_commit'') WHEN ''off'' THEN"
            + " set_config(''synchronous_commit'', %L, TRUE) END', session_user, current_setting('role'),"
            + " current_setting('synchronous_commit'))";

    private final Duration answerTimeout;
    private final String limits;

    private PostgresXa(Duration answerTimeout, String limits) {
        this.answerTimeout = answerTimeout;
        this.limits = limits;
    }

    static PostgresXa of(Connection connection, XaDatabase database) {
        String limits = "SET LOCAL idle_in_transaction_session_timeout = "
                + database.idleTimeout().toMillis();
        return new PostgresXa(
                database.answerTimeout(),
                noticesClosedConnections(connection)
                        ? limits + "; SET LOCAL client_connection_check_interval = 1000"
                        : limits);
    }

    /**
     * Whether the server can end a statement whose connection is closed. PostgreSQL 13 and servers on Windows cannot,
     * and keep the statement's locks until it has ended.
     */
    private static boolean noticesClosedConnections(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SELECT set_config('client_connection_check_interval', '1000', TRUE)");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    @Override
    public void check(Connection connection, String resource) throws SQLException {
        XaServer.warnWithoutLimit(connection, resource);
        CommitDurability.require(connection);
        if (connection.isReadOnly()) {
            throw new ConfigurationException("The data source of database '" + resource + "' is read-only, so its"
                    + " driver would report prepared branches as ended. Remove readOnly=true from it. For work that"
                    + " only reads, call readOnly(...) on the transaction or on the participant's builder");
        }
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SHOW max_prepared_transactions")) {
            rows.next();
            int prepared = rows.getInt(1);
            if (prepared == 0) {
                throw new ConfigurationException("Database '" + resource + "' does not allow prepared transactions,"
                        + " which two-phase commits need. Set max_prepared_transactions in the server's configuration"
                        + " to the number of transactions that all coordinators and participants run at the same time,"
                        + " for example 100, and restart the server");
            }
            log.info("Database '{}' allows {} prepared transactions at the same time", resource, prepared);
        }
    }

    @Override
    public PooledXa open(XAConnection physical) throws SQLException {
        Connection session = PostgresXaSession.around(physical.getConnection());
        XaServer.limitAnswers(session, answerTimeout);
        return new PooledXa(
                this,
                physical,
                new PostgresXaResource(physical.getXAResource()),
                session,
                0,
                "",
                XaServer.strings(session, OWN_ROLE).get(0));
    }

    /** False, because the server itself notices a closed connection. */
    @Override
    public boolean runsOnAfterClose() {
        return false;
    }

    @Override
    public boolean endConnection(Connection connection, PooledXa other) {
        return false;
    }

    @Override
    public void start(PooledXa connection, BranchXid xid, boolean readOnly) throws XAException, SQLException {
        connection.session().setAutoCommit(false); // otherwise the driver refuses large objects
        connection.xa().start(xid, XAResource.TMNOFLAGS);
        // The driver's setReadOnly would leave the branch prepared, although its vote says that it has ended.
        XaServer.execute(connection.session(), readOnly ? limits + "; SET TRANSACTION READ ONLY" : limits);
    }

    @Override
    public boolean changesSession(String sql) {
        return SqlStatements.of(sql, DatabaseKind.POSTGRESQL).stream().anyMatch(CHANGES_SESSION.asPredicate());
    }

    /**
     * Always restores the role, because a function may have changed it. A branch belongs to the role that prepares it,
     * and the account could not end a branch of another role.
     */
    @Override
    public void restoreRole(PooledXa connection, boolean sessionChanged) throws SQLException {
        XaServer.execute(connection.session(), connection.ownRole());
    }

    @Override
    public void reset(Connection connection, boolean readOnly) throws SQLException {
        connection.setAutoCommit(true);
    }

    /** Does not ask the driver, which leaves out the branches of other accounts. */
    @Override
    public List<BranchXid> inDoubt(XAResource xa, Connection connection) throws SQLException {
        return List.copyOf(PostgresPrepared.accounts(connection).keySet());
    }

    @Override
    public boolean end(XAResource xa, Connection connection, BranchXid xid, boolean commit)
            throws XAException, SQLException {
        try {
            return XaServer.super.end(xa, connection, xid, commit);
        } catch (XAException e) {
            if (e.getCause() instanceof SQLException cause && SqlErrors.isRefusal(cause)) {
                throw new SQLException(
                        "the branch is still prepared, and belongs to the account '"
                                + PostgresPrepared.accounts(connection).get(xid)
                                + "'. Only that account or a superuser can end it. Start a process with that account",
                        cause.getSQLState(),
                        e);
            }
            throw e;
        }
    }

    @Override
    public boolean hasChanged(Connection connection) {
        return false;
    }

    @Override
    public boolean hadNothingToCommit(XAException answer) {
        return false;
    }

    @Override
    public boolean endHolder(Connection connection, BranchXid xid) {
        return false;
    }

    @Override
    public boolean preparedOutlivesConnection() {
        return true;
    }
}
