package io.coordkit.lock;

import io.coordkit.lock.internal.engine.HoldMarks;
import org.jspecify.annotations.Nullable;

/** Interrupts the thread that created this object if its lock is lost before the thread calls {@link #end}. */
final class LossInterrupt {
    private final Thread thread = Thread.currentThread();
    private boolean over;
    private boolean fired;

    /** Does what {@link Hold#call} promises. */
    static <T, E extends Exception> T call(Hold hold, LockedBody<T, E> body) throws InterruptedException, E {
        LossInterrupt interrupt = new LossInterrupt();
        Throwable thrown = null;
        try (Hold kept = hold.reenter()) { // the lock stays held if the body closes its hold
            HoldMarks.usedByThisThread(kept);
            kept.onLost(() -> {
                if (!HoldMarks.itsThreadClosesTheClient(kept)) { // an interrupt would cut its shutdown short
                    interrupt.fire();
                }
            });
            try {
                return body.run(hold);
            } catch (Exception | Error e) {
                thrown = e;
                throw e;
            } finally {
                interrupt.end();
                requireHeld(kept, thrown);
            }
        }
    }

    private static void requireHeld(Hold hold, @Nullable Throwable thrown) {
        try {
            hold.check();
        } catch (LockLostException lost) {
            if (thrown != null) {
                lost.addSuppressed(thrown);
            }
            throw lost;
        }
    }

    /** Interrupts the thread, because the lock is lost, or is to be given up. */
    synchronized void fire() {
        if (!over) {
            fired = true;
            thread.interrupt();
        }
    }

    /**
     * Prevents later interrupts, and clears the thread's interrupt flag if {@link #fire} has interrupted it. Call this
     * method on the same thread.
     */
    synchronized void end() {
        over = true;
        if (fired) {
            Thread.interrupted();
        }
    }
}
