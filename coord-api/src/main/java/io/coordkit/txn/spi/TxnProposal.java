package io.coordkit.txn.spi;

import io.coordkit.txn.internal.TxnNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A decision that the log is asked to write. Coordinators propose commits and aborts. An abort is also proposed if a
 * participant asks for the outcome of a transaction that can no longer be decided, or if an operator ends a
 * transaction. Immutable.
 *
 * @param deadline the deadline of the transaction by the log's clock; a commit is written only before it
 * @param coordinator the coordinator that will carry out the decision: 1 to 96 printable ASCII characters
 * @param branches all branches of the transaction; empty if they are not known
 */
public record TxnProposal(
        String gid, Decision decision, Instant deadline, String coordinator, List<TxnBranch> branches) {
    /** The longest time from the beginning of a transaction to its deadline. */
    public static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    public TxnProposal {
        TxnNames.gid(gid);
        TxnNames.coordinator(coordinator);
        branches = List.copyOf(branches);
    }

    /**
     * Returns a proposal to abort the same transaction. It is used when a commit comes too late, or when the log's
     * answer to a commit was lost.
     */
    public TxnProposal aborting(String reason) {
        return new TxnProposal(gid, Decision.abort(reason), deadline, coordinator, branches);
    }
}
