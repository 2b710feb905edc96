package io.coordkit.txn.twophase;

import io.coordkit.txn.twophase.internal.database.BranchName;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;

/**
 * Remembers when a coordinator or a transaction log last sent something about each open branch of a participant.
 * Thread-safe.
 */
final class LastContacts {
    private final ConcurrentMap<BranchName, Long> times = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private final Duration longest;

    /**
     * @param nanoTime the current time in nanoseconds, from any origin
     * @param longest how long a branch can stay open without a contact
     */
    LastContacts(LongSupplier nanoTime, Duration longest) {
        this.nanoTime = nanoTime;
        this.longest = longest;
    }

    /** Records a contact now. */
    void add(BranchName branch) {
        times.put(branch, nanoTime.getAsLong());
    }

    /** Records a contact now, if an earlier one is known. */
    void renew(BranchName branch) {
        times.computeIfPresent(branch, (same, before) -> nanoTime.getAsLong());
    }

    /** The time since the last contact. If none is known, the time counts from this call. */
    Duration since(BranchName branch) {
        long now = nanoTime.getAsLong();
        return Duration.ofNanos(now - times.computeIfAbsent(branch, unknown -> now));
    }

    void remove(BranchName branch) {
        times.remove(branch);
    }

    /**
     * Forgets branches that cannot be open any more. Such branches remain here if another instance of the participant
     * has committed them or rolled them back.
     */
    void removeOld() {
        long now = nanoTime.getAsLong();
        times.values().removeIf(last -> now - last > longest.toNanos());
    }
}
