package io.coordkit.console.internal.saga;

import static io.coordkit.txn.internal.Advice.WHAT_TO_DO;

import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.internal.GuardedCall;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.Advice.Role;
import io.coordkit.txn.internal.TxnCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells an operator what to do about a saga. Manual work is advised only once the saga is stopped. */
final class SagaAdvice {
    private static final String LATE_SUCCESS = "late-success";
    private static final String NO_WORK_BY_HAND = "Only if nobody has done or undone work by hand. ";
    private static final String SEND_BY_HAND = "If the sender cannot repeat a lost signal, send it by hand. First check"
            + " that the payment or other event has happened";
    private static final String SAME_VALUE = "The value must have the identity that the application would send, such as"
            + " the payment's id. If the signal has no identity, the whole value must be equal. Otherwise a later signal"
            + " fails in the application, and a person must then compare the two";

    private SagaAdvice() {}

    /** Returns the advice in the order in which to read it. */
    static List<Advice> of(SagaDetails saga, Optional<MissingDefinition> missing) {
        List<Advice> advice = new ArrayList<>();
        missing.ifPresent(definition -> advice.add(Advice.of(
                Role.RECOMMENDED,
                saga.needsAttention() ? "first" : WHAT_TO_DO,
                definition.text() + ". Until then, this saga neither continues, times out nor compensates")));
        if (missing.isPresent() && !saga.needsAttention()) {
            whileNoProcessRuns(saga).ifPresent(advice::add);
        } else if (saga.waitsFor().isPresent()) {
            advice.addAll(waiting(saga));
        } else if (isStopped(saga)) {
            saga.stoppedCall().ifPresent(call -> advice.addAll(settling(saga, call)));
            if (saga.isRetrySafe()) {
                advice.add(Advice.of(
                                Role.OTHER,
                                "to resume",
                                NO_WORK_BY_HAND + "Remove the cause first. Coordkit repeats the call with the same key")
                        .by(SagaSection.RESUME, TxnCommands.saga("retry", saga.id())));
            } else if (isRefusedByGuard(saga)) {
                advice.add(Advice.of(
                                Role.OTHER,
                                "if the participant has moved",
                                NO_WORK_BY_HAND + "If the error says that the guard row is missing, copy the rows of"
                                        + " coordkit_saga_guard to the participant's present database. Then ask it again")
                        .by(
                                SagaSection.RETRY_CHECKED,
                                TxnCommands.saga("retry", saga.id(), "--checked --reason TEXT")));
            }
        } else if (saga.needsAttention()) {
            boolean hasSignal = SagaWaits.current(saga)
                    .filter(step -> step.state().equals(SagaWaits.SIGNALLED))
                    .isPresent();
            String text = hasSignal
                    ? "The signal has come meanwhile. Retry the saga if it does not continue by itself"
                    : "Remove the cause, and then retry the saga";
            advice.add(retry(saga, Role.RECOMMENDED, WHAT_TO_DO, text));
            stop(saga, "if that cannot help", "A deadline or a retry could resume the saga")
                    .ifPresent(advice::add);
        } else if (!saga.state().isFinished()) {
            advice.add(whileRunning(saga));
            stop(saga, "if the call never ends", "The saga still makes its call")
                    .ifPresent(advice::add);
            if (saga.attempts() > 0) {
                advice.add(retry(saga, Role.OTHER, "to repeat it now", "End the wait before the next attempt"));
            }
        }
        if (saga.isCancellable()) {
            advice.add(Advice.of(
                            Role.OTHER,
                            "to undo the saga",
                            NO_WORK_BY_HAND + "Abort the saga, so that it compensates all that took effect"
                                    + afterCancel(saga)
                                    + (isStopped(saga) && !SagaWaits.isUnreadable(saga)
                                            ? ". If it stays stopped, you must then resume or settle its call"
                                            : ""))
                    .by(SagaSection.CANCEL, change("cancel", saga)));
        }
        boolean isSafeFromCalls = isStopped(saga) || (saga.needsAttention() && !SagaWaits.hasCall(saga));
        if (isSafeFromCalls && !saga.state().isFinished()) {
            advice.add(Advice.of(
                            Role.OTHER,
                            "last resort",
                            "If the saga can never continue, end it without any compensation. Then repair the data of"
                                    + " all its steps by hand" + afterAbandon(saga))
                    .by(SagaSection.ABANDON, change("abandon", saga)));
        }
        return advice;
    }

