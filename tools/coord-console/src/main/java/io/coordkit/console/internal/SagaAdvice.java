package io.coordkit.console.internal;

import io.coordkit.saga.SagaDetails;
import io.coordkit.txn.internal.TxnCommands;
import java.util.LinkedHashMap;
import java.util.Map;

/** Tells an operator what to do about a saga. Each text has at most one command, at its end. */
final class SagaAdvice {
    private static final String WHAT = "what to do";
    private static final String LATE_SUCCESS = "late-success";

    private SagaAdvice() {}

    /** Returns the texts by their headings, in the order in which to read them. */
    static Map<String, String> of(SagaDetails saga) {
        Map<String, String> advice = new LinkedHashMap<>();
        SagaDetails.Call call = saga.stoppedCall().orElse(null);
        if (saga.needsAttention() && saga.isRetrySafe()) {
            advice.put(
                    WHAT,
                    (isStopped(saga) ? "Only if nobody has done the work by hand. " : "")
                            + "Remove the cause, then run: " + TxnCommands.saga("retry", saga.id()));
        } else if (!saga.needsAttention() && !saga.state().isFinished()) {
            advice.put(
                    WHAT,
                    "Nothing, while a process with this version of the saga is running. See: coordctl saga versions");
            advice.put("if the call never ends", "Stop it, and look here again: " + stop(saga));
        }
        if (call == null) {
            return advice;
        }
        if (!call.canSettle(true)) {
            return Map.of(
                    WHAT,
                    "Check the late call. Undo it by hand, unless it is the only effect and you have reported that"
                            + " effect. Then run: " + settle(saga, "--no-effect"));
        }
        advice.put(saga.isRetrySafe() ? "if that cannot help" : WHAT, check(saga, call));
        advice.put(
                "if it took effect",
                "Also if you have done its work by hand"
                        + (call.isCompensation() ? ": " : ". If the step has a result, add --result TEXT: ")
                        + settle(saga, "--took-effect"));
        if (call.canSettle(false)) {
            advice.put("if it has no effect", "Also if you have undone it by hand: " + settle(saga, "--no-effect"));
        }
        if (saga.isCancellable() && mayResume(saga)) {
            advice.put(
                    "to undo the saga",
                    "Only if nobody has done or undone work by hand. The saga compensates all that took effect: "
                            + TxnCommands.saga("cancel", saga.id(), "--reason TEXT"));
        }
        return advice;
    }

    private static String check(SagaDetails saga, SagaDetails.Call call) {
        String check = "Wait until the " + (call.isCompensation() ? "compensation" : "action") + " of step '"
                + saga.step().orElse("") + "' no longer runs, and check its effects"
                + (call.key().isEmpty() ? "" : ", for key " + call.key());
        if (!call.isCompensation() && !saga.abortCause().isEmpty()) {
            check += ". The saga compensates an action that took effect. So if you undo it by hand, it has no effect";
        }
        return mayResume(saga)
                ? check + ". An abort or a retry would resume the saga. So before"
                        + " any work by hand, stop it and look here again: "
                        + stop(saga)
                : check;
    }

    /** Whether a deadline, a cancellation or a retry of many sagas could let this one make a call. */
    static boolean mayResume(SagaDetails saga) {
        return saga.isRetrySafe() && !isStopped(saga);
    }

    /** A stop outlasts a cancellation, and also the late success of an earlier call with its settling. */
    static boolean isStopped(SagaDetails saga) {
        boolean isStopped = false;
        boolean hasLateCall = false;
        for (SagaDetails.Change change : saga.changes()) {
            if (hasLateCall || change.action().equals(LATE_SUCCESS)) {
                hasLateCall = !change.action().equals(SettleActions.NO_EFFECT);
            } else if (!change.action().equals(SagaSection.CANCEL)) {
                isStopped = change.action().equals(SettleActions.STOP);
            }
        }
        return isStopped && saga.needsAttention();
    }

    private static String stop(SagaDetails saga) {
        return TxnCommands.saga("stop", saga.id(), "--reason TEXT");
    }

    private static String settle(SagaDetails saga, String outcome) {
        return TxnCommands.saga("settle", saga.id(), outcome, "--if-revision " + saga.revision(), "--reason TEXT");
    }
}
