package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.AbortCause;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnFacts;

/**
 * The decision that the first phase proposes. Immutable.
 *
 * @param facts what the log stores besides the decision, such as the cause of an abort
 */
record ProposedDecision(Decision decision, TxnFacts facts) {
    static final ProposedDecision COMMIT = new ProposedDecision(Decision.COMMIT, TxnFacts.NONE);

    static ProposedDecision abort(AbortCause cause, String reason) {
        return new ProposedDecision(Decision.abort(reason), TxnFacts.NONE.abortedBy(cause));
    }
}
