package io.coordkit.txn;

/**
 * Lets the body of a Try-Confirm-Cancel transaction add branches. The body is the application's code that {@link Tcc}
 * runs. A branch is one participant's part of a transaction. This object cannot be used after the body has returned.
 *
 * <p>Thread-safe: calls from several threads run one after the other, and each gets its own result. Branches are
 * numbered in the order of these calls, and participants store their results under these numbers. So if you run a
 * transaction again with the same global ID (gid), make the calls in the same order. Otherwise that run cannot get the
 * stored results.
 */
public interface TccTransaction {

    /** The transaction's global ID. */
    String gid();

    /**
     * Adds a branch, which is the part of the work that one participant does. The try runs after the body, in parallel
     * with those of the other enlisted branches. Its result reaches only the participant's own confirm and cancel.
     *
     * @return the branch ID. Branch IDs are numbers from 1, in the order of enlisting
     * @throws IllegalArgumentException if no participant of that name is registered, or the request is too large
     */
    <Q> String enlist(ParticipantType<Q, ?> participant, Q request);

    /**
     * Adds a branch, runs its try at once, and returns the result. So later branches can depend on the result. If the
     * transaction runs again, the participant returns the stored result, and does not repeat its work.
     *
     * <p>The first call starts the transaction's timeout. The rest of the body counts towards it. If this method throws
     * any exception, the run can no longer commit, even if the body catches the exception.
     *
     * @return the result; null if the participant's type has none
     * @throws TryFailedException if the participant has refused, or has not answered by the deadline. Do not catch it:
     *     {@code run} then returns the outcome
     * @throws IllegalArgumentException if no participant of that name is registered, or the request is too large
     */
    <Q, R> R call(ParticipantType<Q, R> participant, Q request);
}
