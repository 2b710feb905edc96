package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.Payload;
import io.coordkit.txn.core.internal.LogLocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * An XA branch and the connection on which it runs, from its first statement to its end. XA calls for the branch run
 * one after the other. While the server has not answered a call, the next call waits for 1 s and then fails. So a
 * server that does not answer blocks only one thread. Thread-safe.
 */
public final class XaBranch {
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    /** Leaves the server time to answer the cancel that is sent at the transaction's timeout. */
    private static final Duration AFTER_TIMEOUT = Duration.ofMillis(250);

    private final PooledXa connection;
    private final BranchXid xid;
    private final Payload payload;
    private final Duration timeLeftAtBegin;
    private final XaServer server;
    private final boolean readOnly;
    private final SessionWatch watch;
    private final CommitBlocker blocker;
    private final RestrictedConnection lent;

    /** Whether {@link #finishBody} has succeeded; guarded by the lock. */
    private boolean bodyFinished;
    /** The prepare, if it must make the check that {@link #finishBody} has left out; guarded by the lock. */
    private XaSession.@Nullable Calls checkedPrepare;
    /** Held during each XA call. */
    private final ReentrantLock lock = new ReentrantLock();

    /** See {@link #voteOnThisThread}. */
    private volatile @Nullable Voter voter;
    /** See {@link #decideWith}. */
    private volatile @Nullable RowUpdate decision;

    private record Voter(Thread thread, Supplier<Duration> timeLeft) {}

    private final AtomicReference<State> state = new AtomicReference<>(State.ACTIVE);

    private enum State {
        ACTIVE,
        IDLE,
        PREPARED,
        ENDED,
        /** The branch changed nothing and ended with its vote. */
        READ_ONLY,
        /** The branch has committed with its vote, together with the decision. */
        DECIDED,
        /** The connection was closed while the branch was active. */
        ABORTED
    }

    /** The answer to a prepare. */
    enum Vote {
        YES,
        /** The branch changed nothing and has ended. */
        READ_ONLY
    }

    private XaBranch(PooledXa connection, BranchXid xid, XaServer server, boolean readOnly, Duration timeLeft) {
        this.connection = connection;
        this.xid = xid;
        this.payload = xid.payload();
        this.timeLeftAtBegin = timeLeft;
        this.server = server;
        this.readOnly = readOnly;
        this.watch = new SessionWatch(connection.forBody(), server);
        this.blocker = new CommitBlocker(watch.connection(), xid.gid(), inDoubt -> {});
        this.lent = new RestrictedConnection(watch.connection(), blocker);
    }

