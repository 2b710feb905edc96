package io.coordkit.console.internal;

import io.coordkit.console.internal.Section.Action;
import io.coordkit.txn.internal.Advice;

/** The actions by which an operator ends a call: stop it, check its effect, and then say what has happened. */
final class SettleActions {
    private SettleActions() {}

    static Action stop() {
        return new Action(
                Advice.STOP,
                "Stop the call",
                "Coordkit makes this call no more until you settle or resume it. A call that has begun may still take"
                        + " effect.",
                false);
    }

    /** @param follows what Coordkit does next */
    static Action tookEffect(String follows) {
        return new Action(
                Advice.TOOK_EFFECT,
                "It took effect",
                "You have checked that the call took effect, or have done its work by hand. " + follows,
                false,
                true);
    }

    /** @param follows what Coordkit does next */
    static Action noEffect(String follows) {
        return new Action(
                Advice.NO_EFFECT,
                "It has no effect",
                "You have checked that the call has no effect, or have undone it by hand. " + follows,
                false);
    }
}
