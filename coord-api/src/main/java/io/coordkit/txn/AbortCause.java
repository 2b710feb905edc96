package io.coordkit.txn;

import io.coordkit.txn.internal.TxnNames;

/**
 * Why a transaction was aborted, in a form that programs can evaluate. {@link TxnService#abortCause} returns it.
 * {@link Outcome.Aborted} and {@link TxnStatus} have the reason as a sentence for people. Immutable.
 *
 * @param code the kind of cause
 * @param participant the name of the participant that caused the abort; empty if no participant did
 * @param businessCode the code that the participant gave to its {@link RefusedException}, such as {@code out-of-stock};
 *     empty if there is no such code
 */
public record AbortCause(AbortCode code, String participant, String businessCode) {
    public AbortCause {
        if (!participant.isEmpty()) {
            TxnNames.participant(participant);
        }
        if (!businessCode.isEmpty()) {
            TxnNames.businessCode(businessCode);
        }
    }

    /** Returns the cause of an abort that no participant has caused. */
    public static AbortCause of(AbortCode code) {
        return new AbortCause(code, "", "");
    }
}
