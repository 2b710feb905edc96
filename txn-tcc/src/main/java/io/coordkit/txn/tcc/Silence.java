package io.coordkit.txn.tcc;

/**
 * Lets only one try wait for a child that has stopped answering. Each waiting try has a thread and a connection of its
 * participant, which the tries without that child need. Thread-safe.
 */
final class Silence {
    private int waiting;
    private boolean isSilent;

    /** If this returns true, call {@link #ended} after the wait. */
    synchronized boolean admits() {
        if (isSilent && waiting > 0) {
            return false;
        }
        waiting++;
        return true;
    }

    synchronized void ended(boolean hasTimedOut) {
        waiting--;
        isSilent = hasTimedOut;
    }
}
