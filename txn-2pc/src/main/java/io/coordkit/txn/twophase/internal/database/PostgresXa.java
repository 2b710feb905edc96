package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.internal.XaSuitability;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles XA on PostgreSQL. A prepared branch belongs to no connection. Any connection of the same account to the same
 * database can commit it or roll it back, also after a crash of the server.
 *
 * <p>Settings are changed only for one transaction. With some connection pools for PostgreSQL, such as PgBouncer, a
 * session may serve another application afterwards. The exception is {@link CoordinatorOptions#lazyBegin} on a direct connection.
 */
final class PostgresXa implements XaDialect {
    private static final Logger log = LoggerFactory.getLogger(PostgresXa.class);
    private static final SessionChanges SESSION_CHANGES = new SessionChanges(
            DatabaseKind.POSTGRESQL,
            Pattern.compile(
                    "^(SET(?! (LOCAL|TRANSACTION|CONSTRAINTS) )|RESET|DISCARD|PREPARE|LISTEN|CREATE (\\w+ )?TEMP(ORARY)?)\\b"
                            + "|\\bSET_CONFIG ?\\((.*, ?FALSE ?\\)|(?!.*, ?TRUE ?\\)))"),
            "SET_CONFIG");

    /**
     * Returns the statement that restores the session's present user and role. That statement also keeps a body from
     * switching off the durability of its commit.
     */
    private static final String OWN_ROLE = "SELECT format('SELECT set_config(''session_authorization'', %L, FALSE),"
            + " set_config(''role'', %L, FALSE), CASE current_setting(''synchronous_commit'') WHEN ''off'' THEN"
            + " set_config(''synchronous_commit'', %L, TRUE) END', session_user, current_setting('role'),"
            + " current_setting('synchronous_commit'))";

    private static final StatementSetting CHECK_CONSTRAINTS = new StatementSetting("SET CONSTRAINTS ALL IMMEDIATE", "");

    /**
     * Returns statements with the effect of {@link #OWN_ROLE} that the server need not plan. They are for the round trip
     * of the prepare, whose text differs for each branch. There is no row in two cases:
     *
     * <ul>
     *   <li>{@code synchronous_commit} is not {@code on} by default. These statements could then weaken a body's value.
     *   <li>The database has deferred triggers of the application. The branches of a transaction are prepared at the same
     *       time. Their triggers would lock rows in no fixed order, and could cause a deadlock between databases.
     * </ul>
     */
    private static final String OWN_ROLE_WITHOUT_PLAN = "SELECT format('SET SESSION AUTHORIZATION %L; SET ROLE %L; SET"
            + " LOCAL synchronous_commit TO DEFAULT', session_user, current_setting('role')) FROM pg_catalog.pg_settings"
            + " WHERE name = 'synchronous_commit' AND setting = 'on' AND reset_val = 'on' AND NOT EXISTS (SELECT 1 FROM"
            + " pg_catalog.pg_trigger WHERE tgdeferrable AND NOT tgisinternal)";

    private final String limits;
    private final Duration idleTimeout;

    private PostgresXa(String limits, Duration idleTimeout) {
        this.limits = limits;
        this.idleTimeout = idleTimeout;
    }

    static PostgresXa of(Statements sql, XaDatabase database) {
        String limits = "SET LOCAL idle_in_transaction_session_timeout = "
                + database.idleTimeout().toMillis();
        return new PostgresXa(
                noticesClosedConnections(sql) ? limits + "; SET LOCAL client_connection_check_interval = 1000" : limits,
                database.idleTimeout());
    }

    /**
     * Whether the server can end a statement whose connection is closed. PostgreSQL 13 and servers on Windows cannot,
     * and keep the statement's locks until it has ended.
     */
    private static boolean noticesClosedConnections(Statements sql) {
        try {
            sql.execute("SELECT set_config('client_connection_check_interval', '1000', TRUE)");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    @Override
    public void check(Statements sql, String resource) throws SQLException {
        int prepared = XaSuitability.requireOfPostgreSql(sql, resource);
        log.info("Database '{}' allows {} prepared transactions at the same time", resource, prepared);
    }

    @Override
    public Optional<String> schemaName(Statements sql) throws SQLException {
        return sql.first(
                row -> String.valueOf(row.getString(1)), "SELECT current_database() || '.' || current_schema()");
    }

    @Override
    public boolean isBehindPooler(Statements sql) throws SQLException {
        return DriverTypes.unwrap(sql.connection(), "org.postgresql.PGConnection")
                        .isPresent()
                && !isDirect(sql);
    }

    @Override
    public String randomOrder() {
        return "RANDOM()";
    }

    @Override
    public XaGuard guard(OpenDatabase database, TableState table) {
        return new PostgresXaGuard(database, table);
    }

    /** True, because {@link #start} sends the branch's limits. With a lazy begin, the application accepts the risk. */
    @Override
    public boolean startShowsLoss() {
        return true;
    }

    /** Whether the login has named the process that runs the statements. A pooler invents that number. */
    private static boolean isDirect(Statements sql) throws SQLException {
        Optional<Object> atLogin = DriverTypes.ask(sql.connection(), "org.postgresql.PGConnection", "getBackendPID");
        return atLogin.equals(sql.first(row -> row.getInt(1), "SELECT pg_backend_pid()"));
    }

    @Override
    public PooledXa open(XaSession session, CoordinatorOptions options) throws SQLException {
        boolean isDirect = isDirect(session);
        boolean beginsLazily = options.lazyBegin() && isDirect;
        String sessionLimits = limits.replace("SET LOCAL", "SET");
        if (beginsLazily) {
            session.execute(sessionLimits);
        }
        // A function may reset the limits unseen, so each branch that can commit sets them again for the next one.
        String limitsAgain = beginsLazily ? "; " + sessionLimits : "";
        String ownRole = session.one(row -> row.getString(1), OWN_ROLE) + limitsAgain;
        Connection forBody = SqlSavepoints.around(session.connection(), "\"");
        PostgresXaResource xa = new PostgresXaResource(session);
        Optional<String> check =
                ownRoleWithoutPlan(session).map(restore -> CHECK_CONSTRAINTS.set() + "; " + restore + limitsAgain);
        PooledXa.CheckedPrepare checkedPrepare = check.map(xa::preparingAfter).orElse(null);
        // Behind a pooler, the next branch may run in a session with other settings, or on another server.
        DecidingCommit deciding =
                isDirect ? PostgresDecidingCommit.of(session, xa, idleTimeout, check.orElse("")) : DecidingCommit.NEVER;
        return new PooledXa(
                this,
                session,
                xa,
                forBody,
                0,
                "",
                ownRole,
                checkedPrepare,
                beginsLazily,
                deciding,
                null,
                null,
                null,
                new SessionLevel(session.connection()));
    }

    private static Optional<String> ownRoleWithoutPlan(Statements sql) throws SQLException {
        try {
            return sql.first(row -> row.getString(1), OWN_ROLE_WITHOUT_PLAN);
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.NO_RIGHT) {
                return Optional.empty(); // the account may not read the catalog
            }
            throw e;
        }
    }

    /** False, because the server itself notices a closed connection. */
    @Override
    public boolean runsOnAfterClose() {
        return false;
    }

    @Override
    public boolean endConnection(Statements sql, PooledXa other) {
        return false;
    }

    @Override
    public void start(PooledXa connection, BranchXid xid, BranchMode mode, Duration timeLeft)
            throws XAException, SQLException {
        connection.xa().start(xid, XAResource.TMNOFLAGS);
        List<String> settings = new ArrayList<>();
        if (mode.hasIsolation()) {
            settings.add("SET TRANSACTION ISOLATION LEVEL " + nameOf(mode.isolation()));
        }
        if (mode.isReadOnly()) { // the driver's setReadOnly would outlast the branch
            settings.add(limits + "; SET TRANSACTION READ ONLY");
        } else if (!connection.beginsLazily() && !mode.keepsSessionLimits()) {
            settings.add(limits);
        }
        if (!settings.isEmpty()) {
            connection.session().update(String.join("; ", settings));
        }
    }

    private static String nameOf(int isolation) {
        return switch (isolation) {
            case Connection.TRANSACTION_SERIALIZABLE -> "SERIALIZABLE";
            case Connection.TRANSACTION_REPEATABLE_READ -> "REPEATABLE READ";
            default -> "READ COMMITTED";
        };
    }

    @Override
    public boolean changesSession(String sql) {
        return SESSION_CHANGES.areIn(sql);
    }

    /**
     * Also restores the role, in the same round trip. Always does so, because a function may have changed the role. A
     * branch belongs to the role that prepares it, and the account could not end a branch of another role.
     */
    @Override
    public void requireCommittable(PooledXa connection) throws SQLException {
        // The check comes first, because it runs deferred triggers, which need the body's role.
        // As a prepared statement, the query is not planned again for each branch.
        Statements sql = connection.session();
        sql.sendingFirst(CHECK_CONSTRAINTS, () -> sql.list(row -> true, connection.ownRole()));
    }

    /** {@link #requireCommittable} has restored the role. */
    @Override
    public void restoreRole(PooledXa connection, boolean sessionChanged) {}

    @Override
    public void reset(PooledXa connection, BranchMode mode) throws SQLException {
        connection.session().connection().setAutoCommit(true);
    }

    /** Does not ask the driver, which leaves out the branches of other accounts. */
    @Override
    public List<BranchXid> inDoubt(XaSession session) throws SQLException {
        return List.copyOf(PostgresPrepared.accounts(session).keySet());
    }

    @Override
    public boolean end(XaSession session, BranchXid xid, boolean commit) throws XAException, SQLException {
        try {
            return XaDialect.endBy(new PostgresXaResource(session), xid, commit);
        } catch (XAException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.NO_RIGHT) {
                throw new SQLException(
                        "the branch is still prepared, and belongs to the account '"
                                + PostgresPrepared.accounts(session).get(xid)
                                + "'. Only that account or a superuser can end it. Start a process with that account",
                        e);
            }
            throw e;
        }
    }

    /** With {@code cleanupSavepoints}, the driver releases a savepoint, and so ends the ban on writes. */
    @Override
    public boolean hasChanged(Statements sql) throws SQLException {
        return sql.one(
                row -> row.getBoolean(1),
                "SELECT current_setting('transaction_read_only') = 'off' AND txid_current_if_assigned() IS NOT NULL");
    }

    @Override
    public boolean hadNothingToCommit(XAException answer) {
        return false;
    }

    @Override
    public boolean endHolder(Statements sql, BranchXid xid) {
        return false;
    }

    @Override
    public boolean preparedOutlivesConnection() {
        return true;
    }
}
