package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import io.coordkit.txn.core.internal.LogLocation;
import io.coordkit.txn.twophase.internal.XaSuitability;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each vote of one connection to MySQL in one round trip, for last-resource commit. The {@code XA END} travels with
 * the vote. The server stops at the first statement that fails, so a rejected insert never reaches its commit.
 *
 * <p><b>The same server.</b> Cloned servers can share every name and ID. So a connection decides only if the log's own
 * connection has seen its named lock. That proof holds until the log moves.
 *
 * <p><b>The log's own database.</b> A dump locks all tables of one database. If a branch there were prepared, it would
 * block that dump, and the dump would block the log. So a branch in another database of the server never decides.
 *
 * <p><b>A frozen coordinator.</b> Recovery can roll back a prepared branch when its coordinator's lease has ended, but
 * not an open one. So while the others vote, the session's {@code wait_timeout} is the rest of the transaction's timeout,
 * and a transaction with more time left than the lease is prepared as usual.
 *
 * <p>As thread-safe as the session.
 */
final class MySqlVotes implements DecidingCommit {
    private static final Logger log = LoggerFactory.getLogger(MySqlVotes.class);
    private static final String CONNECTOR_J = "com.mysql.cj.jdbc.JdbcConnection";
    private static final int ROLLED_BACK = 1402; // ER_XA_RBROLLBACK
    private static final int TIMED_OUT = 1613; // ER_XA_RBTIMEOUT
    private static final int DEADLOCK = 1614; // ER_XA_RBDEADLOCK
    private static final int TOO_LATE = 1242; // ER_SUBQUERY_NO_1_ROW, by which the insert reports its deadline

    private final XaSession session;
    private final ReadOnlyFlags flags;
    private final String ownLock;
    private final Duration idleTimeout;
    private final Consumer<String> warning;
    private final String schema;
    private final Optional<String> obstacle;
    private volatile @Nullable Proof proof;
    private volatile boolean mayInsert = true;

    /** Whether the session has the short {@code wait_timeout}. */
    private volatile boolean isHeld;

    private record Proof(LogLocation location, boolean isSameServer) {}

    /**
     * Examines a new connection.
     *
     * @param ownLock a named lock with a random name, which this session holds
     * @param warning gets each reason why a branch in the log's database is prepared after all, with its remedy
     */
    MySqlVotes(XaSession session, ReadOnlyFlags flags, String ownLock, Duration idleTimeout, Consumer<String> warning)
            throws SQLException {
        this.session = session;
        this.flags = flags;
        this.ownLock = ownLock;
        this.idleTimeout = idleTimeout;
        this.warning = warning;
        this.schema = session.one(row -> String.valueOf(row.getString(1)), "SELECT CAST(SCHEMA() AS CHAR(64))");
        this.obstacle = obstacle(session);
    }

    /** False if the server or the driver is unsuitable. The branches then vote through the driver. */
    boolean isUsable() {
        return obstacle.isEmpty();
    }

