package io.coordkit.lock;

import java.util.List;

/**
 * One page of the list of locks that are held in a store; see {@link LockAdmin#page}. Immutable.
 */
public final class LockPage {
    private final List<LockStatus> holders;
    private final String next;

    /** For backends. The arguments are the values of {@link #holders} and {@link #next}. */
    public LockPage(List<LockStatus> holders, String next) {
        this.holders = List.copyOf(holders);
        this.next = next;
    }

    /** Returns one state for each holder. All readers of a lock are on the same page, in the order of their requests. */
    public List<LockStatus> holders() {
        return holders;
    }

    /**
     * Returns the value to pass to {@link LockAdmin#page} for the next page, or an empty string after the last page.
     * Continue until this value is empty, even if a page contains no locks.
     */
    public String next() {
        return next;
    }
}
