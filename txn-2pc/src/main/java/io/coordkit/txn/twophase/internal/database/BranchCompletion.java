package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchReply;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs phase two of two-phase commit in one database: commits branches or rolls them back, as decided. Uses the
 * connection that prepared the branch if this process has it, otherwise another one. Tells the coordinator if the
 * database has already ended a branch against the decision (a heuristic outcome). Thread-safe.
 */
final class BranchCompletion {
    private static final Logger log = LoggerFactory.getLogger(BranchCompletion.class);

    private final String database;
    private final DatabaseRegistration registration;
    private final OpenBranches open;
    private final PreparedBranches prepared;

    BranchCompletion(String database, DatabaseRegistration registration, OpenBranches open, PreparedBranches prepared) {
        this.database = database;
        this.registration = registration;
        this.open = open;
        this.prepared = prepared;
    }

    /**
     * Commits or rolls back a branch. If the database does not know the branch any more, the branch has already ended.
     */
    BranchReply end(BranchXid xid, boolean commit) {
        return end(xid, commit, () -> ended(xid, commit));
    }

    /**
     * The answer for a branch that the database does not know any more: the branch has already ended. But a commit is
     * refused if the branch was prepared in another database.
     */
    private BranchReply ended(BranchXid xid, boolean commit) {
        return !commit || registration.isOurs(xid)
                ? new BranchReply.Done()
                : new BranchReply.Refused(
                        BranchReply.Code.WRONG_STATE,
                        "branch " + xid.branch()
                                + " was prepared in another database than the one that is registered as '" + database
                                + "' now. Correct the URL, or register the database that has the branch");
    }

    /**
     * Commits or rolls back a branch.
     *
     * @param ifUnknown gives the answer if the database does not know the branch any more
     * @throws TxnException if it is unknown whether the branch has ended; call this method again
     */
    BranchReply end(BranchXid xid, boolean commit, Supplier<BranchReply> ifUnknown) {
        Supplier<BranchReply> unknown = () -> {
            XAException doubt = commit ? prepared.doubt(xid) : null;
            return doubt == null ? ifUnknown.get() : XaErrors.heuristic(xid, doubt);
        };
        XaBranch branch = open.find(xid);
        if (branch == null) {
            return prepared.settle(xid, commit, true, unknown);
        }
        boolean outlives = registration.server().preparedOutlivesConnection();
        if (!commit && branch.isPrepared() && !outlives && !prepared.contains(xid)) {
            open.discard(branch); // its own connection would answer "done" even if another one had committed the branch
            return unknown.get();
        }
        return endByItsConnection(branch, commit, unknown);
    }

    private BranchReply endByItsConnection(XaBranch branch, boolean commit, Supplier<BranchReply> unknown) {
        BranchXid xid = branch.xid();
        try {
            if (commit) {
                branch.commit();
            } else {
                branch.rollback();
            }
            open.release(branch);
            return new BranchReply.Done();
        } catch (BranchLock.BusyException e) {
            throw XaErrors.unanswered(database, commit ? "commit" : "rollback", xid, e);
        } catch (XAException e) {
            if (XaErrors.isAsDecided(e, commit)) {
                forgetOutcome(branch);
                return new BranchReply.Done();
            }
            if (XaErrors.isAgainstDecision(e, commit)) {
                open.discard(branch);
                return XaErrors.heuristic(xid, e);
            }
            log.debug("{}: its own connection did not end it, trying another: {}", xid, XaErrors.reason(e));
            prepared.noteDoubt(xid, commit, e);
            return endByAnother(branch, commit, unknown);
        }
    }

    /**
     * Commits or rolls back a branch over another connection than its own. H2 rolls back a prepared branch when its
     * connection is closed. So on H2, the branch's own connection is closed only after the branch has ended.
     */
    private BranchReply endByAnother(XaBranch branch, boolean commit, Supplier<BranchReply> unknown) {
        if (registration.server().preparedOutlivesConnection()) {
            open.discard(branch);
        }
        BranchReply reply = prepared.settle(branch.xid(), commit, true, unknown);
        open.discard(branch);
        return reply;
    }

    /**
     * Makes the database forget a branch that it has committed or rolled back without waiting for the decision (a
     * heuristic outcome). The decision was the same, so the data is correct. But the database lists the branch until
     * this call.
     */
    private void forgetOutcome(XaBranch branch) {
        try {
            branch.forget();
            open.release(branch);
        } catch (XAException e) {
            log.warn(
                    "{} was committed or rolled back as decided, but database '{}' still lists it, because XA forget"
                            + " failed ({}). The data is correct",
                    branch.xid(),
                    database,
                    XaErrors.reason(e));
            open.discard(branch);
        }
    }

    /**
     * Commits or rolls back a branch in doubt, as its transaction log has answered. If a connection of another process
     * still holds a branch that must be committed, that connection is not ended by force. The coordinator that
     * completes the transaction does that.
     */
    void endInDoubt(BranchXid xid, boolean commit) {
        BranchReply reply = open.find(xid) == null
                ? prepared.settle(xid, commit, !commit, BranchReply.Done::new)
                : end(xid, commit);
        if (reply instanceof BranchReply.Refused refused) {
            log.error(
                    "{} in database '{}' should have been {} like the rest of its transaction, but: {}. The databases"
                            + " of the transaction may differ: compare their data and correct it by hand. {}",
                    xid,
                    database,
                    commit ? "committed" : "rolled back",
                    refused.reason(),
                    Runbook.DIVERGENCE.see());
        } else {
            log.info(
                    "{} was in doubt in database '{}'. It is now {}, as its transaction log has decided. Coordinator"
                            + " '{}' had not completed it",
                    xid,
                    database,
                    commit ? "committed" : "rolled back",
                    xid.coordinator());
        }
    }
}
