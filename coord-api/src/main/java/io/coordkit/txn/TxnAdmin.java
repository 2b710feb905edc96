package io.coordkit.txn;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets operators list, retry and end transactions that do not finish by themselves. Give only operators access, because
 * this interface can end a transaction before all its participants have confirmed or cancelled. Thread-safe.
 */
public interface TxnAdmin {

    /**
     * Returns the transactions in these states that were decided at least {@code minAge} ago, oldest first.
     *
     * @param limit the greatest number of transactions to return, 1 or greater
     * @throws TxnException if the log cannot be read
     */
    List<TxnStatus> list(Set<TxnState> states, Duration minAge, int limit);

    /**
     * Returns the transactions that need an operator because the coordinator has given up on a branch, oldest first.
     *
     * @param limit the greatest number of transactions to return, 1 or greater
     * @throws TxnException if the log cannot be read
     */
    List<TxnStatus> needingAttention(int limit);

    /**
     * Returns the details of one transaction; empty if the transaction is not decided.
     *
     * @throws TxnException if the log cannot be read
     */
    Optional<TxnDetails> show(String gid);

    /**
     * Continues the second phase of a transaction that needs attention: its branches are confirmed or cancelled, as
     * decided.
     *
     * @return true if the branches are called again; false if the transaction needs no attention, so that nothing was
     *     done
     * @throws TxnException if the log did not answer
     */
    boolean retry(String gid);

    /**
     * Ends a transaction manually.
     *
     * <p>If the transaction is not decided and {@code commit} is false, it is aborted. If it is already decided in the
     * requested way, it is marked as finished, although not every branch has acknowledged the decision.
     * {@link TxnStatus#note} then keeps the reason and the open branches. Participants that ask later are still told
     * the decision.
     *
     * <p>A participant with an open branch asks for the outcome, and then confirms or cancels. If you also did that work
     * manually, it would be done twice. So this method first stops the open branches of the TCC participants in this
     * process. They need attention until you resolve or retry them with {@link BranchAdmin}. It cannot stop
     * participants in other processes, so stop their branches yourself before any manual work. The branches of an
     * undecided transaction are unknown and cancel themselves, so undo nothing manually for those.
     *
     * @param commit the outcome that the operator expects: true for a commit, false for an abort
     * @param reason who does this and why, 1 to 300 characters; the log keeps it
     * @throws IllegalStateException if the transaction is decided in the opposite way, because a decision cannot be
     *     changed. Also if {@code commit} is true and the transaction is not decided
     * @throws TxnException if the log did not answer
     * @throws io.coordkit.CoordException if the stop of a branch has failed; the transaction is not ended then
     */
    TxnStatus force(String gid, boolean commit, String reason);

    /**
     * Checks a reason for {@link #force} and returns it.
     *
     * @throws IllegalArgumentException unless the reason has 1 to 300 characters
     */
    static String requireReason(String reason) {
        if (reason.isBlank() || reason.length() > 300) {
            throw new IllegalArgumentException("reason must be 1 to 300 characters, was " + reason.length());
        }
        return reason;
    }
}