    private static Advice whileRunning(SagaDetails saga) {
        if (saga.attempts() > 0 && !saga.lastError().isEmpty()) {
            return Advice.of(
                    Role.RECOMMENDED,
                    WHAT_TO_DO,
                    "Remove the cause of the last error. The saga retries its call by itself");
        }
        return Advice.of(
                        Role.RECOMMENDED,
                        WHAT_TO_DO,
                        "Nothing, while a process with this version of the saga is running")
                .by("coordctl saga versions")
                .hint("This counts the sagas without one");
    }

    private static Optional<Advice> whileNoProcessRuns(SagaDetails saga) {
        return SagaWaits.takesSignal(saga)
                ? Optional.of(signal(saga, Role.OTHER, "if the signal is lost", SEND_BY_HAND))
                : stop(saga, "before any work by hand", "A process may start and make the saga's call");
    }

    /** A step that waits has no call to stop, check or resolve. */
    private static List<Advice> waiting(SagaDetails saga) {
        if (SagaWaits.isUnreadable(saga)) {
            return List.of(
                    signal(saga, Role.RECOMMENDED, WHAT_TO_DO, "Send the signal again with a correct value"),
                    retry(
                            saga,
                            Role.OTHER,
                            "if the step can read it now",
                            "After a deploy, let the step read the same value again"),
                    SagaChoices.advice(saga, false));
        }
        if (SagaWaits.isOverdue(saga)) {
            return List.of(
                    signal(
                            saga,
                            Role.RECOMMENDED,
                            WHAT_TO_DO,
                            "A late signal still continues the saga by itself. " + SEND_BY_HAND),
                    retry(saga, Role.OTHER, "to wait again", "Wait for the signal again, with a new timeout"));
        }
        Advice nothing = Advice.of(
                Role.RECOMMENDED,
                WHAT_TO_DO,
                "Nothing. After the wait, any process with this version of the saga continues it");
        return SagaWaits.takesSignal(saga)
                ? List.of(nothing, signal(saga, Role.OTHER, "if the signal is lost", SEND_BY_HAND))
                : List.of(nothing);
    }

    private static Advice signal(SagaDetails saga, Role role, String heading, String text) {
        String command = TxnCommands.saga(
                "signal", saga.id(), "--value TEXT", "--if-revision " + saga.revision(), "--reason TEXT");
        return Advice.of(role, heading, text + ". " + SAME_VALUE).by(SagaSection.SIGNAL, command);
    }

    /** Returns what a cancellation means for the saga's signals, as sentences that follow another one; may be empty. */
    static String afterCancel(SagaDetails saga) {
        if (SagaWaits.isUnreadable(saga)) {
            return ". It then stops again at the unreadable signal, until you correct or discard that value";
        }
        return SagaWaits.signals(saga).findAny().isPresent()
                ? ". An accepted signal is compensated too, so do not undo it by hand"
                : "";
    }

    /** As {@link #afterCancel}, for abandoning. */
    static String afterAbandon(SagaDetails saga) {
        List<String> unused = saga.steps().stream()
                .filter(SagaWaits::holdsSignal)
                .map(step -> "'" + step.name() + "'")
                .toList();
        return (unused.isEmpty() ? "" : ". These accepted signals are NOT compensated: " + String.join(", ", unused))
                + (SagaWaits.expectsSignals(saga)
                        ? ". A signal that has not come yet is answered TOO_LATE, so leave its refund to the application"
                        : "");
    }

