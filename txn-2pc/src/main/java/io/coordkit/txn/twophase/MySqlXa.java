package io.coordkit.txn.twophase;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.DriverSession;
import io.coordkit.sql.CommitDurability;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.core.internal.sql.SqlStatements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * Handles XA on MySQL and MariaDB.
 *
 * <p>On MariaDB, and on MySQL before 8.0.29, a prepared branch belongs to the connection that prepared it. While that
 * connection is open, no other connection can commit the branch or roll it back. {@code XA RECOVER} lists the branch on
 * every connection, but {@code XA COMMIT} on another one answers that it does not exist. So the branch's id contains
 * the number of its connection, and recovery ends that connection first.
 *
 * <p>After a restart of the server, no connection holds a prepared branch. But the server gives the same numbers to new
 * connections, perhaps of other applications, which must not be ended. So each of Coordkit's connections takes two
 * named locks when it is opened. One lock has the connection's number in its name. If the connection with that number
 * holds this lock, it belongs to Coordkit, and recovery may end it. The other lock has a random token in its name. By
 * this lock, the process that opened the connection recognises it, even if another connection has got the same number
 * since.
 */
final class MySqlXa implements XaServer {
    private static final String LOCK_PREFIX = "ck2p ";
    private static final int NO_SUCH_CONNECTION = 1094; // ER_NO_SUCH_THREAD
    private static final Pattern CHANGES_SESSION =
            Pattern.compile("^(SET(?! STATEMENT)|USE|PREPARE|CREATE .*TEMPORARY)\\b|:=|\\bINTO ?@");

    private final Duration idleTimeout;
    private final Duration answerTimeout;
    private final boolean isMariaDb;

    private MySqlXa(Duration idleTimeout, Duration answerTimeout, boolean isMariaDb) {
        this.idleTimeout = idleTimeout;
        this.answerTimeout = answerTimeout;
        this.isMariaDb = isMariaDb;
    }

    static MySqlXa of(Connection connection, XaDatabase database) throws SQLException {
        String version = connection.getMetaData().getDatabaseProductVersion();
        return new MySqlXa(database.idleTimeout(), database.answerTimeout(), version.contains("MariaDB"));
    }

    @Override
    public void check(Connection connection, String resource) throws SQLException {
        XaServer.warnWithoutLimit(connection, resource);
        DriverSession.requireLasting(connection, resource);
        CommitDurability.require(connection);
        List<String> engines = XaServer.strings(
                connection, "SELECT engine FROM information_schema.engines WHERE xa = 'YES' AND support <> 'NO'");
        String standard =
                XaServer.strings(connection, "SELECT @@default_storage_engine").get(0);
        if (engines.stream().noneMatch(standard::equalsIgnoreCase)) {
            throw new ConfigurationException("Database '" + resource + "' creates tables in the engine " + standard
                    + ", which does not support XA. Set default_storage_engine to one of " + engines);
        }
        List<String> without = XaServer.strings(
                connection,
                "SELECT CONCAT(table_name, ' (', engine, ')') FROM information_schema.tables WHERE table_schema ="
                        + " SCHEMA() AND table_type = 'BASE TABLE' AND engine NOT IN (SELECT engine FROM"
                        + " information_schema.engines WHERE xa = 'YES') ORDER BY table_name LIMIT 10");
        if (!without.isEmpty()) {
            throw new ConfigurationException("Database '" + resource + "' has tables in engines that do not support"
                    + " XA: "
                    + without + ". Writes to them would remain after a rollback. Convert them: ALTER TABLE ..."
                    + " ENGINE=InnoDB");
        }
    }

    @Override
    public PooledXa open(XAConnection physical) throws SQLException {
        Connection connection = physical.getConnection();
        String token = UUID.randomUUID().toString();
        XaServer.limitAnswers(connection, answerTimeout);
        XaServer.execute(connection, "SET SESSION wait_timeout = " + idleTimeout.toSeconds());
        try (PreparedStatement query = connection.prepareStatement("SELECT CONNECTION_ID(), GET_LOCK(CONCAT('"
                + LOCK_PREFIX + "', CONNECTION_ID()), 0), GET_LOCK(?, 0), CURRENT_ROLE()")) {
            query.setString(1, LOCK_PREFIX + token);
            try (ResultSet rows = query.executeQuery()) {
                rows.next();
                return new PooledXa(
                        this,
                        physical,
                        physical.getXAResource(),
                        connection,
                        rows.getLong(1),
                        token,
                        "SET ROLE " + quoted(rows.getString(4)));
            }
        }
    }

    /** MySQL reports roles in the form that a statement needs. MariaDB reports a plain name, or null. */
    private String quoted(@Nullable String role) {
        if (role == null) {
            return "NONE";
        }
        return isMariaDb ? '`' + role.replace("`", "``") + '`' : role;
    }

    @Override
    public boolean runsOnAfterClose() {
        return true;
    }

    @Override
    public boolean endConnection(Connection connection, PooledXa other) throws SQLException {
        return kill(connection, other.number(), LOCK_PREFIX + other.token());
    }

    @Override
    public void start(PooledXa connection, BranchXid xid, boolean readOnly) throws XAException, SQLException {
        if (readOnly) {
            setReadOnly(connection.session(), true);
        }
        connection.xa().start(xid, XAResource.TMNOFLAGS);
    }

    @Override
    public boolean startShowsLoss() {
        return true;
    }

    @Override
    public boolean changesSession(String sql) {
        return SqlStatements.of(sql, DatabaseKind.MYSQL).stream().anyMatch(CHANGES_SESSION.asPredicate());
    }

    @Override
    public void restoreRole(PooledXa connection, boolean sessionChanged) throws SQLException {
        if (sessionChanged) {
            XaServer.execute(connection.session(), connection.ownRole());
        }
    }

    @Override
    public void reset(Connection connection, boolean readOnly) throws SQLException {
        if (readOnly) {
            setReadOnly(connection, false);
        }
    }

    private static void setReadOnly(Connection connection, boolean readOnly) throws SQLException {
        // The driver's setReadOnly would not work, because it assumes that MariaDB does not support this.
        XaServer.execute(connection, "SET SESSION TRANSACTION READ " + (readOnly ? "ONLY" : "WRITE"));
    }

    @Override
    public boolean hasChanged(Connection connection) {
        return false;
    }

    /**
     * Returns true if MariaDB has answered a commit with {@code XA_RBROLLBACK} ("rolled back"). For a prepared branch,
     * this means that the branch had only read or locked rows, so nothing is lost. MariaDB ends such a branch when its
     * connection is closed, but still lists it. Prepared branches that have changed rows stay prepared. On MySQL, both
     * kinds stay prepared.
     */
    @Override
    public boolean hadNothingToCommit(XAException answer) {
        return isMariaDb && answer.errorCode == XAException.XA_RBROLLBACK;
    }

    @Override
    public boolean endHolder(Connection connection, BranchXid xid) throws SQLException {
        return kill(connection, xid.connection(), LOCK_PREFIX + xid.connection());
    }

    /**
     * Ends the connection with that number if it holds the named lock. Returns false if there is no such connection.
     */
    private static boolean kill(Connection connection, long number, String lock) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT IS_USED_LOCK(?)")) {
            query.setString(1, lock);
            try (ResultSet rows = query.executeQuery()) {
                if (!rows.next() || rows.getLong(1) != number) {
                    return false;
                }
            }
        }
        try (Statement kill = connection.createStatement()) {
            kill.execute("KILL " + number);
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_SUCH_CONNECTION) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public boolean preparedOutlivesConnection() {
        return true;
    }
}