    /**
     * Begins a branch.
     *
     * @param readOnly whether the branch should only read; it then ends with its vote, unless it has changed something
     */
    static XaBranch begin(PooledXa connection, BranchXid xid, XaServer server, boolean readOnly, Duration timeLeft)
            throws XAException, SQLException {
        connection.session().within(timeLeft, () -> server.start(connection, xid, readOnly));
        return new XaBranch(connection, xid, server, readOnly, timeLeft);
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
            return !watch.hasChanged();
        } catch (SQLException | RuntimeException e) { // some drivers report a lost connection by a runtime exception
            return false;
        }
    }

    public BranchXid xid() {
        return xid;
    }

    /** The {@link BranchXid#payload} of its id. */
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

    /** The connection for Coordkit's own rows. Use it only before the body, or after {@link #finishBody}. */
    public Statements session() {
        return connection.session();
    }

    /**
     * Refuses new statements of the transaction's body. Does not wait for the running one, because the connection is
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
            throw failure(XAException.XAER_RMFAIL, String.valueOf(e), e);
        }
    }

    private static XAException failure(int code, String message, Exception cause) {
        XAException failure = new XAException(message);
        failure.errorCode = code;
        failure.initCause(cause);
        return failure;
    }

    /**
     * Ends the part of the branch in which the transaction's body can write, and restores the role of the account.
     * Waits for a running statement. {@link #abort} can close the connection during this wait.
     *
     * @throws XAException if the branch cannot be committed
     */
    public void finishBody() throws XAException {
        lent.takeBack();
        acquire();
        try {
            requireConnection();
            if (state.get() == State.ACTIVE && !bodyFinished) {
                requireWhole(() -> server.requireCommittable(connection));
                guarded(() -> server.restoreRole(connection, watch.hasChanged()));
                bodyFinished = true;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Ends all writes of the branch (XA end), also those of Coordkit. See {@link #finishBody}. */
    public void end() throws XAException {
        finishBody();
        acquire();
        try {
            requireConnection();
            if (state.get() == State.ACTIVE) {
                guarded(() -> connection.xa().end(xid, XAResource.TMSUCCESS));
                leaveActive(State.IDLE);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * As {@link #finishBody}, but leaves the server's check to {@link #prepare} if that saves a round trip. After a failed
     * statement, the check runs here, so that its error names that failure.
     *
     * @param timeLeft the rest of the transaction's timeout
     */
    public void finishBeforePrepare(Supplier<Duration> timeLeft) throws XAException {
        lent.takeBack();
        acquire();
        try {
            PooledXa.CheckedPrepare together = connection.checkedPrepare();
            if (together != null && !bodyFinished && !readOnly && !blocker.hasSeenFailure()) {
                requireWhole(() -> {});
                checkedPrepare = () -> together.run(xid, timeLeft.get());
                bodyFinished = true;
            }
            finishBody();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Ends the branch's writes and returns true if it can commit together with a decision in that log. It then stays open
     * until its vote, and only its transaction's outcome ends it. Call this after {@link #finishBeforePrepare}.
     */
    public boolean keepOpenToDecideIn(LogLocation log) {
        PostgresDecidingCommit commit = connection.decidingCommit();
        return commit != null
                && commit.isPossible(log, timeLeftAtBegin)
                && bodyFinished
                && !readOnly
                && !watch.hasChanged() // for example, a temporary table must still abort the transaction
                && state.compareAndSet(State.ACTIVE, State.IDLE); // PostgreSQL needs no XA end
    }

    /** Makes {@link #prepare} commit with this insert, if the server accepts it. See {@link #keepOpenToDecideIn}. */
    public void decideWith(RowUpdate insert) {
        decision = insert;
    }

    /** Whether the server has confirmed the commit with the decision. */
    public boolean hasDecided() {
        return state.get() == State.DECIDED;
    }

    /** Names {@link #prepare} in messages. */
    String nameOfVote() {
        return decision == null ? "prepare" : "last-resource commit";
    }

    /**
     * Lets this thread make the call for the branch's vote, which saves two thread switches. The vote then waits for an
     * answer only until the transaction's timeout.
     */
    public void voteOnThisThread(Supplier<Duration> timeLeft) {
        voter = new Voter(Thread.currentThread(), timeLeft);
    }

    /**
     * False for a vote of several round trips, and on a virtual thread, whose interrupt would close the connection. The
     * server could then finish the prepare after the rollback, and the rows would stay locked until a scan.
     */
    boolean votesOnThisThread() {
        Voter known = voter;
        return known != null
                && known.thread().equals(Thread.currentThread())
                && !Threads.isVirtual(known.thread())
                && (checkedPrepare != null || decision != null);
    }

    public Vote prepare() throws XAException {
        acquire();
        try {
            if (state.get() == State.ENDED) {
                throw new XAException(XAException.XA_RBROLLBACK);
            }
            if (state.get() == State.PREPARED || isOver()) {
                return vote();
            }
            end();
            if (decision != null) {
                inTime(this::commitWithDecision);
            }
            if (!hasDecided()) {
                inTime(this::sendPrepare);
            }
            return vote();
        } finally {
            lock.unlock();
        }
    }

    private void inTime(XaSession.Calls vote) throws XAException {
        Voter known = voter;
        guarded(
                known != null && votesOnThisThread()
                        ? () -> connection
                                .session()
                                .within(known.timeLeft().get().plus(AFTER_TIMEOUT), vote)
                        : vote);
    }

    private void commitWithDecision() throws XAException {
        Duration left = requireNonNull(voter).timeLeft().get();
        if (requireNonNull(connection.decidingCommit()).run(requireNonNull(decision), checkedPrepare != null, left)) {
            state.set(State.DECIDED);
        }
    }

    private void sendPrepare() throws XAException, SQLException {
        if (readOnly && !server.hasChanged(connection.session())) {
            connection.xa().rollback(xid); // this releases its locks
            state.set(State.READ_ONLY);
        } else if (checkedPrepare != null) {
            checkedPrepare.run();
            state.set(State.PREPARED);
        } else {
            boolean isOver = connection.xa().prepare(xid) == XAResource.XA_RDONLY;
            state.set(isOver ? State.READ_ONLY : State.PREPARED);
        }
    }

    private Vote vote() {
        return state.get() == State.READ_ONLY ? Vote.READ_ONLY : Vote.YES;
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
            if (state.get() == State.ACTIVE) {
                guarded(() -> connection.xa().end(xid, XAResource.TMFAIL));
                guarded(() -> connection.xa().rollback(xid));
                leaveActive(State.ENDED);
            } else if (!isOver()) {
                guarded(() -> connection.xa().rollback(xid));
                state.set(State.ENDED);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Competes with {@link #abort}. So a connection that is being closed is neither prepared nor reused. */
    private void leaveActive(State next) throws XAException {
        if (!state.compareAndSet(State.ACTIVE, next)) {
            throw new XAException(XAException.XA_RBTIMEOUT);
        }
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
    private void requireWhole(CommitBlocker.Check check) throws XAException {
        try {
            blocker.requireWhole(check);
        } catch (SQLException e) {
            int code = XaErrors.isConflict(e) ? XAException.XA_RBDEADLOCK : XAException.XA_RBROLLBACK;
            throw failure(code, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Rolls the branch back by closing its connection, unless {@link #end} has succeeded. After that, the branch may be
     * prepared, and its transaction may be decided. Takes no lock, because an unanswered call may hold it.
     *
     * @return whether the connection is being closed
     */
    public boolean abort(Executor threads) {
        if (!state.compareAndSet(State.ACTIVE, State.ABORTED)) {
            return false;
        }
        revoke();
        threads.execute(connection.session()::abort);
        return true;
    }

    /** Whether {@link #abort} would close the connection. */
    public boolean isActive() {
        return state.get() == State.ACTIVE;
    }

    public boolean isPrepared() {
        return state.get() == State.PREPARED;
    }

    /**
     * Whether the branch is begun and not prepared yet. The server then rolls it back as soon as it notices that the
     * connection is closed.
     */
    boolean isUnprepared() {
        return state.get() == State.ACTIVE || state.get() == State.IDLE;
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
