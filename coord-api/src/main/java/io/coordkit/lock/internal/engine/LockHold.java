package io.coordkit.lock.internal.engine;

import io.coordkit.internal.concurrent.SharedTimer;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.internal.AwaitedRelease;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The standard {@link Hold}. The first hold of a lock and the holds that were re-entered from it share one
 * {@link LockOwnership}.
 */
final class LockHold implements Hold, AwaitedRelease {
    private final LockDriver lock;
    private final LockOwnership ownership;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** The thread to which a blocking call has returned this hold, or that runs the caller's code under it. */
    private volatile @Nullable Thread thread;

    private volatile boolean boundToThread;
    private volatile boolean awaitsCommit;
    private volatile boolean isLeadership;
    private volatile @Nullable LocksInUse users;

    LockHold(LockDriver lock, LockOwnership ownership) {
        this.lock = lock;
        this.ownership = ownership;
    }

    @Override
    public String name() {
        return lock.name();
    }

    @Override
    public long token() {
        return ownership.token();
    }

    @Override
    public Duration remaining() {
        return closed.get() || ownership.lossReason() != null
                ? Duration.ZERO
                : ownership.request().remaining();
    }

    @Override
    public boolean isHeld() {
        return !remaining().isZero();
    }

    @Override
    public void check() {
        requireOpen();
        if (ownership.lossReason() == null && ownership.request().remaining().isZero()) {
            lock.update(LockState::loseIfExpired);
        }
        String reason = ownership.lossReason();
        if (reason != null) {
            throw lostBecause(reason);
        }
    }

    @Override
    public LockHold reenter() {
        check();
        if (!lock.compute(state -> ownership.enter())) {
            String reason = ownership.lossReason();
            throw lostBecause(reason == null ? "it was released meanwhile" : reason);
        }
        return new LockHold(lock, ownership);
    }

    @Override
    public void onLost(Runnable action) {
        lock.update(state -> state.listen(ownership, this, action));
    }

    @Override
    public void extend(Duration atMost) throws InterruptedException {
        LockFutures.await(moveEnd(null, atMost));
    }

    @Override
    public void extend(Duration atLeast, Duration atMost) throws InterruptedException {
        LockFutures.await(moveEnd(Objects.requireNonNull(atLeast, "atLeast"), atMost));
    }

    /** As {@link #extend(Duration)}, without a thread that waits for the store. */
    CompletableFuture<Void> extendAsync(Duration atMost) {
        return moveEnd(null, atMost);
    }

    CompletableFuture<List<LockStatus>> holdersInStore() {
        return LockInspection.holders(lock.client().backend, lock.id());
    }

    Executor callbacks() {
        return lock::runCallback;
    }

    private CompletableFuture<Void> moveEnd(@Nullable Duration atLeast, Duration atMost) {
        LockRequest request = ownership.request();
        if (lock.id().lease() != null && lock.id().isRenewed()) {
            new FixedLease(atLeast == null ? Duration.ZERO : atLeast, atMost).requireNoMinimum(lock.label());
            requireOpen();
            lock.update(state -> {
                if (state.stillHolds(request)) {
                    request.endAfter(atMost);
                }
            });
            check();
            return CompletableFuture.completedFuture(null);
        }
        LeaseExtension extension = new LeaseExtension(lock, request, atLeast, atMost);
        check();
        return extension.start(this);
    }

    void receivedByThisThread() {
        usedByThisThread();
        lock.received(this);
    }

    void usedByThisThread() {
        thread = Thread.currentThread();
        ownership.belongsToAThread(this);
        var _ = guardThisThread();
    }

    /** Adds this hold to the {@link LocksInUse} of the current thread, and returns it. */
    Hold guardThisThread() {
        LocksInUse mine = LocksInUse.ofThisThread();
        users = mine;
        mine.add(this);
        return this;
    }

    /** Notes that this hold stays open only until the current thread's transaction ends. */
    void keepForThisThread() {
        awaitCommit();
        LocksInUse mine = LocksInUse.ofThisThread();
        users = mine;
        mine.addKept(this);
    }

    /** Notes that this hold stays open only until a transaction ends. */
    void awaitCommit() {
        awaitsCommit = true;
        leaveUsers();
        lock.update(state -> {
            if (!isClosed()) {
                ownership.awaitsCommit(this);
            }
        });
    }

    boolean awaitsCommit() {
        return awaitsCommit;
    }

    /** Returns whether no code works under any hold of this lock. */
    boolean onlyAwaitsCommit() {
        return lock.compute(state -> ownership.onlyAwaitsCommit());
    }

    boolean sharesLockWith(@Nullable LockHold other) {
        return other != null && ownership.equals(other.ownership);
    }

    LockId id() {
        return lock.id();
    }

    boolean guardsData() {
        return ownership.guardsData();
    }

    private void leaveUsers() {
        LocksInUse known = users;
        if (known != null) {
            known.remove(this);
        }
    }

    /** Returns whether code may rely on this hold to protect data. */
    boolean isInUse() {
        return guardsData() && isHeld();
    }

    long grantedAt() {
        return ownership.grantedAt();
    }

