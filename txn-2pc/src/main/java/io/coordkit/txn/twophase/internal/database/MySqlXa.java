package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.internal.XaSuitability;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * Handles XA on MySQL and MariaDB.
 *
 * <p>On MariaDB, and on MySQL before 8.0.29, a prepared branch belongs to the connection that prepared it. While that
 * connection is open, no other connection can commit the branch or roll it back. {@code XA RECOVER} lists the branch on
 * every connection, but {@code XA COMMIT} on another one answers that it does not exist. So the branch's ID contains
 * the number of its connection, and recovery ends that connection first.
 *
 * <p>After a restart of the server, no connection holds a prepared branch. But the server gives the same numbers to new
 * connections, perhaps of other applications, which must not be ended. So each of Coordkit's connections takes two
 * named locks when it is opened. One lock has the connection's number in its name. If the connection with that number
 * holds this lock, it belongs to Coordkit, and recovery may end it. The other lock has a random token in its name. By
 * this lock, the process that opened the connection recognises it, even if another connection has got the same number
 * since.
 */
final class MySqlXa implements XaDialect {
    private static final String SCHEMA = "IF(@@lower_case_table_names = 0, SCHEMA(), LOWER(SCHEMA()))";

    private static final String LOCK_PREFIX = "ck2p ";
    private static final int NO_SUCH_CONNECTION = 1094; // ER_NO_SUCH_THREAD
    private static final SessionChanges SESSION_CHANGES = new SessionChanges(
            DatabaseKind.MYSQL,
            Pattern.compile("^(SET(?! STATEMENT)|USE|PREPARE|CREATE .*TEMPORARY)\\b|:=|\\bINTO ?@"),
            "@");

    private final Duration idleTimeout;
    private final boolean isMariaDb;

    private MySqlXa(XaDatabase database, boolean isMariaDb) {
        this.idleTimeout = database.idleTimeout();
        this.isMariaDb = isMariaDb;
    }

    static MySqlXa of(Statements sql, XaDatabase database) throws SQLException {
        String version = sql.connection().getMetaData().getDatabaseProductVersion();
        return new MySqlXa(database, version.contains("MariaDB"));
    }

    @Override
    public void check(Statements sql, String resource) throws SQLException {
        XaSuitability.requireOfMySql(sql, resource);
    }

    @Override
    public List<CommitRisk> checkDurability(Statements sql, String location) throws SQLException {
        return XaSuitability.checkDurabilityOfMySql(sql, location);
    }

    /** The URL may spell the name with other upper-case and lower-case letters, or have none. */
    @Override
    public Optional<String> schemaName(Statements sql) throws SQLException {
        return sql.first(row -> String.valueOf(row.getString(1)), "SELECT CAST(" + SCHEMA + " AS CHAR(64))");
    }

    /** Without a cast, MySQL cuts the name to 34 characters in a cursor, as with {@code useCursorFetch}. */
    @Override
    public Optional<String> cutSchemaName(Statements sql) throws SQLException {
        return sql.first(row -> String.valueOf(row.getString(1)), "SELECT " + SCHEMA);
    }

    @Override
    public String randomOrder() {
        return "RAND()";
    }

    @Override
    public XaGuard guard(OpenDatabase database, TableState table) {
        return new XaGuard(database, table);
    }

    @Override
    public PooledXa open(XaSession session, CoordinatorOptions options) throws SQLException {
        String token = UUID.randomUUID().toString();
        String flags = ReadOnlyFlags.expression(isMariaDb);
        WaitTimeout waitTimeout = WaitTimeout.set(session, idleTimeout);
        Opened opened = session.one(
                row -> new Opened(
                        row.getLong(1),
                        quoted(row.getString(2)),
                        new ReadOnlyFlags(flags, row.getString(3)),
                        new LogProximity(String.valueOf(row.getString(4)), LOCK_PREFIX + token),
                        row.getString(5)),
                "SELECT CONNECTION_ID(), CURRENT_ROLE(), " + flags + ", CAST(SCHEMA() AS CHAR(64)), VERSION(),"
                        + " GET_LOCK(CONCAT('" + LOCK_PREFIX + "', CONNECTION_ID()), 0), GET_LOCK(?, 0)",
                LOCK_PREFIX + token);
        return new PooledXa(
                this,
                session,
                session.xa(),
                SqlSavepoints.around(session.connection(), "`"),
                opened.number(),
                token,
                "SET ROLE " + opened.role(),
                null,
                false,
                options.lastResourceOnMySql() && XaSuitability.isMySqlWithCrashSafeXa(opened.version())
                        ? new MySqlDecidingCommit(session, opened.proximity(), waitTimeout)
                        : DecidingCommit.NEVER,
                opened.flags(),
                opened.proximity(),
                waitTimeout,
                new SessionLevel(session.connection()));
    }

