package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.twophase.XaDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** Handles XA, the standard for distributed transactions, for one kind of database server. Thread-safe. */
public interface XaDialect {

    static XaDialect of(Statements sql, XaDatabase database) throws SQLException {
        return switch (sql.dialect().kind()) {
            case H2 -> new H2Xa();
            case MYSQL -> MySqlXa.of(sql, database);
            case POSTGRESQL -> PostgresXa.of(sql, database);
        };
    }

    /**
     * Checks that this server can keep the promises of two-phase commit for this account.
     *
     * @throws io.coordkit.ConfigurationException if the server cannot; the message says what to change
     */
    void check(Statements sql, String resource) throws SQLException;

    /** Returns the settings with which this server can lose commits or prepared branches. */
    default List<CommitRisk> checkDurability(Statements sql, String location) throws SQLException {
        return sql.dialect().checkDurability(sql, location);
    }

    /**
     * The name of the connection's own schema, as the server spells it. It tells the databases of one server apart.
     * Empty if the server has only one database.
     */
    Optional<String> schemaName(Statements sql) throws SQLException;

    /** The {@link #schemaName} as a plain query returns it, if options of the driver can shorten it there. */
    default Optional<String> cutSchemaName(Statements sql) throws SQLException {
        return Optional.empty();
    }

    /** Whether the connection is known to lead to a pooler, whose clients share few sessions of the server. */
    default boolean isBehindPooler(Statements sql) throws SQLException {
        return false;
    }

    /** An expression by which a query sorts its rows at random. */
    String randomOrder();

    /** Returns the guard of a participant. */
    XaGuard guard(OpenDatabase database, TableState table);

    /** Makes a new connection ready for branches. The caller closes it if this fails. */
    PooledXa open(XaSession session, CoordinatorOptions options) throws SQLException;

    /**
     * Whether the server is MySQL, which detaches a prepared branch from its connection. It drops the locks of a branch
     * that has changed nothing, and also lists a one-phase commit as prepared while that waits for a replica.
     */
    default boolean detachesBranches() {
        return false;
    }

    /** Whether the server may continue a statement, and keep its locks, after the connection was closed. */
    boolean runsOnAfterClose();

    /**
     * Makes the server end a connection of this process, and the statement that runs on it.
     *
     * @param sql another connection, which sends the command
     * @return false if the server has ended the connection already, or must be left to finish a commit
     */
    boolean endConnection(Statements sql, PooledXa other) throws SQLException;

    /** Whether a connection is known to lead to the same server as another, open connection of this process. */
    default boolean isOnSameServer(Statements sql, PooledXa other) throws SQLException {
        return false;
    }

    /** Begins a branch. */
    void start(PooledXa connection, BranchXid xid, BranchMode mode, Duration timeLeft) throws XAException, SQLException;

    /** Whether {@link #start} fails if the connection is lost. Some drivers do not contact the server until later. */
    boolean startShowsLoss();

    /** Whether an SQL text may change the session, so that the change outlasts the transaction. */
    boolean changesSession(String sql);

    /**
     * Throws the reason if the server would roll back the open branch instead of preparing it. Call this after the
     * transaction's body, and before {@link #restoreRole}.
     */
    default void requireCommittable(PooledXa connection) throws SQLException {
        connection.session().dialect().requireCommittable(connection.session());
    }

    /**
     * Restores the role of the connection's account in an open branch, after the transaction's body. Coordkit's own
     * statements need the account's rights.
     *
     * @param sessionChanged whether the body was seen to change the session
     */
    void restoreRole(PooledXa connection, boolean sessionChanged) throws SQLException;

    /** Undoes what {@link #start} has changed in the connection. Call this after the branch has ended. */
    void reset(PooledXa connection, BranchMode mode) throws SQLException;

    /** Whether a read-only branch has changed or locked rows. Always false if the server itself rejects writes. */
    boolean hasChanged(Statements sql) throws SQLException;

    /** Lists all prepared branches on the server whose XA IDs are from Coordkit, whatever connection they began on. */
    List<BranchXid> inDoubt(XaSession session) throws XAException, SQLException;

    /** Lists the branches by the driver. */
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
    boolean end(XaSession session, BranchXid xid, boolean commit) throws XAException, SQLException;

    /** Does what {@link #end} says by the driver. */
    static boolean endBy(XAResource xa, BranchXid xid, boolean commit) throws XAException {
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
     * @return false if that connection does not exist any more, or must be left to finish a commit
     */
    boolean endHolder(Statements sql, BranchXid xid) throws SQLException;

    /** Whether a prepared branch stays prepared when its connection is closed. */
    boolean preparedOutlivesConnection();
}
