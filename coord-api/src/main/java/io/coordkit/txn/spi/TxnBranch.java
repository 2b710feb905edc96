package io.coordkit.txn.spi;

import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.TxnNames;

/**
 * One participant's part of a transaction, as the log stores it. Immutable.
 *
 * @param id unique within the transaction: 1 to 32 printable ASCII characters
 * @param participant the name under which the coordinator knows the participant
 * @param payload passed to all operations of the branch
 */
public record TxnBranch(String id, String participant, Payload payload) {
    public TxnBranch {
        TxnNames.branch(id);
        TxnNames.participant(participant);
    }
}
