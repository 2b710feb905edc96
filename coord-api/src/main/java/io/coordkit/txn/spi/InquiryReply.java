package io.coordkit.txn.spi;

import io.coordkit.txn.internal.BranchIdentity;

/**
 * A transaction log's answer to a participant that asks for the outcome of one branch. A branch is one participant's
 * part of a transaction.
 */
public sealed interface InquiryReply {

    /** The transaction may still be committed or aborted. The participant must ask again later. */
    record Undecided() implements InquiryReply {}

    /**
     * The transaction is durably decided, and the participant must confirm the branch.
     *
     * @param epoch the epoch of the transaction, as in {@link TxnOrigin#epoch}
     */
    record Confirm(long epoch) implements InquiryReply {}

    /**
     * The transaction is durably decided, and the participant must cancel the branch.
     *
     * @param epoch the epoch of the transaction, as in {@link TxnOrigin#epoch}
     * @param reason why the branch is cancelled, in a sentence
     */
    record Cancel(long epoch, String reason) implements InquiryReply {}

    /**
     * Returns the answer to an outcome query about a decided transaction. The answer is to confirm if the commit has a
     * branch with the outcome query's branch ID, participant and payload. Values that the outcome query lacks are not
     * compared. Otherwise, the answer is to cancel.
     *
     * @param transaction the entry in the log
     */
    static InquiryReply to(Inquiry inquiry, TxnRecord transaction) {
        return about(BranchIdentity.of(inquiry), transaction);
    }

    /**
     * Returns the answer about the branch with this ID. This method compares only the ID. Prefer {@link #to}, which
     * also compares the participant and the payload. So it does not confirm a different reservation that another run of
     * the gid made under the same branch ID.
     *
     * @param transaction the entry in the log
     */
    static InquiryReply of(TxnRecord transaction, String branch) {
        return about(BranchIdentity.of(transaction.gid(), branch), transaction);
    }

    private static InquiryReply about(BranchIdentity branch, TxnRecord transaction) {
        long epoch = transaction.epoch();
        if (!transaction.decision().isCommit()) {
            return new Cancel(epoch, transaction.reason());
        }
        return switch (branch.compareWithDecided(transaction)) {
            case NONE -> new Confirm(epoch);
            case PARTICIPANT -> new Cancel(epoch, "another run has committed this branch id with another participant");
            case REQUEST -> new Cancel(epoch, "another run has committed this branch id with another request");
            case LOG, GID, NUMBER -> new Cancel(epoch, "the transaction was committed without this branch");
        };
    }
}
