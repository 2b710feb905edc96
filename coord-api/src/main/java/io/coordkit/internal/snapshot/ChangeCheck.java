package io.coordkit.internal.snapshot;

/**
 * Compares rows before and after each statement that may change existing rows under a lock. It may read the old snapshot
 * for that, which shows the changes of its own transaction and of no other.
 */
@FunctionalInterface
public interface ChangeCheck {
    /** Returns what runs after the statement. That throws to reject the change. */
    Runnable beforeChange();
}
