package io.coordkit.txn.spi;

import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.TxnNames;
import java.time.Instant;

/**
 * One call from a coordinator to a participant about one branch. A branch is one participant's part of a transaction.
 * Immutable.
 *
 * @param gid the transaction ID: 1 to 64 printable ASCII characters
 * @param branch the branch's ID within the transaction: 1 to 32 printable ASCII characters, the same at every retry
 * @param participant the name under which the coordinator knows the participant
 * @param operation what to do
 * @param attempt 1 for the first call of that operation by this coordinator, and one more for each retry. Another
 *     coordinator may have called before, so 1 does not prove that the branch is new
 * @param origin the coordinator that calls, and the log that has the outcome of the transaction
 * @param payload the same for all operations of the branch
 * @param reason why the branch is cancelled; empty for other operations
 */
public record BranchCall(
        String gid,
        String branch,
        String participant,
        Operation operation,
        int attempt,
        TxnOrigin origin,
        Payload payload,
        String reason) {
    public BranchCall {
        TxnNames.gid(gid);
        TxnNames.branch(branch);
        TxnNames.participant(participant);
        if (attempt < 1) {
            throw new IllegalArgumentException("attempt must be 1 or greater, was " + attempt);
        }
    }

    /** Returns the epoch of the calling coordinator, as in {@link TxnOrigin#epoch}. */
    public long epoch() {
        return origin.epoch();
    }

    /**
     * Returns the deadline of the transaction, by the clock of its log. Calls that come before the decision, such as a
     * try, are useless after the deadline. Confirm and cancel have no deadline.
     */
    public Instant deadline() {
        return origin.deadline();
    }

    @Override
    public String toString() {
        return operation + " gid=" + gid + " branch=" + branch + " participant=" + participant + " epoch=" + epoch()
                + " attempt=" + attempt;
    }
}
