package io.coordkit.console.internal.saga;

import io.coordkit.saga.SagaDetails;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.Advice.Role;
import io.coordkit.txn.internal.SettleChoice;
import io.coordkit.txn.internal.TxnCommands;

/** Finds the words for resolving the call at which a saga has stopped. */
final class SagaChoices {
    private SagaChoices() {}

    static SettleChoice of(SagaDetails saga, boolean tookEffect) {
        if (SagaWaits.isUnreadable(saga)) {
            return SettleChoice.SIGNAL_DISCARDED;
        }
        if (saga.stoppedCall().filter(call -> !call.canSettle(true)).isPresent()) {
            return SettleChoice.LATE_CALL_DISMISSED;
        }
        if (saga.stoppedCall().filter(SagaDetails.Call::isCompensation).isPresent()) {
            return tookEffect ? SettleChoice.COMPENSATION_DONE : SettleChoice.COMPENSATION_AGAIN;
        }
        if (saga.abortCause().isEmpty()) {
            return tookEffect ? SettleChoice.ACTION_DONE : SettleChoice.ACTION_AGAIN;
        }
        if (tookEffect) {
            return SettleChoice.ABORTED_ACTION_DONE;
        }
        return SagaWaits.current(saga)
                        .filter(step -> step.kind().equals("remote"))
                        .isPresent()
                ? SettleChoice.ABORTED_REMOTE_ACTION_DROPPED
                : SettleChoice.ABORTED_ACTION_DROPPED;
    }

    /** The headings are also names in the JSON of {@code coordctl}, which scripts read. */
    static Advice advice(SagaDetails saga, boolean tookEffect) {
        SettleChoice choice = of(saga, tookEffect);
        String command = TxnCommands.saga(
                "settle", saga.id(), choice.flag(), "--if-revision " + saga.revision(), "--reason TEXT");
        return choice == SettleChoice.SIGNAL_DISCARDED
                ? choice.advice(Role.OTHER, "to discard it", command).by(SagaSection.DISCARD, command)
                : choice.advice(Role.REPORT, tookEffect ? "if it took effect" : "if it has no effect", command);
    }
}
