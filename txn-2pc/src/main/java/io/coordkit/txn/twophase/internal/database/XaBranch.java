package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.sql.Statements;
import io.coordkit.txn.Payload;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * An XA branch and the connection on which it runs, from its first statement to its end. This class moves the branch
 * through its {@linkplain BranchState states}. A {@link Vote} makes the calls of phase one. Thread-safe.
 */
public final class XaBranch {
    private final PooledXa connection;
    private final BranchXid xid;
    private final Payload payload;
    private final PreparedBranches prepared;
    private final MarkerRow marker;
    private final BranchMode mode;
    private final boolean readOnly;
    private final Duration timeLeftAtBegin;
    private final BranchBody body;
    private final BranchLock lock = new BranchLock();
    private final AtomicReference<BranchState> state = new AtomicReference<>(BranchState.ACTIVE);

    /** Replaced once, by {@link #finishBody(VotePlan)}. */
    private volatile Vote vote;

    /** Null unless this branch is the last resource. */
    private volatile @Nullable DecidingVote deciding;

    private XaBranch(
            PooledXa connection,
            BranchXid xid,
            PreparedBranches prepared,
            MarkerRow marker,
            BranchMode mode,
            Duration timeLeft) {
        this.connection = connection;
        this.xid = xid;
        this.payload = xid.payload();
        this.prepared = prepared;
        this.marker = marker;
        this.mode = mode;
        this.readOnly = mode.isReadOnly();
        this.timeLeftAtBegin = timeLeft;
        this.body = new BranchBody(connection, xid.gid(), mode, this::restart);
        this.vote = voteFor(null);
    }

    static XaBranch begin(
            PooledXa connection,
            BranchXid xid,
            PreparedBranches prepared,
            MarkerRow marker,
            BranchMode mode,
            Duration timeLeft)
            throws XAException, SQLException {
        start(connection, xid, mode, timeLeft);
        return new XaBranch(connection, xid, prepared, marker, mode, timeLeft);
    }

    private static void start(PooledXa connection, BranchXid xid, BranchMode mode, Duration timeLeft)
            throws XAException, SQLException {
        connection.session().within(timeLeft, () -> connection.server().start(connection, xid, mode, timeLeft));
        if (mode.keepsSessionLimits()) {
            connection.session().limitAnswers(false);
        }
    }

    /** Gives a branch that has only made plain reads a new snapshot. */
    private void restart() throws SQLException {
        try {
            lock.run(() -> {
                requireConnection();
                connection.xa().end(xid, XAResource.TMSUCCESS);
                connection.xa().rollback(xid);
                start(connection, xid, mode, timeLeftAtBegin);
            });
        } catch (XAException e) {
            connection.session().abort(); // otherwise further statements would commit on their own
            throw new SQLException(xid + " could not renew its snapshot: " + XaErrors.reason(e), "08006", e);
        }
    }

    /** Coordkit's own calls have its limit, whatever the body had. */
    private void limitAnswers() throws SQLException {
        if (mode.keepsSessionLimits()) {
            connection.session().limitAnswers(true);
        }
    }

    private Vote voteFor(@Nullable VotePlan plan) {
        if (readOnly) {
            return new ReadOnlyVote(connection, xid);
        }
        PooledXa.CheckedPrepare checked = connection.checkedPrepare();
        return plan != null && checked != null
                ? new CheckedVote(connection.session(), checked, xid, plan)
                : new DriverVote(connection, xid, prepared, marker, plan);
    }

    public boolean isReadOnly() {
        return readOnly;
    }

    /** See {@link BranchMode#isolation}. */
    public int isolation() {
        return mode.isolation();
    }

    public BranchXid xid() {
        return xid;
    }

    /** The {@link BranchXid#payload} of its ID. */
    public Payload payload() {
        return payload;
    }

    PooledXa connection() {
        return connection;
    }

    /** The connection for the transaction's body. It refuses to commit or roll back the transaction. */
    public Connection lent() {
        return body.lent();
    }

    /** The connection for Coordkit's own rows. Use it only before the body, or after {@link #finishBody()}. */
    public Statements session() {
        return connection.session();
    }

    /** See {@link BranchBody#revoke}. */
    void revoke() {
        body.revoke();
    }

    /** Whether the branch can commit together with a decision in that log. Waits for a running statement of the body. */
    public boolean canDecideIn(LocatedLog log, Duration timeLeft) {
        body.takeBack();
        return !readOnly
                && !body.hasChangedSession() // for example, a temporary table must still abort the transaction
                && connection.decidingCommit().isPossible(log, timeLeftAtBegin, timeLeft);
    }

    /**
     * Ends the part of the branch in which the transaction's body can write, and restores the role of the account.
     * Waits for a running statement. {@link #abort} can close the connection during this wait.
     *
     * @throws XAException if the branch cannot be committed
     */
    public void finishBody() throws XAException {
        finish(false);
    }

    /**
     * As {@link #finishBody()}, and sets how the branch votes. The server's check is left to the vote if that saves a round
     * trip. The XA end is left to it too, because the votes of all branches run at the same time.
     */
    public void finishBody(VotePlan plan) throws XAException {
        Vote planned = voteFor(plan);
        finish(planned.includesCheck());
        VotePlan.Decision decision = plan.decision();
        if (decision != null) {
            lock.run(() -> connection.decidingCommit().hold(plan.timeLeft().get()));
            leaveActive(BranchState.HELD);
            deciding = new DecidingVote(connection.decidingCommit(), xid, plan, decision);
        }
        vote = planned;
    }

