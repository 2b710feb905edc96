package io.coordkit.lock;

/**
 * One term of a candidate in a {@link LeaderElection}: the time for which it holds the election's lock. The election's
 * thread creates this object, and does the leader's work. Any thread may stop it.
 */
final class LeaderTerm {
    private final Hold hold;
    private final Runnable onBegin;
    private final LossInterrupt interrupt = new LossInterrupt();
    private volatile boolean leading;
    private volatile boolean stopped;
    private volatile boolean resigned;

    /** What a candidate does in each term. It calls {@link #begin}. */
    @FunctionalInterface
    interface Work {
        void run(LeaderTerm term) throws Exception;
    }

    LeaderTerm(Hold hold, Runnable onBegin) {
        this.hold = hold;
        this.onBegin = onBegin;
    }

    Hold hold() {
        return hold;
    }

    /** Makes the candidate the leader. Returns a second hold, which the leader's code may close without effect. */
    Hold begin() {
        Hold shown = hold.reenter();
        leading = true;
        onBegin.run();
        return shown;
    }

    boolean isLeading() {
        return leading && hold.isHeld();
    }

    /** Asks the leader's work to end. */
    void stop() {
        stopped = true;
        interrupt.fire();
    }

    /** Stays true, even if the leader's code swallows the interrupt. */
    boolean isStopped() {
        return stopped;
    }

    void resign() {
        resigned = true;
        stop();
    }

    boolean hasResigned() {
        return resigned;
    }

    /** Ends the leadership, but keeps the lock. The thread is not interrupted from now on. Idempotent. */
    void end() {
        leading = false;
        interrupt.end();
        Thread.interrupted();
    }
}