    boolean isNewToThisThread() {
        return ownership.isNewToThisThread();
    }

    void markAsLeadership() {
        isLeadership = true;
    }

    boolean isLeadership() {
        return isLeadership;
    }

    void guardsNoData() {
        ownership.guardsNoData();
    }

    boolean itsThreadClosesTheClient() {
        Thread own = thread;
        return own != null && lock.isClosedBy(own);
    }

    /** Notes that only the receiving thread can close this hold, as with a reentrant lock. */
    void bindToThread() {
        boundToThread = true;
    }

    boolean belongsTo(Thread other) {
        return other.equals(thread);
    }

    /** Returns whether this hold is open, and its thread does not work under it: it closes the client, or has ended. */
    boolean isIdle(Thread closer) {
        Thread own = thread;
        return !closed.get() && own != null && (own.equals(closer) || (boundToThread && !own.isAlive()));
    }

    void guardsWork(boolean guards) {
        ownership.guardsWork(guards);
    }

    void forbidHandOver() {
        lock.update(state -> ownership.request().forbidHandOver());
    }

    /** Returns whether the lock ends at a fixed time. */
    boolean hasLease() {
        return !lock.id().isRenewed() || ownership.request().expiry().hasLimit();
    }

    /** Returns when a lease that begins now ends, in monotonic nanoseconds. */
    long endOf(FixedLease lease) {
        return lock.timing().now() + lease.atMost().toNanos();
    }

    /**
     * Keeps a read-write lock at least until the given moment, unless it is lost. Never makes it end earlier.
     *
     * @param end from {@link #endOf}, or null to keep the lock until it is released
     */
    void keepUntil(@Nullable Long end) {
        LockRequest request = ownership.request();
        lock.update(state -> {
            if (!state.stillHolds(request)) {
                return;
            }
            if (end == null) {
                request.expiry().removeLimit();
            } else if (request.expiry().hasLimitBefore(end)) {
                request.endAfter(Duration.ofNanos(end - lock.timing().now()));
            }
        });
    }

    @Override
    public void close() {
        if (!isClosed()) {
            lock.client().kept.keep(this);
        }
        // If another shutdown hook closes this hold, the process may end as soon as this method returns.
        if (closeAtOnce() && lock.id().lease() != null && lock.isExiting()) {
            ExitHook.await(released());
        }
    }

    /** Closes this hold without ever blocking. Returns false if it was already closed. */
    boolean closeAtOnce() {
        boolean first = closed.compareAndSet(false, true);
        if (first) {
            leaveUsers();
            lock.update(state -> state.close(ownership, this));
        }
        return first;
    }

    @Override
    public void closeAndWait(Duration wait) throws InterruptedException {
        closeAtOnce();
        lock.client().kept.giveUp(this);
        LockArguments.checkWait(wait);
        String outcome;
        try {
            if (released().get(wait.toNanos(), TimeUnit.NANOSECONDS)) {
                return;
            }
            outcome = LockState.CLIENT_CLOSED.equals(ownership.lossReason())
                    ? " before the lock client was closed. The lock stays taken until it expires"
                    : ". The lock has expired there by now";
        } catch (ExecutionException | TimeoutException e) {
            outcome = " within " + LogText.duration(wait)
                    + ". The lock may stay taken until the store answers, or until it expires";
        }
        throw new LockUnreachableException(
                name(),
                "the store did not acknowledge the release" + outcome,
                lock.<Optional<Throwable>>compute(state -> Optional.ofNullable(
                                ownership.request().failures().last()))
                        .orElse(null));
    }

    @Override
    public void releaseWithin(Duration wait) {
        close();
        CompletableFuture<Boolean> released = released();
        try {
            var _ = Uninterruptibly.get(released, wait);
        } catch (ExecutionException | TimeoutException e) { // the driver retries the release, and logs its failures
            lock.client().overdueRelease = released;
        }
    }

    @Override
    public boolean isStoreStalled() {
        return !lock.client().overdueRelease.isDone();
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        close();
        CompletableFuture<Boolean> released = released();
        if (released.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        // Not the client's timer, which stops when the client closes.
        return SharedTimer.completeAfter(RELEASE_WAIT, false, released.copy()).thenRunAsync(() -> {}, callbacks());
    }

    /** Completes with false if the client has given up the release of this closed hold, and otherwise with true. */
    private CompletableFuture<Boolean> released() {
        return lock.compute(state -> {
            if (!ownership.endsInStore()) {
                return CompletableFuture.completedFuture(true);
            }
            ownership.request().release(); // a lost lock would wait for the onLost actions, which may be the caller
            return ownership.request().ended();
        });
    }

    boolean isClosed() {
        return closed.get();
    }

    private void requireOpen() {
        if (isClosed()) {
            throw new IllegalStateException("Hold of lock '" + LogText.excerpt(name()) + "' is closed");
        }
    }

    private LockLostException lostBecause(String reason) {
        return new LockLostException(name(), "lost with token " + token() + ": " + reason, null);
    }

    @Override
    public String toString() {
        return "Hold[" + name() + ", token " + token() + (isHeld() ? "]" : ", not held]");
    }
}
