package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import io.coordkit.txn.core.internal.LogLocation;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last-resource commit of one connection to PostgreSQL. The insert and the commit travel in one round trip, so a
 * coordinator that freezes never keeps the log's row locked.
 *
 * <p>A savepoint precedes the insert. If the server rejects the insert for any reason, the branch returns to that
 * savepoint, and can still be prepared. So this class never aborts a transaction that two phases would commit. As
 * thread-safe as the session.
 */
final class PostgresDecidingCommit implements DecidingCommit {
    private static final Logger log = LoggerFactory.getLogger(PostgresDecidingCommit.class);
    private static final String SAVEPOINT = "SAVEPOINT coordkit_decision";

    /**
     * Finds the logs that the account may write to. There are none if its commits do not wait for a synchronous standby,
     * or if the server could end a branch that waits for other votes.
     */
    private static final String WRITABLE_LOGS = "n.nspname FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON"
            + " n.oid = c.relnamespace WHERE c.relname = '" + LogLocation.TABLE + "' AND NOT c.relrowsecurity"
            + " AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'INSERT')"
            + " AND current_setting('synchronous_commit') IN ('on', 'remote_apply')"
            + " AND COALESCE(current_setting('transaction_timeout', TRUE), '0') = '0'";

    /**
     * Returns the statements that undo a body's {@code SET LOCAL}. The commit must wait for the standby, and the server
     * must warn if that wait is cancelled. Otherwise a failover could lose a decision that other databases have followed.
     */
    private static final String DURABLE = "SELECT format('SET LOCAL synchronous_commit TO %L; SET LOCAL"
            + " client_min_messages TO warning', current_setting('synchronous_commit'))";

    private final XaSession session;
    private final PostgresXaResource xa;
    private final List<LogLocation> logs;
    private final Duration idleTimeout;
    private final StatementSetting checkBeforeInsert;

    private PostgresDecidingCommit(
            XaSession session, PostgresXaResource xa, List<LogLocation> logs, Duration idleTimeout, String check)
            throws SQLException {
        this.session = session;
        this.xa = xa;
        this.logs = logs;
        this.idleTimeout = idleTimeout;
        String durable = session.one(row -> row.getString(1), DURABLE) + "; " + SAVEPOINT;
        this.checkBeforeInsert = new StatementSetting(check.isEmpty() ? durable : check + "; " + durable, "");
    }

    /**
     * Examines a new, direct connection. Returns {@link #NEVER} if it cannot write to any log.
     *
     * @param check the statements of the connection's {@link PooledXa#checkedPrepare}; empty if it has none
     */
    static DecidingCommit of(XaSession session, PostgresXaResource xa, Duration idleTimeout, String check)
            throws SQLException {
        List<LogLocation> logs = keepsSavepointAfterFailure(session) ? writableLogs(session) : List.of();
        return logs.isEmpty() ? NEVER : new PostgresDecidingCommit(session, xa, logs, idleTimeout, check);
    }

    /** With {@code autosave}, the driver returns to an earlier savepoint. In simple mode, it sends the commit anyway. */
    private static boolean keepsSavepointAfterFailure(Statements sql) throws SQLException {
        return option(sql, "getAutosave").equals("NEVER")
                && option(sql, "getPreferQueryMode").startsWith("EXTENDED");
    }

    private static String option(Statements sql, String getter) throws SQLException {
        return DriverTypes.ask(sql.connection(), "org.postgresql.PGConnection", getter)
                .map(String::valueOf)
                .orElse("");
    }

    private static List<LogLocation> writableLogs(Statements sql) throws SQLException {
        try {
            return sql.list(
                    row -> new LogLocation(row.getString(1), row.getString(2)),
                    "SELECT " + sql.dialect().identityExpression().orElseThrow() + ", " + WRITABLE_LOGS);
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.NO_RIGHT) {
                return List.of(); // the account may not read the catalog
            }
            throw e;
        }
    }

    @Override
    public boolean isPossible(LocatedLog located, Duration timeLeftAtBegin, Duration timeLeft) {
        return logs.contains(located.location()) && timeLeftAtBegin.compareTo(idleTimeout) < 0;
    }

    /** The branch's check precedes the insert. */
    @Override
    public Result run(BranchXid xid, RowUpdate insert, VotePlan plan) throws XAException, SQLException {
        return plan.inTime(session, () -> run(insert, plan.timeLeft().get()));
    }

    private Result run(RowUpdate insert, Duration timeLeft) throws XAException {
        try {
            if (session.limitedTo(timeLeft, () -> commitWith(insert))) {
                xa.ended();
                return Result.COMMITTED;
            }
            session.execute("ROLLBACK TO " + SAVEPOINT);
            return Result.REJECTED;
        } catch (SQLException e) {
            if (e instanceof SQLTimeoutException || !hasReturnedToSavepoint()) {
                throw PostgresXaResource.failureOfOpen(e);
            }
            log.debug("The database has rejected the insert of a decision, so the branch is prepared instead", e);
            return Result.REJECTED;
        }
    }

    private boolean commitWith(RowUpdate insert) throws SQLException {
        return session.sendingFirst(
                checkBeforeInsert,
                () -> session.dialect().updateAndCommit().orElseThrow().run(session, insert));
    }

    /** The savepoint exists only if the check has passed and the commit has not run. */
    private boolean hasReturnedToSavepoint() {
        try {
            session.execute("ROLLBACK TO " + SAVEPOINT);
            return true;
        } catch (SQLException e) {
            return false;
        }
    }
}
