package io.coordkit.lock.internal.engine;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * The time during which one holder owns a lock. The first {@link LockHold} and all holds that were re-entered from it
 * share this object and its token. The ownership ends when all of them are closed, or when the lock is lost. The
 * {@link LockDriver} synchronizes all access, except to final and volatile fields.
 */
final class LockOwnership {
    private final LockRequest request;
    private final long token;
    private final long since;
    private final long grantedAt = System.nanoTime();
    private final List<Listener> onLost = new ArrayList<>(0);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    /** The open holds that belong to a thread. */
    private final Set<LockHold> withThread = new CopyOnWriteArraySet<>();

    /** The open holds under which no code works any more. They wait for the end of a transaction. */
    private final Set<LockHold> awaitingCommit = new HashSet<>(0);

    private int openHolds = 1;
    private boolean handedOver;
    private volatile @Nullable String lossReason;
    private volatile boolean guardsWork = true;
    private volatile boolean guardsNoData;
    private volatile @Nullable Thread lastUser;

    private record Listener(LockHold hold, Runnable action) {}

    LockOwnership(LockRequest request, long since) {
        this.request = request;
        this.token = request.token();
        this.since = since;
    }

    LockRequest request() {
        return request;
    }

    long token() {
        return token;
    }

    /** Returns when the ownership began, in monotonic nanoseconds. */
    long since() {
        return since;
    }

    /** See {@link LocksInUse#grantedAfter}. Unlike {@link #since}, this is never the time of a test's clock. */
    long grantedAt() {
        return grantedAt;
    }

    /** Returns why the lock was lost, or null if it was not lost. */
    @Nullable
    String lossReason() {
        return lossReason;
    }

    /** See {@link HoldMarks#guardsWork}. */
    boolean guardsWork() {
        return guardsWork;
    }

    void guardsWork(boolean guards) {
        guardsWork = guards;
    }

    /** See {@link HoldMarks#guardsNoData}. */
    void guardsNoData() {
        guardsNoData = true;
    }

    /** Returns whether the holder may read and write data that only this lock protects. */
    boolean guardsData() {
        return guardsWork && !guardsNoData;
    }

    /** Returns false if the current thread was also the last one to ask. */
    boolean isNewToThisThread() {
        Thread before = lastUser;
        lastUser = Thread.currentThread();
        return !Thread.currentThread().equals(before);
    }

    /** After a loss, completes when the holder certainly does not work any more. */
    CompletableFuture<Void> stopped() {
        return stopped;
    }

    void belongsToAThread(LockHold hold) {
        withThread.add(hold);
    }

    /** Returns whether no thread works under any of the open holds; see {@link LockHold#isIdle}. */
    boolean isIdle(Thread closer) {
        return withThread.stream().filter(hold -> hold.isIdle(closer)).count() == openHolds;
    }

    void awaitsCommit(LockHold hold) {
        awaitingCommit.add(hold);
        forgetUserIfIdle();
    }

    /** Until the thread takes a kept lock again, it may load old data. */
    private void forgetUserIfIdle() {
        if (onlyAwaitsCommit()) {
            lastUser = null;
        }
    }

    boolean onlyAwaitsCommit() {
        return awaitingCommit.size() == openHolds;
    }

    /** Adds a hold. Returns false if the lock was lost, or if all its holds are closed. */
    boolean enter() {
        if (lossReason != null || openHolds == 0) {
            return false;
        }
        openHolds++;
        return true;
    }

    /** Removes a hold and its {@code onLost} actions. Returns true if it was the last hold. */
    boolean leave(LockHold hold) {
        onLost.removeIf(listener -> listener.hold() == hold);
        withThread.remove(hold);
        awaitingCommit.remove(hold);
        openHolds--;
        forgetUserIfIdle();
        return openHolds == 0;
    }

    /** Notes that the next holder in this client has got the lock, without a call to the store. */
    void handedOver() {
        handedOver = true;
    }

    /** Returns whether all holds are closed, and no other holder in this client has got the lock. */
    boolean endsInStore() {
        return openHolds == 0 && !handedOver;
    }

    /** Registers an action that runs when the lock is lost. Returns false if it is already lost. */
    boolean listen(LockHold hold, Runnable action) {
        return lossReason == null && onLost.add(new Listener(hold, action));
    }

    /** Marks the lock as lost, and returns the actions to run. */
    List<Runnable> lose(String reason) {
        lossReason = reason;
        return onLost.stream().map(Listener::action).toList();
    }
}
