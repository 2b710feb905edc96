package io.coordkit.txn;

import java.util.List;
import java.util.Optional;

/**
 * Lets operators see and end the open branches of Try-Confirm-Cancel participants. It works on the participants'
 * database, also while they are down. See {@code docs/production/runbook.md}. Applications should not implement this interface.
 *
 * <p>To end a call, first {@link #stop} it unless it is stopped. Then check its effect, and {@link #settle} it. If the
 * transaction needs attention, {@link TxnAdmin#retry} that afterwards. No action contradicts a decision.
 *
 * <p>Each action takes the {@link BranchDetails#revision} at which the operator looked, a name of 1 to 100 characters,
 * and a reason of 1 to 300. The branch keeps the name and the reason. An action returns false if the branch has changed
 * or is not stored. It throws an {@link IllegalStateException} if it does not fit the branch. Thread-safe.
 */
public interface BranchAdmin {
    /** Whether these branches call an outside service. */
    boolean isOutside();

    /**
     * Returns the branches that are open or need attention, in the order of their gids.
     *
     * @param after the last id of the previous page; empty for the first page
     * @param limit 1 or greater; a shorter page is the last one
     */
    List<BranchDetails> list(String after, int limit);

    /** Returns up to {@code limit} branches that have a {@link BranchDetails#problem}. */
    List<BranchDetails> needingAttention(int limit);

    /** Returns one branch, also if it has ended; empty if it is not stored. */
    Optional<BranchDetails> show(String id);

    /** Ends the repeats of the branch's call. An outside call that has begun may still take effect. */
    boolean stop(String id, String revision, String who, String why);

    /** Lets a stopped call be repeated with its old key. If you have changed anything by hand, settle it instead. */
    boolean retry(String id, String revision, String who, String why);

    /**
     * Says what has happened to the stopped {@link BranchDetails#call}.
     *
     * @param tookEffect if true, a try counts as successful, and a confirm or a cancel ends the branch. If false, a try
     *     ends the branch as cancelled, and a confirm or a cancel is repeated with a new key
     * @throws IllegalArgumentException if a try took effect, and this admin's participant needs its result
     */
    boolean settle(String id, String revision, boolean tookEffect, String who, String why);

    /**
     * Says that the stopped try took effect. The result is read strictly; see {@code docs/reference/values.md}. An admin
     * without a participant cannot do that, so the participant checks the result at its next call. After a refusal
     * there, the branch needs attention again.
     *
     * @param result what the try should have returned, as its codec writes it; at most 1 MiB
     * @throws IllegalArgumentException if the result is too large or refused
     */
    boolean settle(String id, String revision, byte[] result, String who, String why);
}
