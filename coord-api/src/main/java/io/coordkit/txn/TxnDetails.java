package io.coordkit.txn;

import java.util.List;

/**
 * The details of one decided transaction, for operators. Immutable.
 *
 * @param epoch 1 when the transaction is decided, and one more each time a coordinator takes the transaction over
 * @param coordinator the coordinator that carries out the decision, by its ID in the log
 */
public record TxnDetails(TxnStatus status, long epoch, String coordinator, List<Branch> branches) {
    public TxnDetails {
        branches = List.copyOf(branches);
    }

    /**
     * The progress of one branch in the second phase. If several coordinators have called the participant,
     * {@code attempts} and {@code lastResult} cover only the calls of the coordinator whose {@link TxnAdmin#show}
     * returned this object.
     *
     * @param acknowledged whether the participant has confirmed or cancelled
     * @param attempts how often that coordinator has told the participant to confirm or cancel
     * @param lastResult the result of the last attempt; empty if there was none
     */
    public record Branch(String id, String participant, boolean acknowledged, int attempts, String lastResult) {}
}
