package io.coordkit.txn.twophase;

import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.slf4j.LoggerFactory;

/** Handles XA, the standard for distributed transactions, for one kind of database server. Thread-safe. */
interface XaServer {

    static XaServer of(Connection connection, XaDatabase database) throws SQLException {
        return switch (DatabaseKind.of(connection)) {
            case H2 -> new H2Xa();
            case MYSQL -> MySqlXa.of(connection, database);
            case POSTGRESQL -> PostgresXa.of(connection, database);
        };
    }

    /**
     * Checks that this server can keep the promises of two-phase commit for this account.
     *
     * @throws io.coordkit.ConfigurationException if the server cannot; the message says what to change
     */
    void check(Connection connection, String resource) throws SQLException;

    /** Makes a new connection ready for use. The caller closes the physical connection if this fails. */
    PooledXa open(XAConnection physical) throws SQLException;

    /** Limits how long a connection waits for an answer of the server, unless its data source has set a limit. */
    static void limitAnswers(Connection connection, Duration limit) throws SQLException {
        if (connection.getNetworkTimeout() == 0) {
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(limit.toMillis()));
        }
    }

    /** Warns if the data source of a server sets no limit for answers. */
    static void warnWithoutLimit(Connection connection, String resource) throws SQLException {
        if (connection.getNetworkTimeout() == 0) {
            LoggerFactory.getLogger(XaServer.class)
                    .warn(
                            "The data source of database '{}' has no socketTimeout. If its server accepts connections"
                                    + " but does not answer, threads that open a connection wait without limit. Set"
                                    + " socketTimeout and connectTimeout",
                            resource);
        }
    }

    /** Whether the server may continue a statement, and keep its locks, after the connection was closed. */
    boolean runsOnAfterClose();

    /**
     * Makes the server end a connection of this process, and the statement that runs on it.
     *
     * @param connection another connection, which sends the command
     * @return false if the server has ended the connection already
     */
    boolean endConnection(Connection connection, PooledXa other) throws SQLException;

    /**
     * Begins a branch.
     *
     * @param readOnly whether the server should refuse writes in the branch; not all servers can do that
     */
    void start(PooledXa connection, BranchXid xid, boolean readOnly) throws XAException, SQLException;

    /** Whether {@link #start} fails if the connection is lost. Some drivers do not contact the server until later. */
    default boolean startShowsLoss() {
        return false;
    }

    /** Whether an SQL text may change the session, so that the change outlasts the transaction. */
    boolean changesSession(String sql);

    /**
     * Restores the role of the connection's account in an open branch, after the transaction's body. Coordkit's own
     * statements need the account's rights.
     *
     * @param sessionChanged whether the body was seen to change the session
     */
    void restoreRole(PooledXa connection, boolean sessionChanged) throws SQLException;

    /** Undoes what {@link #start} has changed in the connection. Call this after the branch has ended. */
    void reset(Connection connection, boolean readOnly) throws SQLException;

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns the first column of a query's rows. */
    static List<String> strings(Connection connection, String sql) throws SQLException {
        List<String> found = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                found.add(rows.getString(1));
            }
        }
        return found;
    }

    /** Whether a read-only branch has changed or locked rows. Always false if the server itself refuses writes. */
    boolean hasChanged(Connection connection) throws SQLException;

    /**
     * Lists all prepared branches on the server whose XA ids are from Coordkit, whatever connection they began on.
     *
     * @param xa the XA resource of the connection
     */
    default List<BranchXid> inDoubt(XAResource xa, Connection connection) throws XAException, SQLException {
        return recover(xa);
    }

    static List<BranchXid> recover(XAResource xa) throws XAException {
        return Arrays.stream(xa.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                .map(BranchXid::parse)
                .flatMap(Optional::stream)
                .toList();
    }

    /**
     * Commits or rolls back a prepared branch that began on another connection. Returns false if the given connection
     * does not see the branch.
     */
    default boolean end(XAResource xa, Connection connection, BranchXid xid, boolean commit)
            throws XAException, SQLException {
        try {
            if (commit) {
                xa.commit(xid, false);
            } else {
                xa.rollback(xid);
            }
            return true;
        } catch (XAException e) {
            if (e.errorCode == XAException.XAER_NOTA) {
                return false;
            }
            throw e;
        }
    }

    /** Whether this answer to a commit means that the branch had changed nothing, and had ended with its connection. */
    boolean hadNothingToCommit(XAException answer);

    /**
     * Makes the server end the connection that holds a prepared branch. Ends it only if it is still the connection on
     * which the branch began.
     *
     * @return false if that connection does not exist any more
     */
    boolean endHolder(Connection connection, BranchXid xid) throws SQLException;

    /** Whether a prepared branch stays prepared when its connection is closed. */
    boolean preparedOutlivesConnection();
}
