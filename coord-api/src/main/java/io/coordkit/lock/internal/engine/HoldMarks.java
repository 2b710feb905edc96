package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;

/**
 * Tells the engine how a semaphore, a multi-lock or an election uses its holds. An application's own implementation of
 * {@link Hold} is left alone.
 */
public final class HoldMarks {
    private HoldMarks() {}

    /** Notes that a blocking call returns this hold to the current thread; see {@link LockHold#isIdle}. */
    public static void receivedByThisThread(Hold hold) {
        if (hold instanceof LockHold own) {
            own.receivedByThisThread();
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
