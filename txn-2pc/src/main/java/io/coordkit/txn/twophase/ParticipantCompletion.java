package io.coordkit.txn.twophase;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaGuard;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the calls that a participant gets after its branches have voted: pre-commit, commit and rollback. Duplicate
 * calls get the same answer. If a branch has already done the opposite of the decision, the call is refused as a
 * heuristic outcome. A branch of another log or participant with the same gid and number is never ended. Thread-safe.
 */
final class ParticipantCompletion {
    private static final Logger log = LoggerFactory.getLogger(ParticipantCompletion.class);

    private final OpenDatabase database;
    private final XaGuard guard;
    private final ParticipantCodes codes;
    private final BranchVotes votes;
    private final boolean readOnly;
    private final Duration retention;
    private final @Nullable ThreePhaseBranches threePhase;

    /**
     * @param retention how long the guard table remembers committed branches
     * @param threePhase null if the participant does not support three-phase commits
     */
    ParticipantCompletion(
            OpenDatabase database,
            XaGuard guard,
            ParticipantCodes codes,
            BranchVotes votes,
            boolean readOnly,
            Duration retention,
            @Nullable ThreePhaseBranches threePhase) {
        this.database = database;
        this.guard = guard;
        this.codes = codes;
        this.votes = votes;
        this.readOnly = readOnly;
        this.retention = retention;
        this.threePhase = threePhase;
    }

    BranchReply preCommit(BranchCall call) {
        if (readOnly) {
            return new BranchReply.Done();
        }
        if (threePhase == null || findPrepared(call, false).isEmpty()) {
            return new BranchReply.Refused(
                    BranchReply.Code.WRONG_STATE, call + " came, but the branch is not prepared");
        }
        return threePhase.preCommit(call);
    }

    /** Commits or rolls back a branch, as its transaction was decided. */
    BranchReply end(BranchCall call, boolean commit) {
        return threePhase == null || meetsForeign(call)
                ? endPrepared(call, commit)
                : threePhase.decided(call, commit, () -> endPrepared(call, commit));
    }

    /** The row of a three-phase commit has no participant in its key, so it must not get another branch's decision. */
    private boolean meetsForeign(BranchCall call) {
        return guard.preparedOrCommitted(BranchName.of(call))
                .filter(xid -> !isOwn(xid, call))
                .isPresent();
    }

    private boolean isOwn(BranchXid xid, BranchCall call) {
        return codes.refusal(xid, call).isEmpty();
    }

    private Optional<BranchXid> findPrepared(BranchCall call, boolean ofPrimary) {
        return database.findPrepared(BranchName.of(call), ofPrimary).filter(xid -> isOwn(xid, call));
    }

    /** Whether the guard table proves that the call's own branch is committed. */
    private boolean isCommitted(BranchCall call) {
        BranchName name = BranchName.of(call);
        return guard.isDone(name)
                && guard.committed(name).map(xid -> isOwn(xid, call)).orElse(true);
    }

    private BranchReply endPrepared(BranchCall call, boolean commit) {
        BranchName name = BranchName.of(call);
        Supplier<BranchReply> unknown = () -> commit ? committed(call, name) : rolledBack(call, name);
        if (!commit && !readOnly) {
            votes.cancel(call);
        }
        boolean working = votes.isPending(call);
        if (working && !commit) {
            // Closes the connection. After a mere rollback, the work would continue there without a transaction.
            database.held().stream()
                    .filter(branch -> name.equals(BranchName.of(branch.xid())) && !branch.isPrepared())
                    .forEach(database::abort);
        }
        Optional<BranchXid> prepared = findPrepared(call, commit && !readOnly);
        if (prepared.isEmpty() && working) {
            throw new TxnException(name + " is still at work and cannot be ended yet", null);
        }
        return prepared.map(xid -> database.end(xid, commit, unknown)).orElseGet(unknown);
    }

    /**
     * The answer to the rollback of a branch that is not prepared. A row in the guard table proves that the branch was
     * committed, so the rollback is refused.
     */
    private BranchReply rolledBack(BranchCall call, BranchName name) {
        return !readOnly && isCommitted(call)
                ? new BranchReply.Refused(
                        BranchReply.Code.HEURISTIC,
                        name + " should be rolled back, but has been committed in database '" + database.name()
                                + "', perhaps by hand")
                : new BranchReply.Done();
    }

    /**
     * The answer to the commit of a branch that is not prepared. A row in the guard table proves that the branch is
     * already committed.
     */
    private BranchReply committed(BranchCall call, BranchName name) {
        if (readOnly) {
            return new BranchReply.Done();
        }
        if (isCommitted(call)) {
            database.awaitReplicated();
            return new BranchReply.Done();
        }
        if (call.deadline().plus(retention).isBefore(Instant.now())) {
            log.warn(
                    "{} is reported as committed without proof: its transaction is older than the retention of {}, so"
                            + " its guard row may have been deleted",
                    name,
                    LogText.duration(retention));
            return new BranchReply.Done();
        }
        return new BranchReply.Refused(
                BranchReply.Code.HEURISTIC,
                name + " should be committed, but is neither prepared nor committed in database '" + database.name()
                        + "'. It was rolled back, perhaps by hand");
    }
}
