package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.jdbc.internal.xa.XaSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * The calls with which one {@link XaBranch} votes. Immutable.
 *
 * @param plan null for a participant's branch, which always prepares through its driver
 */
record BranchVote(
        PooledXa connection,
        BranchXid xid,
        boolean readOnly,
        PreparedBranches prepared,
        @Nullable VotePlan plan) {
    /** Leaves the server time to answer the cancel that is sent at the transaction's timeout. */
    private static final Duration AFTER_TIMEOUT = Duration.ofMillis(250);

    enum Result {
        PREPARED,

        /** The branch changed nothing and has ended. */
        READ_ONLY,

        /** The branch has committed together with the decision. */
        DECIDED
    }

    @FunctionalInterface
    private interface Call<T> {
        T run() throws XAException, SQLException;
    }

    /** Whether the server's check of the branch travels with the vote, which saves a round trip. */
    boolean includesCheck() {
        return plan != null && connection.checkedPrepare() != null && !readOnly;
    }

    /** Whether the XA end travels with the vote. */
    boolean includesEnd() {
        return plan != null && connection.mySqlVotes() != null && !readOnly;
    }

    /** Whether the branch must write a {@link MarkerRow} before its XA end. */
    boolean needsMarker() {
        return plan != null
                && plan.keepsLocks()
                && !readOnly
                && connection.server().detachesBranches();
    }

    boolean decides() {
        return plan != null && plan.decision() != null;
    }

    /**
     * Whether this thread is the plan's voter. False for a vote of several round trips, and on a virtual thread, whose
     * interrupt would close the connection. The server could then finish the prepare after the rollback, and the rows
     * would stay locked until a scan.
     */
    boolean isForThisThread() {
        Thread thread = Thread.currentThread();
        return plan != null
                && thread.equals(plan.voter())
                && !thread.isVirtual()
                && (includesCheck() || includesEnd() || decides());
    }

    /** Call this after the XA end. */
    Result cast() throws XAException, SQLException {
        if (plan == null) {
            return prepareByDriver();
        }
        Supplier<Duration> timeLeft = plan.timeLeft();
        VotePlan.Decision decision = plan.decision();
        if (decision != null) {
            DecidingCommit commit = requireNonNull(connection.decidingCommit());
            DecidingCommit.Result result = inTime(timeLeft, () -> commit.run(xid, decision.insert(), timeLeft.get()));
            if (result == DecidingCommit.Result.COMMITTED) {
                return Result.DECIDED;
            }
            decision.rejected();
            if (result == DecidingCommit.Result.ALREADY_DECIDED) {
                throw new AlreadyDecidedException();
            }
        }
        if (includesEnd()) {
            return unlessReadOnly(inTime(
                    timeLeft, () -> requireNonNull(connection.mySqlVotes()).prepare(xid)));
        }
        return inTime(timeLeft, () -> includesCheck() ? prepareWithCheck(timeLeft.get()) : prepareByDriver());
    }

    /** The caller's thread is blocked in the driver, so it can notice neither its timeout nor an interrupt by itself. */
    private <T> T inTime(Supplier<Duration> timeLeft, Call<T> call) throws XAException, SQLException {
        XaSession session = connection.session();
        AtomicReference<T> answer = new AtomicReference<>();
        XaSession.Calls vote = () -> answer.set(call.run());
        if (isForThisThread()) {
            session.unlessAbandoned(
                    Thread.currentThread()::isInterrupted,
                    () -> session.within(timeLeft.get().plus(AFTER_TIMEOUT), vote));
        } else {
            session.unlessAbandoned(requireNonNull(plan).isAbandoned(), vote);
        }
        return requireNonNull(answer.get());
    }

    private Result prepareWithCheck(Duration timeLeft) throws XAException {
        requireNonNull(connection.checkedPrepare()).run(xid, timeLeft);
        return Result.PREPARED;
    }

    private Result prepareByDriver() throws XAException, SQLException {
        if (readOnly && !connection.server().hasChanged(connection.session())) {
            connection.xa().rollback(xid); // this releases its locks
            return Result.READ_ONLY;
        }
        if (connection.xa().prepare(xid) == XAResource.XA_RDONLY) {
            return Result.READ_ONLY;
        }
        ReadOnlyFlags flags = connection.flags();
        return unlessReadOnly(flags != null && !readOnly && flags.haveTurnedReadOnly(connection.session()));
    }

    /** @param haveFlagsTurned see {@link ReadOnlyFlags#haveTurnedReadOnly} */
    private Result unlessReadOnly(boolean haveFlagsTurned) throws XAException, SQLException {
        if (haveFlagsTurned && !prepared.isWritableServerOf(connection)) {
            throw new ReadOnlyServerException(plan != null);
        }
        return Result.PREPARED;
    }

    /** The last resource has found a decision about its gid in the log, and must be rolled back. */
    static final class AlreadyDecidedException extends XAException {
        private static final long serialVersionUID = 1L;

        AlreadyDecidedException() {
            super("its transaction is already decided");
            this.errorCode = XAException.XAER_RMERR;
        }
    }

    /** The server has prepared the branch, but has become read-only. See {@link ReadOnlyFlags}. */
    static final class ReadOnlyServerException extends XAException {
        private static final long serialVersionUID = 1L;

        /** False for a participant's branch. Another instance may have listed it in time, and voted yes. */
        final boolean isOnlyVote;

        ReadOnlyServerException(boolean isOnlyVote) {
            super("its server has become read-only");
            this.errorCode = XAException.XAER_RMERR;
            this.isOnlyVote = isOnlyVote;
        }
    }
}
