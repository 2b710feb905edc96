package io.coordkit.txn.twophase;

import io.coordkit.internal.WorkGate;
import io.coordkit.lock.MultiHold;
import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.PayloadReader;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.participant.ConflictRefusals;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.internal.PayloadChecks;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import io.coordkit.txn.twophase.internal.database.XaErrors;
import io.coordkit.txn.twophase.internal.database.XaGuard;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs phase one of two-phase commit for a participant. Runs the business code of a branch, then makes the database
 * prepare the changes. Thread-safe.
 *
 * @param <P> the type of the payload
 */
final class ParticipantPreparation<P> {
    private static final Logger log = LoggerFactory.getLogger(ParticipantPreparation.class);
    private static final Duration MIN_TIME = Duration.ofSeconds(5);

    private final OpenDatabase database;
    private final XaGuard guard;
    private final ParticipantCodes codes;
    private final XaStep.Work<P> work;
    private final PayloadReader<P> reader;
    private final boolean readOnly;
    private final @Nullable ThreePhaseBranches threePhase;
    private final Scheduler scheduler;
    private final AtomicInteger serial = new AtomicInteger();

    /** @param threePhase null if the participant does not support three-phase commits */
    ParticipantPreparation(
            OpenDatabase database,
            XaGuard guard,
            ParticipantCodes codes,
            XaStep.Work<P> work,
            PayloadReader<P> reader,
            boolean readOnly,
            @Nullable ThreePhaseBranches threePhase,
            Scheduler scheduler) {
        this.database = database;
        this.guard = guard;
        this.codes = codes;
        this.work = work;
        this.reader = reader;
        this.readOnly = readOnly;
        this.threePhase = threePhase;
        this.scheduler = scheduler;
    }

    /**
     * Runs the work of a branch, prepares the branch, and returns its vote.
     *
     * @param holds the locks around the work; null if there are none
     * @throws TxnException if the work failed, or it is unknown whether the branch is prepared; the call can be
     *     retried
     */
    BranchReply vote(BranchCall call, @Nullable MultiHold holds) {
        return call.operation() == Operation.TRY ? prepare(call, holds) : canCommit(call, holds);
    }

    /** Refuses a payload that cannot be read, because every repetition would fail again. */
    static <P> P read(PayloadReader<P> reader, BranchCall call) {
        try {
            return PayloadChecks.readNew(reader, call.payload().toByteArray());
        } catch (IOException e) {
            throw new RefusedException(
                    BranchReply.Code.UNSUPPORTED, call + " has an unreadable payload: " + e.getMessage());
        }
    }

    private BranchReply canCommit(BranchCall call, @Nullable MultiHold holds) {
        if (readOnly) {
            return prepare(call, holds); // a read-only branch ends with its vote, so it never has to end by itself
        }
        if (threePhase == null) {
            return new BranchReply.Refused(
                    BranchReply.Code.UNSUPPORTED,
                    "participant '" + call.participant()
                            + "' does not support three-phase commits: set endsAlone(...) on the participant");
        }
        return threePhase
                .begin(call)
                .map(certain -> afterOutcome(call, certain))
                .orElseGet(() -> prepare(call, holds));
    }

    private BranchReply prepare(BranchCall call, @Nullable MultiHold holds) {
        BranchName name = BranchName.of(call);
        // A first attempt does not ask the database. It waits for the guard row of a branch that another process holds.
        Optional<BranchXid> prepared = call.attempt() > 1 ? database.findForVote(name) : heldForeign(call);
        if (prepared.isPresent()) {
            return repeated(call, prepared);
        }
        String code = readOnly ? "" : codes.code(call.participant());
        XaBranch branch;
        try {
            branch = database.begin(
                    connection -> xid(call, connection)
                            .withParticipantCode(code, call.origin().home()),
                    readOnly);
        } catch (RefusedException e) {
            return e.toReply();
        }
        Scheduled end = scheduler.schedule(timeLeft(call), () -> expire(call, branch));
        boolean worked = false;
        try {
            Optional<BranchReply> earlier = readOnly ? Optional.empty() : writeGuardRow(call, branch);
            if (earlier.isPresent()) {
                return earlier.get();
            }
            JoinedBody.runWork(call.gid(), database, branch.lent(), () -> {
                work.run(new XaStep(call, BranchHandles.on(branch.lent()).open(), holds), read(reader, call));
                return true;
            });
            if (holds != null) {
                holds.check();
            }
            branch.end();
            WorkGate.requireNotExpired();
            requireNotCancelled(call);
            worked = true;
        } catch (RefusedException e) {
            return e.toReply();
        } catch (SQLException | XAException | RuntimeException e) {
            String message = call + " failed and was rolled back";
            throw XaErrors.isConflict(e)
                    ? new ParticipantBusyException(message + ": " + FailureText.of(e), e)
                    : new CallFailedException(message, e);
        } finally {
            if (!worked) {
                database.forget(branch); // which waits for a statement that the work has left running
            }
            end.cancel();
        }
        BranchReply reply = database.prepare(branch.xid());
        if (ConflictRefusals.isConflict(reply)) { // the coordinator retries the call, so the work runs again
            throw new ParticipantBusyException(call + " failed: " + ConflictRefusals.reason(database.name()), null);
        }
        if (readOnly && reply instanceof BranchReply.Done) {
            BranchReply unusedReply = database.end(branch.xid(), false);
            log.warn(
                    "{} was refused and rolled back: its work has written or locked rows, but the participant is"
                            + " read-only. Remove readOnly() from the participant, or the writes from its work",
                    call);
            return new BranchReply.Refused(
                    BranchReply.Code.BUSINESS, "the participant is read-only, but its work has written or locked rows");
        }
        return reply;
    }

