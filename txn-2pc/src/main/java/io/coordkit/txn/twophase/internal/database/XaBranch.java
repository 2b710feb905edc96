package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.snapshot.SnapshotWatch;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.Payload;
import io.coordkit.txn.coordinator.internal.LocatedLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * An XA branch and the connection on which it runs, from its first statement to its end. XA calls for the branch run
 * one after the other. While the server has not answered a call, the next call waits for 1 s and then fails. So a
 * server that does not answer blocks only one thread. Thread-safe.
 */
public final class XaBranch {
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final PooledXa connection;
    private final BranchXid xid;
    private final Payload payload;
    private final Duration timeLeftAtBegin;
    private final XaDialect server;
    private final boolean readOnly;
    private final SessionWatch watch;
    private final CommitBlocker blocker;
    private final RestrictedConnection lent;
    private final MarkerRow marker;

    /** Held during each XA call. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Replaced once, by {@link #finishBody(VotePlan)}. */
    private volatile BranchVote vote;

    private final AtomicReference<State> state = new AtomicReference<>(State.ACTIVE);

    private enum State {
        ACTIVE,

        /** Only Coordkit can still write. */
        BODY_FINISHED,

        /** Only the vote or the transaction's outcome ends the branch. */
        IDLE,

        PREPARED,
        ENDED,
        /** The branch changed nothing and ended with its vote. */
        READ_ONLY,
        /** The branch has committed with its vote, together with the decision. */
        DECIDED,
        /** The connection was closed while the branch was active. */
        ABORTED;

        boolean isActive() {
            return this == ACTIVE || this == BODY_FINISHED;
        }
    }

    /** The answer to a prepare. */
    enum Vote {
        YES,
        /** The branch changed nothing and has ended. */
        READ_ONLY
    }

    private XaBranch(
            PooledXa connection,
            BranchXid xid,
            PreparedBranches prepared,
            MarkerRow marker,
            boolean readOnly,
            Duration timeLeft) {
        this.connection = connection;
        this.xid = xid;
        this.payload = xid.payload();
        this.timeLeftAtBegin = timeLeft;
        this.server = connection.server();
        this.readOnly = readOnly;
        this.marker = marker;
        this.vote = new BranchVote(connection, xid, readOnly, prepared, null);
        this.watch = new SessionWatch(connection.forBody(), server);
        this.blocker = new CommitBlocker(watch.connection(), xid.gid(), inDoubt -> {});
        this.lent = new RestrictedConnection(
                readOnly ? watch.connection() : SnapshotWatch.onLent(watch.connection(), false), blocker);
    }

    /**
     * Begins a branch.
     *
     * @param readOnly whether the branch should only read; it then ends with its vote, unless it has changed something
     */
    static XaBranch begin(
            PooledXa connection,
            BranchXid xid,
            PreparedBranches prepared,
            MarkerRow marker,
            boolean readOnly,
            Duration timeLeft)
            throws XAException, SQLException {
        connection.session().within(timeLeft, () -> connection.server().start(connection, xid, readOnly));
        return new XaBranch(connection, xid, prepared, marker, readOnly, timeLeft);
    }

    public boolean isReadOnly() {
        return readOnly;
    }

    /**
     * Makes the connection ready for the next branch, which may write. Returns false if that fails, or if the body has
     * changed the session. Call this after the branch has ended.
     */
    boolean resetForReuse() {
        try {
            server.reset(connection.session(), readOnly);
            if (connection.decidingCommit() != null) {
                decidingCommit().reset();
            }
            return !watch.hasChanged();
        } catch (SQLException | RuntimeException e) { // some drivers report a lost connection by a runtime exception
            return false;
        }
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
        return lent.connection();
    }

    /** The connection for Coordkit's own rows. Use it only before the body, or after {@link #finishBody()}. */
    public Statements session() {
        return connection.session();
    }

    /**
     * Rejects new statements of the transaction's body. Does not wait for the running one, because the connection is
     * about to be closed.
     */
    void revoke() {
        lent.revoke();
    }

    /** The server has not answered an earlier call about the branch yet. */
    static final class BusyException extends XAException {
        private static final long serialVersionUID = 1L;