    private static Optional<String> obstacle(XaSession session) throws SQLException {
        String version = session.one(row -> row.getString(1), "SELECT VERSION()");
        if (!XaSuitability.isMySqlWithCrashSafeXa(version)) {
            return Optional.of("its server has version " + version + ". Use MySQL 8.0.30 or later");
        }
        // With this option, the driver remembers each branch until it has ended that branch itself.
        if (DriverTypes.ask(session.connection(), CONNECTOR_J, "getProperties").orElse(null) instanceof Properties own
                && own.getProperty("pinGlobalTxToPhysicalConnection", "").matches("(?i)true|yes")) {
            return Optional.of("its driver has the option pinGlobalTxToPhysicalConnection. Remove that option");
        }
        try {
            var _ = session.afterStatements(row -> true, "DO 0; SELECT 1");
            return Optional.empty();
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.LOST_CONNECTION || e instanceof SQLTimeoutException) {
                throw e;
            }
            return Optional.of("its driver sends only one statement at a time. Add allowMultiQueries=true to the URL of"
                    + " its XADataSource");
        }
    }

    /** Ends the branch and prepares it. Returns {@link ReadOnlyFlags#haveTurnedReadOnly}. */
    boolean prepare(BranchXid xid) throws XAException {
        String id = literal(xid);
        try {
            return flags.haveTurnedReadOnlyAfter("XA END " + id + "; XA PREPARE " + id, session);
        } catch (SQLException e) {
            throw asXaFailure(e);
        }
    }

    @Override
    public boolean isPossible(LocatedLog located, Duration timeLeftAtBegin, Duration timeLeft) {
        if (!mayInsert || !schema.equalsIgnoreCase(located.location().schema())) {
            return false;
        }
        Optional<String> reason = obstacle.or(() -> tooLong(timeLeft, located.lease()));
        reason.ifPresent(warning);
        return reason.isEmpty() && timeLeft.compareTo(idleTimeout) < 0 && isOnServerOf(located, timeLeft);
    }

    private static Optional<String> tooLong(Duration timeLeft, Duration lease) {
        return timeLeft.compareTo(lease) <= 0
                ? Optional.empty()
                : Optional.of("their transaction has more time left than the coordinator's lease of "
                        + LogText.duration(lease) + ". Shorten its timeout, or raise coordkit.two-phase.lease");
    }

    private boolean isOnServerOf(LocatedLog located, Duration timeLeft) {
        Proof known = proof;
        if (known == null || !known.location().equals(located.location())) {
            try {
                known = new Proof(located.location(), located.seesNamedLock(ownLock, timeLeft.dividedBy(4)));
            } catch (TxnException e) {
                log.debug("The log has not said whether it is on this branch's server, so the branch is prepared", e);
                return false;
            }
            proof = known;
        }
        return known.isSameServer();
    }

    @Override
    public void hold(Duration timeLeft) throws XAException, SQLException {
        Duration wholeSeconds = Duration.ofSeconds(timeLeft.toSeconds() + 1);
        isHeld = true;
        session.within(timeLeft, () -> session.execute(closeIfIdle(wholeSeconds)));
    }

    static String closeIfIdle(Duration timeout) {
        return "SET SESSION wait_timeout = " + timeout.toSeconds();
    }

    @Override
    public Result run(BranchXid xid, RowUpdate insert, Duration timeLeft) throws XAException {
        String id = literal(xid);
        // For a text that begins with INSERT, Connector/J would first ask whether the session is read-only.
        String statements = "DO 0; " + insert.statement() + "; XA END " + id + "; XA COMMIT " + id + " ONE PHASE; "
                + closeIfIdle(idleTimeout) + "; SELECT 1";
        try {
            var _ = session.limitedTo(
                    timeLeft, () -> session.afterStatements(row -> true, statements, insert.arguments()));
            isHeld = false;
            return Result.COMMITTED;
        } catch (SQLException e) {
            return afterFailure(e);
        }
    }

    /**
     * A branch that has the log's row, or the shared lock that a duplicate leaves on it, must never be prepared: it would
     * block its own decision for good. So only errors that {@code XA END} cannot cause count as a rejection.
     */
    private Result afterFailure(SQLException e) throws XAException {
        SqlFailureKind kind = e instanceof SQLTimeoutException ? SqlFailureKind.OTHER : SqlFailureKind.of(e);
        if (kind == SqlFailureKind.DUPLICATE_KEY) {
            return Result.ALREADY_DECIDED;
        }
        if (kind == SqlFailureKind.NO_RIGHT) {
            mayInsert = false;
            warning.accept(
                    "its account may not write to the log. To change that, grant it INSERT on " + LogLocation.TABLE);
        }
        if (kind.isForbidden()
                || kind.isContention()
                || kind == SqlFailureKind.BAD_STATEMENT
                || e.getErrorCode() == TOO_LATE) {
            log.debug("The database has rejected the insert of a decision, so the branch is prepared instead", e);
            return Result.REJECTED;
        }
        throw asXaFailure(e);
    }

    @Override
    public void withdraw(BranchXid xid) {
        try {
            session.execute("XA END " + literal(xid));
        } catch (SQLException e) {
            log.debug("{} could not be ended. Its rollback shows whether that matters", xid, e);
        }
    }

    @Override
    public void reset() throws SQLException {
        if (isHeld) {
            session.execute(closeIfIdle(idleTimeout));
            isHeld = false;
        }
    }

    private static String literal(BranchXid xid) {
        HexFormat hex = HexFormat.of();
        return "0x" + hex.formatHex(xid.getGlobalTransactionId()) + ",0x" + hex.formatHex(xid.getBranchQualifier())
                + "," + xid.getFormatId();
    }

    private static XAException asXaFailure(SQLException e) {
        int code = switch (e.getErrorCode()) {
            case ROLLED_BACK -> XAException.XA_RBROLLBACK;
            case TIMED_OUT -> XAException.XA_RBTIMEOUT;
            case DEADLOCK -> XAException.XA_RBDEADLOCK;
            default -> XAException.XAER_RMFAIL;
        };
        return XaErrors.failure(code, String.valueOf(e.getMessage()), e);
    }
}