    /** Returns the vote if the branch has been committed before, or if another instance prepares it first. */
    private Optional<BranchReply> writeGuardRow(BranchCall call, XaBranch branch) throws SQLException {
        GuardRowWait wait = GuardRowWait.begin(database, branch, scheduler);
        boolean isNew = false;
        Optional<BranchXid> elsewhere;
        try {
            isNew = guard.isNew(branch.session(), branch.xid(), call.payload());
        } catch (SQLException e) {
            if (wait.end().isEmpty()) {
                throw e;
            }
        } finally {
            elsewhere = wait.end();
        }
        if (elsewhere.isPresent()) {
            database.abort(branch); // or the watcher's abort could come after the connection is back in its pool
            return Optional.of(repeated(call, elsewhere));
        }
        return isNew ? Optional.empty() : Optional.of(repeated(call, guard.committed(BranchName.of(call))));
    }

    /**
     * The time until the transaction's deadline, by this machine's clock. It is at least 5 s, because this clock may be
     * ahead of the transaction log's clock.
     */
    private static Duration timeLeft(BranchCall call) {
        Duration left = Duration.between(Instant.now(), call.deadline());
        return left.compareTo(MIN_TIME) < 0 ? MIN_TIME : left;
    }

    /**
     * Rolls back a branch whose work is still running at the transaction's deadline. The coordinator does not wait for
     * the branch any more, and may have died before it could cancel the branch.
     */
    private void expire(BranchCall call, XaBranch branch) {
        log.warn(
                "{} has not finished its work by the transaction's deadline. Its connection is closed and its changes"
                        + " are rolled back",
                call);
        database.abort(branch);
    }

    private Optional<BranchXid> heldForeign(BranchCall call) {
        return database.heldPrepared().stream()
                .filter(xid -> BranchName.of(xid).equals(BranchName.of(call)))
                .filter(xid -> codes.refusal(xid, call).isPresent())
                .findFirst();
    }

    /** The outcome that is stored for the call's gid and number counts only if the call is about the same branch. */
    private BranchReply afterOutcome(BranchCall call, BranchReply stored) {
        Optional<BranchXid> earlier = guard.preparedOrCommitted(BranchName.of(call));
        return stored instanceof BranchReply.Done
                ? repeated(call, earlier)
                : earlier.flatMap(xid -> codes.refusal(xid, call)).orElse(stored);
    }

    /**
     * The answer to a prepare whose gid and number are already prepared or committed.
     *
     * @param earlier the ID of that branch, if it is known
     */
    private BranchReply repeated(BranchCall call, Optional<BranchXid> earlier) {
        if (earlier.isEmpty() && guard.lack().isPresent()) {
            return new BranchReply.Refused(
                    BranchReply.Code.UNSUPPORTED,
                    call + " has met a committed branch with its gid, which may belong to another log or participant. "
                            + guard.lack().get());
        }
        database.awaitReplicated();
        return earlier.flatMap(xid -> codes.refusal(xid, call))
                .orElseGet(() -> guard.hadAnotherPayload(BranchName.of(call), call.payload())
                        ? BranchIdentity.of(call).refuse(call, BranchIdentity.Difference.REQUEST)
                        : new BranchReply.Done());
    }

    /**
     * Refuses to prepare a branch of a three-phase commit that was cancelled while its work was running. That cancel
     * found no prepared branch to roll back. A cancel that comes after the vote finds the prepared branch.
     */
    private void requireNotCancelled(BranchCall call) {
        if (call.operation() == Operation.CAN_COMMIT && threePhase != null && !threePhase.claim(call)) {
            throw new RefusedException(BranchReply.Code.LATE_TRY, call + " was cancelled while it was working");
        }
    }

    private BranchXid xid(BranchCall call, long connection) {
        BranchXid xid = BranchXid.of(
                call.gid(),
                call.branch(),
                call.deadline(),
                connection,
                serial.incrementAndGet(),
                call.origin().home(),
                call.origin().coordinator());
        if (!xid.leavesRoomForOwner() || call.branch().contains(":")) {
            throw new RefusedException(
                    BranchReply.Code.UNSUPPORTED,
                    "The names of branch '" + call.branch() + "', log '" + xid.home() + "' and coordinator '"
                            + xid.coordinator() + "' are too long together for an XA id, or the branch has a colon in"
                            + " its name");
        }
        return xid;
    }
}
