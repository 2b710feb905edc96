package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last-resource commit of one connection to MySQL: the insert of the decision, {@code XA END}, and {@code XA COMMIT
 * ONE PHASE}. The branch stays an XA branch, because only that cannot commit a part of its work, as an ordinary
 * transaction does after a caught deadlock.
 *
 * <p><b>The log's own database.</b> A dump locks all tables of one database. If a branch there were prepared, it would
 * block that dump, and the dump would block the log. So a branch in another database of the server never decides.
 *
 * <p><b>A frozen coordinator.</b> Recovery can roll back a prepared branch when its coordinator's lease has ended, but
 * not an open one. After the insert, the open one also keeps recovery from storing an abort. So from the votes of the
 * others until the commit, the session's {@link WaitTimeout} is the rest of the transaction's timeout. A transaction with
 * more time left than the lease is prepared as usual.
 *
 * <p>As thread-safe as the session.
 */
final class MySqlDecidingCommit implements DecidingCommit {
    private static final Logger log = LoggerFactory.getLogger(MySqlDecidingCommit.class);

    private final XaSession session;
    private final LogProximity proximity;
    private final WaitTimeout waitTimeout;
    private volatile boolean mayInsert = true;

    MySqlDecidingCommit(XaSession session, LogProximity proximity, WaitTimeout waitTimeout) {
        this.session = session;
        this.proximity = proximity;
        this.waitTimeout = waitTimeout;
    }

    @Override
    public boolean isPossible(LocatedLog located, Duration timeLeftAtBegin, Duration timeLeft) {
        return mayInsert
                && timeLeft.compareTo(located.lease()) <= 0
                && waitTimeout.allows(timeLeft)
                && proximity.isInDatabaseOf(located, timeLeft).orElse(false);
    }

    @Override
    public void hold(Duration timeLeft) throws XAException, SQLException {
        session.within(timeLeft, () -> waitTimeout.shortenTo(timeLeft));
    }

    @Override
    public Result run(BranchXid xid, RowUpdate insert, VotePlan plan) throws XAException, SQLException {
        try {
            if (!plan.inTime(session, () -> session.limitedTo(plan.timeLeft().get(), () -> session.runKept(insert)))) {
                return Result.REJECTED; // the deadline has passed, by this server's clock
            }
        } catch (SQLException e) {
            requireNonNull(plan.decision()).rejected(); // even if the answer is lost, no commit follows
            return afterFailedInsert(e);
        }
        // From here on, the branch has the log's row. If it were prepared, it would block its own decision for good.
        var _ = plan.inTime(
                session,
                () -> session.watched(() -> {
                    session.xa().end(xid, XAResource.TMSUCCESS);
                    return true;
                }));
        return plan.inTime(
                session,
                () -> session.watched(() -> {
                    session.xa().commit(xid, true);
                    return Result.COMMITTED;
                }));
    }

    /** A duplicate leaves a shared lock on the log's row, so that branch must not be prepared either. */
    private Result afterFailedInsert(SQLException e) throws XAException, SQLException {
        SqlFailureKind kind = e instanceof SQLTimeoutException ? SqlFailureKind.OTHER : SqlFailureKind.of(e);
        switch (kind) {
            case DUPLICATE_KEY -> {
                return Result.ALREADY_DECIDED;
            }
            case CONFLICT ->
                throw XaErrors.rolledBack(
                        "it could not insert the decision. Look for a mysqldump without --single-transaction, or another LOCK TABLES. Cause: "
                                + SqlFailureKind.reason(e),
                        e);
            case NO_RIGHT -> mayInsert = false;
            case READ_ONLY, LOCK_TIMEOUT, BAD_STATEMENT -> {}
            default -> throw e;
        }
        log.debug("The database has rejected the insert of a decision, so the branch is prepared instead", e);
        return Result.REJECTED;
    }
}