    private record Opened(long number, String role, ReadOnlyFlags flags, LogProximity proximity, String version) {}

    /** MySQL reports roles in the form that a statement needs. MariaDB reports a plain name, or null. */
    private String quoted(@Nullable String role) {
        if (role == null) {
            return "NONE";
        }
        return isMariaDb ? '`' + role.replace("`", "``") + '`' : role;
    }

    @Override
    public boolean detachesBranches() {
        return !isMariaDb;
    }

    @Override
    public boolean runsOnAfterClose() {
        return true;
    }

    @Override
    public boolean endConnection(Statements sql, PooledXa other) throws SQLException {
        return kill(sql, other.number(), LOCK_PREFIX + other.token());
    }

    @Override
    public boolean isOnSameServer(Statements sql, PooledXa other) throws SQLException {
        return holds(sql, other.number(), LOCK_PREFIX + other.token());
    }

    @Override
    public void start(PooledXa connection, BranchXid xid, BranchMode mode, Duration timeLeft)
            throws XAException, SQLException {
        requireNonNull(connection.waitTimeout()).beforeBranch(mode, timeLeft);
        connection.level().beforeBranch(mode);
        if (mode.isReadOnly()) {
            setReadOnly(connection.session(), true);
        } else {
            requireNonNull(connection.flags()).refresh(connection.session());
        }
        connection.xa().start(xid, XAResource.TMNOFLAGS);
    }

    @Override
    public boolean startShowsLoss() {
        return true;
    }

    @Override
    public boolean changesSession(String sql) {
        return SESSION_CHANGES.areIn(sql);
    }

    @Override
    public void restoreRole(PooledXa connection, boolean sessionChanged) throws SQLException {
        if (sessionChanged) {
            connection.session().execute(connection.ownRole());
        }
    }

    @Override
    public void reset(PooledXa connection, BranchMode mode) throws SQLException {
        requireNonNull(connection.waitTimeout()).afterBranch();
        connection.level().afterBranch(mode);
        if (mode.isReadOnly()) {
            setReadOnly(connection.session(), false);
        }
    }

    private static void setReadOnly(Statements sql, boolean readOnly) throws SQLException {
        // The driver's setReadOnly would not work, because it assumes that MariaDB does not support this.
        sql.execute("SET SESSION TRANSACTION READ " + (readOnly ? "ONLY" : "WRITE"));
    }

    @Override
    public boolean hasChanged(Statements sql) {
        return false;
    }

    @Override
    public List<BranchXid> inDoubt(XaSession session) throws XAException {
        return XaDialect.recover(session.xa());
    }

    @Override
    public boolean end(XaSession session, BranchXid xid, boolean commit) throws XAException {
        return XaDialect.endBy(session.xa(), xid, commit);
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

    /** MySQL also lists a one-phase commit that waits for a replica. A kill would end that wait, and show the commit. */
    @Override
    public boolean endHolder(Statements sql, BranchXid xid) throws SQLException {
        return !runs(sql, xid.connection(), "XA COMMIT % ONE PHASE")
                && kill(sql, xid.connection(), LOCK_PREFIX + xid.connection());
    }

    /**
     * Ends the connection with that number if it holds the named lock. Returns false if there is no such connection.
     * On MariaDB, also returns false while it runs an XA statement, which may be waiting for a replica.
     */
    private static boolean kill(Statements sql, long number, String lock) throws SQLException {
        if (!holds(sql, number, lock) || (!sql.dialect().mayCancelCommit() && runs(sql, number, "XA %"))) {
            return false;
        }
        try {
            sql.execute("KILL " + number);
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_SUCH_CONNECTION) {
                return false;
            }
            throw e;
        }
    }

    private static boolean runs(Statements sql, long number, String pattern) throws SQLException {
        String running = "SELECT 1 FROM information_schema.processlist WHERE id = ? AND info LIKE ?";
        return sql.first(row -> true, running, number, pattern).isPresent();
    }

    private static boolean holds(Statements sql, long number, String lock) throws SQLException {
        return sql.one(row -> row.getLong(1), "SELECT IS_USED_LOCK(?)", lock) == number;
    }

    @Override
    public boolean preparedOutlivesConnection() {
        return true;
    }
}
