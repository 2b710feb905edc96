package io.coordkit.txn.internal;

import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import java.util.List;

/**
 * What a log has about one transaction, for operators. It contains no payloads. Immutable.
 *
 * @param epoch 0 if unknown
 * @param coordinator empty if unknown
 * @param unreadable why this version cannot read the branches; empty if it can
 */
public record TxnEntry(
        TxnStatus status, long epoch, String coordinator, TxnFacts facts, List<Branch> branches, String unreadable) {

    /** The gid of the entry that holds the log's random ID. That entry is no transaction. */
    public static final String IDENTITY = "coordkit:log-identity";

    /** The gid of the entry that names the service to which the log belongs. That entry is no transaction. */
    public static final String OWNER = "coordkit:log-owner";

    /** Stands for a participant or coordinator that does not exist, in entries that operators have made or must end. */
    public static final String OPERATOR = "coordkit-operator";

    /** A branch, with the size of its payload in bytes. */
    public record Branch(String id, String participant, int payloadBytes) {
        public static Branch of(TxnBranch branch) {
            return new Branch(
                    branch.id(), branch.participant(), branch.payload().size());
        }
    }

    public static TxnEntry of(TxnStatus status, TxnRecord transaction, TxnFacts facts) {
        List<Branch> branches = transaction.branches().stream().map(Branch::of).toList();
        return new TxnEntry(status, transaction.epoch(), transaction.coordinator(), facts, branches, "");
    }

    /** Returns an entry of which only the state is known. */
    public static TxnEntry of(TxnStatus status, String unreadable) {
        return new TxnEntry(status, 0, "", TxnFacts.NONE, List.of(), unreadable);
    }

    public String gid() {
        return status.gid();
    }

    /** Whether a coordinator has given up. A log may keep the mark after the transaction has finished. */
    public boolean isMarked() {
        return status.needsAttention() && !status.state().isFinished();
    }

    /** Whether the transaction stays unfinished until an operator acts. */
    public boolean needsOperator() {
        return isMarked() || (!unreadable.isEmpty() && !status.state().isFinished());
    }

    /** A short text that changes when the state, the coordinator, the mark or an error in the note changes. */
    public String version() {
        return status.state().name() + "." + epoch + "." + (isMarked() ? 1 : 0) + "." + FailureDigest.of(status.note());
    }
}
