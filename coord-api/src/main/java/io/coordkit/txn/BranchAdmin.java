package io.coordkit.txn;

import java.util.List;
import java.util.Optional;

/**
 * Lets operators see and end the open branches of Try-Confirm-Cancel participants. A branch is one participant's part
 * of a transaction. This interface works directly on the participants' database, so they need not be running. See
 * {@code docs/production/runbook.md}. Applications should not implement this interface.
 *
 * <p>Suppose that a confirm fails again and again, and you want to do its work manually. First {@link #stop} the call,
 * unless it is stopped already. Then check whether it took effect, do the missing work, and report the outcome with
 * {@link #settle}. If the coordinator has given up on the transaction ("needs attention"), finally call
 * {@link TxnAdmin#retry}. None of these actions can change the decision to commit or abort.
 *
 * <p>Each action takes the {@link BranchDetails#revision} that the operator saw. It returns false if the branch has
 * changed since then, or is not stored. It throws an {@link IllegalStateException} if the branch's state does not allow
 * the action. The branch stores the operator's name ({@code who}, 1 to 100 characters) and reason ({@code why}, 1 to
 * 300 characters). Thread-safe.
 */
public interface BranchAdmin {
    /** Whether these branches call an external service. */
    boolean isOutside();

    /**
     * Returns the branches that are open or need attention, in the order of their gids.
     *
     * @param after the last ID of the previous page; empty for the first page
     * @param limit 1 or greater; a shorter page is the last one
     */
    List<BranchDetails> list(String after, int limit);

    /** Returns up to {@code limit} branches that have a {@link BranchDetails#problem}. */
    List<BranchDetails> needingAttention(int limit);

    /** Returns one branch, also if it has ended; empty if it is not stored. */
    Optional<BranchDetails> show(String id);

    /**
     * Stops retrying the branch's current call, so that an operator can check it. A call to an external service that
     * has already begun may still take effect.
     */
    boolean stop(String id, String revision, String who, String why);

    /**
     * Lets a stopped call be retried, with the same idempotency key as before. If you have done or undone any of its
     * work manually, use {@code settle} instead.
     */
    boolean retry(String id, String revision, String who, String why);

    /**
     * Tells Coordkit whether the stopped {@link BranchDetails#call} took effect. What follows depends on the call:
     *
     * <ul>
     *   <li>A try that took effect counts as successful. A try without effect ends the branch as cancelled.
     *   <li>A confirm or cancel that took effect ends the branch. Without effect, it is retried, and an external
     *       service gets a new idempotency key.
     * </ul>
     *
     * @param tookEffect true marks the call as done, so that it does not run again. Pass true if the call or you have
     *     done its work. That includes a cancel whose reservation you have released manually
     * @throws IllegalArgumentException if {@code tookEffect} is true for a try whose result the participant needs. Use
     *     the method with a {@code result} then
     */
    boolean settle(String id, String revision, boolean tookEffect, String who, String why);

    /**
     * Tells Coordkit that the stopped try took effect, and supplies its result. For example, the authorisation of a
     * payment got no answer, and you have found its ID at the provider.
     *
     * <p>The result must match the participant's format exactly; see {@code docs/reference/values.md}. This check needs
     * the participant's codec, which a tool such as {@code coordctl} does not have. In that case, the participant makes
     * the check at its next call. If it rejects the result, the branch needs attention again.
     *
     * @param result what the try should have returned, as its codec writes it; at most 1 MiB
     * @throws IllegalArgumentException if the result is too large or rejected
     */
    boolean settle(String id, String revision, byte[] result, String who, String why);
}
