package io.coordkit.txn.twophase.internal.database;

import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.participant.ConflictRefusals;
import io.coordkit.txn.spi.BranchReply;
import java.util.Set;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs phase one of two-phase commit in one database: prepares branches. A duplicate prepare gets the same answer as
 * the first. Thread-safe.
 */
final class BranchPreparation {
    private static final Logger log = LoggerFactory.getLogger(BranchPreparation.class);
    private static final int VOTES_REMEMBERED = 10_000;

    private final String database;
    private final OpenBranches open;
    private final PreparedBranches prepared;
    /**
     * The latest branches that ended with a read-only vote. A duplicate prepare of one of these gets the same answer.
     * For an older branch, the duplicate prepare is refused. That is safe, because the transaction is then aborted.
     */
    private final Set<BranchXid> readOnly = LatestSet.of(VOTES_REMEMBERED);

    BranchPreparation(String database, OpenBranches open, PreparedBranches prepared) {
        this.database = database;
        this.open = open;
        this.prepared = prepared;
    }

    /**
     * Prepares a branch. The reason of a refusal does not contain the database's error message, because applications
     * may show the reason to customers. That message is only written to the application's log.
     *
     * @throws TxnException if it is unknown whether the branch is prepared
     */
    BranchReply prepare(BranchXid xid) {
        XaBranch branch = open.find(xid);
        if (branch == null && readOnly.contains(xid)) {
            return new BranchReply.ReadOnly(); // the first answer was lost
        }
        if (branch == null && prepared.findForVote(xid::equals).isPresent()) {
            prepared.awaitReplicated();
            return new BranchReply.Done();
        }
        if (branch == null) {
            return new BranchReply.Refused(
                    BranchReply.Code.BUSINESS,
                    "the connection to database '" + database + "' was lost before the prepare");
        }
        try {
            branch.prepare();
            if (branch.state() == BranchState.READ_ONLY) {
                readOnly.add(xid);
                open.release(branch);
                return new BranchReply.ReadOnly();
            }
            return new BranchReply.Done();
        } catch (BranchLock.BusyException e) {
            throw XaErrors.unanswered(database, branch.nameOfVote(), xid, e);
        } catch (DriverVote.ReadOnlyServerException e) {
            return refuseAsReadOnly(branch, e.isOnlyVote);
        } catch (DecidingVote.AlreadyDecidedException e) {
            open.forget(branch);
            return new BranchReply.Refused(BranchReply.Code.BUSINESS, "the transaction is already decided");
        } catch (XAException e) {
            // The connection's state is unknown. Closing it rolls the branch back, unless the branch is prepared.
            open.discard(branch);
            if (XaErrors.isRollback(e)) {
                log.warn(
                        "{} was rolled back by database '{}' instead of being prepared, so its transaction is aborted:"
                                + " {}",
                        xid,
                        database,
                        XaErrors.reason(e));
                return XaErrors.isConflict(e)
                        ? ConflictRefusals.refusal(database)
                        : new BranchReply.Refused(
                                BranchReply.Code.BUSINESS,
                                "database '" + database + "' rolled back its changes" + XaErrors.because(e));
            }
            throw XaErrors.unanswered(database, branch.nameOfVote(), xid, e);
        }
    }

    /** @param isOnlyVote if false, the transaction may still commit, so only its abort may roll the branch back */
    private BranchReply refuseAsReadOnly(XaBranch branch, boolean isOnlyVote) {
        boolean isRolledBack = isOnlyVote && open.forget(branch);
        open.discard(branch);
        log.warn(
                "{} votes no, because the server of database '{}' has become read-only, as in a switchover. {}",
                branch.xid(),
                database,
                isRolledBack ? "It is rolled back" : PreparedBranches.staysPrepared(branch.xid()));
        return new BranchReply.Refused(
                BranchReply.Code.BUSINESS, "database '" + database + "' became read-only before it could vote");
    }
}