    private static Advice retry(SagaDetails saga, Role role, String heading, String text) {
        return Advice.of(role, heading, text).by(Advice.RETRY, TxnCommands.saga("retry", saga.id()));
    }

    private static Optional<Advice> stop(SagaDetails saga, String heading, String danger) {
        Advice stop =
                Advice.of(Role.STOP, heading, danger + ". So stop it before any work by hand, and look here again");
        return SagaWaits.hasCall(saga) ? Optional.of(stop.by(Advice.STOP, change("stop", saga))) : Optional.empty();
    }

    private static List<Advice> settling(SagaDetails saga, SagaDetails.Call call) {
        if (!call.canSettle(true)) {
            return List.of(
                    Advice.of(
                            Role.CHECK,
                            WHAT_TO_DO,
                            "Check the late call. Undo it by hand, unless it is the only effect and you have marked the"
                                    + " call as done"),
                    SagaChoices.advice(saga, false));
        }
        List<Advice> advice = new ArrayList<>();
        advice.add(Advice.of(Role.CHECK, WHAT_TO_DO, check(saga, call)));
        stillRunning(saga).ifPresent(text -> advice.add(Advice.of(Role.CHECK, "if it has timed out", text)));
        advice.add(SagaChoices.advice(saga, true)
                .hint(call.isCompensation() ? "" : "If the step has a result, add --result TEXT"));
        if (call.canSettle(false)) {
            advice.add(SagaChoices.advice(saga, false));
        }
        return advice;
    }

    /** A stop rolls a local step back. It cannot end a call at another service, and a late effect may go unnoticed. */
    private static Optional<String> stillRunning(SagaDetails saga) {
        return SagaWaits.current(saga)
                .filter(step ->
                        saga.isRetrySafe() && List.of("remote", "outside").contains(step.kind()))
                .map(step -> step.participant().isEmpty()
                        ? "A call without an answer may still run at the service. Make sure there that it has ended, before you do any work by hand"
                        : "A call without an answer may still run at '" + step.participant()
                                + "'. Its writes are invisible until it commits."
                                + " So restart that participant before you check or do any work by hand. It is safer to resume"
                                + " the saga, because a repeat cannot take effect twice");
    }

    private static String check(SagaDetails saga, SagaDetails.Call call) {
        return "Wait until the " + (call.isCompensation() ? "compensation" : "action") + " of step '"
                + saga.step().orElse("") + "' no longer runs, and check its effects"
                + (call.key().isEmpty() ? "" : ", for key " + call.key())
                + ". If only a part of its work is done, do the rest by hand";
    }

    /**
     * Whether the saga makes no call until an operator acts on this saga alone, so that manual work is safe. A saga
     * that has only failed is not stopped: its deadline, a cancellation or a retry of many sagas can resume it.
     */
    static boolean isStopped(SagaDetails saga) {
        return saga.needsAttention() && (!saga.isRetrySafe() || hasOperatorsStop(saga));
    }

    static boolean isRefusedByGuard(SagaDetails saga) {
        return saga.stoppedCall().orElse(null) instanceof GuardedCall call && call.isRefusedByGuard();
    }

    /** A stop outlasts a cancellation, and also the late success of an earlier call with its resolution. */
    private static boolean hasOperatorsStop(SagaDetails saga) {
        boolean isStopped = false;
        boolean hasLateCall = false;
        for (SagaDetails.Change change : saga.changes()) {
            if (hasLateCall || change.action().equals(LATE_SUCCESS)) {
                hasLateCall = !change.action().equals(Advice.NO_EFFECT);
            } else if (!change.action().equals(SagaSection.CANCEL)) {
                isStopped = change.action().equals(Advice.STOP);
            }
        }
        return isStopped;
    }

    private static String change(String verb, SagaDetails saga) {
        return TxnCommands.saga(verb, saga.id(), "--reason TEXT");
    }
}