    private void finish(boolean voteChecks) throws XAException {
        body.takeBack();
        lock.run(() -> {
            requireConnection();
            if (state() == BranchState.ACTIVE) {
                limitAnswers();
                body.finish(voteChecks);
                leaveActive(BranchState.BODY_FINISHED);
            }
        });
    }

    /** Ends all writes of the branch (XA end), also those of Coordkit. See {@link #finishBody()}. */
    public void end() throws XAException {
        finishBody();
        lock.run(() -> {
            requireConnection();
            if (isActive()) {
                vote.end();
                leaveActive(BranchState.IDLE);
            }
        });
    }

    /** Whether this thread may call {@link #prepare} itself; see {@link VotePlan#voter}. */
    boolean votesOnThisThread() {
        DecidingVote last = deciding;
        return last == null ? vote.isForThisThread() : last.plan().isVoter();
    }

    /** Names {@link #prepare} in messages. */
    String nameOfVote() {
        return deciding == null ? "prepare" : "last-resource commit";
    }

    /** Votes yes, or throws. A second call changes nothing. */
    public void prepare() throws XAException {
        lock.run(() -> {
            if (state() == BranchState.ENDED) {
                throw new XAException(XAException.XA_RBROLLBACK);
            }
            if (state() == BranchState.DECIDING) { // the first call has failed
                throw new XAException(XAException.XAER_RMFAIL);
            }
            if (state.compareAndSet(BranchState.HELD, BranchState.DECIDING)) {
                state.set(requireNonNull(deciding).cast() ? BranchState.DECIDED : BranchState.BODY_FINISHED);
            }
            if (!isPrepared() && !state().isOver()) {
                end();
                state.set(vote.cast());
            }
        });
    }

    void commit() throws XAException {
        lock.run(() -> {
            if (!state().isOver()) {
                connection.xa().commit(xid, false);
                state.set(BranchState.ENDED);
            }
        });
    }

    /** Commits without a prepare. Use this only for a transaction that has no other branches. */
    void commitOnePhase() throws XAException {
        lock.run(() -> {
            end();
            connection.xa().commit(xid, true);
            state.set(BranchState.ENDED);
        });
    }

    void rollback() throws XAException {
        body.takeBack();
        lock.run(() -> {
            requireConnection();
            BranchState before = state();
            if (before.isOver()) {
                return;
            }
            limitAnswers();
            if (before.needsXaEnd()) {
                connection.xa().end(xid, XAResource.TMFAIL);
            }
            connection.xa().rollback(xid);
            if (!state.compareAndSet(before, BranchState.ENDED)) { // the connection is being closed
                throw new XAException(XAException.XA_RBTIMEOUT);
            }
        });
    }

    /**
     * Makes the database forget a branch that it has committed or rolled back without waiting for the decision (a
     * heuristic outcome). The database lists the branch until this call.
     */
    void forget() throws XAException {
        lock.run(() -> {
            state.set(BranchState.ENDED);
            connection.xa().forget(xid);
        });
    }

    /**
     * Rolls the branch back by closing its connection, unless {@link #end} has succeeded. After that, the branch may be
     * prepared, and its transaction may be decided. Takes no lock, because an unanswered call may hold it.
     *
     * @return whether the connection is being closed
     */
    public boolean abort(Executor threads) {
        if (!moveIfActive(BranchState.ABORTED)) {
            return false;
        }
        revoke();
        threads.execute(connection.session()::abort);
        return true;
    }

    /**
     * Makes the connection ready for the next branch, which may write. Returns false if that fails, or if the body has
     * changed the session. Call this after the branch has ended.
     */
    boolean resetForReuse() {
        try {
            connection.server().reset(connection, mode);
            return !body.hasChangedSession();
        } catch (SQLException | RuntimeException e) { // some drivers report a lost connection by a runtime exception
            return false;
        }
    }

    /** Competes with {@link #abort}. So a connection that is being closed is neither prepared nor reused. */
    private void leaveActive(BranchState next) throws XAException {
        if (!moveIfActive(next)) {
            throw new XAException(XAException.XA_RBTIMEOUT);
        }
    }

    private boolean moveIfActive(BranchState next) {
        return state.getAndUpdate(now -> now.isActive() ? next : now).isActive();
    }

    private void requireConnection() throws XAException {
        if (state() == BranchState.ABORTED) {
            throw new XAException(XAException.XA_RBTIMEOUT);
        }
    }

    BranchState state() {
        return requireNonNull(state.get());
    }

    /** Whether {@link #abort} would close the connection. */
    public boolean isActive() {
        return state().isActive();
    }

    public boolean isPrepared() {
        return state() == BranchState.PREPARED;
    }

    /** Whether the server has confirmed the commit with the decision. */
    public boolean hasDecided() {
        return state() == BranchState.DECIDED;
    }

    /** Whether an XA call is running. */
    boolean isBusy() {
        return lock.isBusy();
    }

    /** If an XA call is running, waits for it. Also returns true if that takes longer than 1 s. */
    boolean mayBePrepared() {
        return !lock.awaitFree() || isPrepared();
    }
}
