package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;
import io.coordkit.lock.Mutex;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells the engine how {@code call}, a semaphore, a multi-lock or an election uses its holds. An application's own implementation of
 * {@link Hold} is left alone.
 */
public final class HoldMarks {
    private HoldMarks() {}

    /** A hold that consists of other holds. */
    public interface Group {
        List<Hold> parts();
    }

    /** Notes that the current thread runs the caller's code under this hold; see {@link LockHold#isIdle}. */
    public static void usedByThisThread(Hold hold) {
        var _ = LocksInUse.together(
                () -> {
                    partsOf(hold).forEach(LockHold::usedByThisThread);
                    return hold;
                },
                _ -> {});
    }

    /** Notes that this hold stays open only until the thread's transaction ends, so the thread may acquire it again. */
    public static void awaitsCommit(Hold hold) {
        partsOf(hold).forEach(LockHold::awaitCommit);
    }

    /** Returns whether another caller of the same client has asked for this lock, and would get it first. */
    public static boolean hasWaiters(Mutex mutex) {
        return mutex instanceof ClientMutex own && own.hasWaiters();
    }

    /** Returns a new hold, if the current thread has unlocked this lock, but keeps it until its transaction ends. */
    public static Optional<Hold> reenterKept(Mutex mutex) throws InterruptedException {
        return mutex instanceof ClientMutex own ? own.reenterKept() : Optional.empty();
    }

    /** Returns whether the thread to which this hold belongs has begun to close the client. */
    public static boolean itsThreadClosesTheClient(Hold hold) {
        return partsOf(hold).anyMatch(LockHold::itsThreadClosesTheClient);
    }

    private static Stream<LockHold> partsOf(Hold hold) {
        List<Hold> parts = hold instanceof Group group ? group.parts() : List.of(hold);
        return parts.stream().filter(LockHold.class::isInstance).map(LockHold.class::cast);
    }

    /** Notes that a blocking call returns this hold to the current thread; see {@link LockHold#isIdle}. */
    public static void receivedByThisThread(Hold hold) {
        if (hold instanceof LockHold own) {
            own.receivedByThisThread();
        }
    }

    /** Notes that this hold makes its process the leader. No unfinished transaction may delay the next election. */
    public static void markAsLeadership(Hold hold) {
        if (hold instanceof LockHold own) {
            own.markAsLeadership();
        }
    }

    /** Notes that this lock does not exclude other writers, as one of several permits. So it ignores transactions. */
    public static void guardsNoData(Hold hold) {
        if (hold instanceof LockHold own) {
            own.guardsNoData();
        }
    }

    /**
     * Notes whether the application's work relies on this lock, as it does by default. Otherwise a loss is no incident,
     * so it is not logged as a warning, and observers see a release.
     */
    public static void guardsWork(Hold hold, boolean guards) {
        if (hold instanceof LockHold own) {
            own.guardsWork(guards);
        }
    }
}