        BusyException() {
            super("it has not answered an earlier call about the branch yet");
            errorCode = XAException.XAER_RMFAIL;
        }
    }

    private void acquire() throws BusyException {
        try {
            if (!lock.tryLock(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new BusyException();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BusyException();
        }
    }

    /** Whether an XA call is running. */
    boolean isBusy() {
        return lock.isLocked();
    }

    /**
     * Runs an XA call. Turns other exceptions into an {@link XAException}, because some drivers report a lost
     * connection by a runtime exception. The caller must hold the lock.
     */
    private static void guarded(XaSession.Calls step) throws XAException {
        try {
            step.run();
        } catch (SQLException | RuntimeException e) {
            throw XaErrors.failure(XAException.XAER_RMFAIL, String.valueOf(e), e);
        }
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
        BranchVote planned = new BranchVote(connection, xid, readOnly, vote.prepared(), plan);
        finish(planned.includesCheck());
        if (planned.decides()) {
            guarded(() -> decidingCommit().hold(plan.timeLeft().get()));
            leaveActive(State.IDLE); // it stays open until its vote
        }
        vote = planned;
    }

    private void finish(boolean voteChecks) throws XAException {
        lent.takeBack();
        acquire();
        try {
            requireConnection();
            if (state.get() != State.ACTIVE) {
                return;
            }
            if (voteChecks && !blocker.hasSeenFailure()) { // after a failed statement, our error must name that failure
                requireCommittable(() -> {});
            } else {
                requireCommittable(() -> server.requireCommittable(connection));
                guarded(() -> server.restoreRole(connection, watch.hasChanged()));
            }
            leaveActive(State.BODY_FINISHED);
        } finally {
            lock.unlock();
        }
    }

    /** Ends all writes of the branch (XA end), also those of Coordkit. See {@link #finishBody()}. */
    public void end() throws XAException {
        finishBody();
        acquire();
        try {
            requireConnection();
            if (isActive()) {
                if (vote.needsMarker()) {
                    writeMarker();
                }
                if (!vote.includesEnd()) {
                    guarded(() -> connection.xa().end(xid, XAResource.TMSUCCESS));
                }
                leaveActive(State.IDLE);
            }
        } finally {
            lock.unlock();
        }
    }

    private void writeMarker() throws XAException {
        try {
            marker.write(connection.session());
        } catch (SQLException | RuntimeException e) { // drivers throw both
            throw rolledBack(
                    "it could not write the marker row that keeps its locks. Look for a dump that locks tables. If the"
                            + " branch needs no locks, call readOnly(...) on the transaction. Cause: "
                            + SqlFailureKind.reason(e),
                    e);
        }
    }

    /** Whether the branch can commit together with a decision in that log. Waits for a running statement of the body. */
    public boolean canDecideIn(LocatedLog log, Duration timeLeft) {
        lent.takeBack();
        return connection.decidingCommit() != null
                && !readOnly
                && !watch.hasChanged() // for example, a temporary table must still abort the transaction
                && decidingCommit().isPossible(log, timeLeftAtBegin, timeLeft);
    }

    private DecidingCommit decidingCommit() {
        return requireNonNull(connection.decidingCommit());
    }

    /** Whether the server has confirmed the commit with the decision. */
    public boolean hasDecided() {
        return state.get() == State.DECIDED;
    }

    /** Names {@link #prepare} in messages. */
    String nameOfVote() {
        return vote.decides() ? "last-resource commit" : "prepare";
    }

    /** See {@link BranchVote#isForThisThread}. */
    boolean votesOnThisThread() {
        return vote.isForThisThread();
    }

    public Vote prepare() throws XAException {
        acquire();
        try {
            if (state.get() == State.ENDED) {
                throw new XAException(XAException.XA_RBROLLBACK);
            }
            if (state.get() != State.PREPARED && !isOver()) {
                end();
                guarded(() -> state.set(
                        switch (vote.cast()) {
                            case PREPARED -> State.PREPARED;
                            case READ_ONLY -> State.READ_ONLY;
                            case DECIDED -> State.DECIDED;
                        }));
            }
            return state.get() == State.READ_ONLY ? Vote.READ_ONLY : Vote.YES;
        } finally {
            lock.unlock();
        }
    }

    private boolean isOver() {
        return state.get() == State.ENDED || state.get() == State.READ_ONLY || hasDecided();
    }

    void commit() throws XAException {
        acquire();
        try {
            if (!isOver()) {
                guarded(() -> connection.xa().commit(xid, false));
                state.set(State.ENDED);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes the database forget a branch that it has committed or rolled back without waiting for the decision (a
     * heuristic outcome). The database lists the branch until this call.
     */
    void forget() throws XAException {
        acquire();
        try {
            state.set(State.ENDED);
            guarded(() -> connection.xa().forget(xid));
        } finally {
            lock.unlock();
        }
    }

    /** Commits without a prepare. Use this only for a transaction that has no other branches. */
    void commitOnePhase() throws XAException {
        acquire();
        try {
            end();
            guarded(() -> connection.xa().commit(xid, true));
            state.set(State.ENDED);
        } finally {
            lock.unlock();
        }
    }

    void rollback() throws XAException {
        lent.takeBack();
        acquire();
        try {
            requireConnection();
            if (isActive()) {
                guarded(() -> connection.xa().end(xid, XAResource.TMFAIL));
                guarded(() -> connection.xa().rollback(xid));
                leaveActive(State.ENDED);
            } else if (!isOver()) {
                if (vote.decides() && !isPrepared()) {
                    guarded(() -> decidingCommit().withdraw(xid));
                }
                guarded(() -> connection.xa().rollback(xid));
                state.set(State.ENDED);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Competes with {@link #abort}. So a connection that is being closed is neither prepared nor reused. */
    private void leaveActive(State next) throws XAException {
        if (!moveIfActive(next)) {
            throw new XAException(XAException.XA_RBTIMEOUT);
        }
    }

    private boolean moveIfActive(State next) {
        return state.getAndUpdate(now -> now.isActive() ? next : now).isActive();
    }

    private void requireConnection() throws XAException {
        if (state.get() == State.ABORTED) {
            throw new XAException(XAException.XA_RBTIMEOUT);
        }
    }

    /**
     * Checks that the branch still contains everything that the body has written. After a deadlock, H2 has rolled back
     * the earlier writes, and would prepare only the later ones. After any failed statement, PostgreSQL would roll back
     * the branch when it is told to prepare or commit it, and report success.
     */
    private void requireCommittable(CommitBlocker.Check check) throws XAException {
        try {
            blocker.requireCommittable(check);
        } catch (SQLException e) {
            throw rolledBack(String.valueOf(e.getMessage()), e);
        }
    }

    private static XAException rolledBack(String message, Exception cause) {
        return XaErrors.failure(
                XaErrors.isConflict(cause) ? XAException.XA_RBDEADLOCK : XAException.XA_RBROLLBACK, message, cause);
    }

    /**
     * Rolls the branch back by closing its connection, unless {@link #end} has succeeded. After that, the branch may be
     * prepared, and its transaction may be decided. Takes no lock, because an unanswered call may hold it.
     *
     * @return whether the connection is being closed
     */
    public boolean abort(Executor threads) {
        if (!moveIfActive(State.ABORTED)) {
            return false;
        }
        revoke();
        threads.execute(connection.session()::abort);
        return true;
    }

    /** Whether {@link #abort} would close the connection. */
    public boolean isActive() {
        return requireNonNull(state.get()).isActive();
    }

    public boolean isPrepared() {
        return state.get() == State.PREPARED;
    }

    /**
     * Whether the branch is begun and not prepared yet. The server then rolls it back as soon as it notices that the
     * connection is closed.
     */
    boolean isUnprepared() {
        return isActive() || state.get() == State.IDLE;
    }

    /**
     * Whether the branch may be prepared. If an XA call is running, waits for it. Returns true if that takes longer
     * than 1 s.
     */
    boolean mayBePrepared() {
        try {
            acquire();
        } catch (BusyException e) {
            return true;
        }
        try {
            return state.get() == State.PREPARED;
        } finally {
            lock.unlock();
        }
    }
}
