package io.coordkit.console.internal;

import io.coordkit.console.internal.Section.Action;

/** The actions by which an operator ends a call: stop it, check its effect, and then say what has happened. */
public final class SettleActions {
    public static final String STOP = "stop";
    public static final String TOOK_EFFECT = "took-effect";
    public static final String NO_EFFECT = "no-effect";

    private SettleActions() {}

    static Action stop() {
        return new Action(
                STOP,
                "Stop the call",
                "Ends the repeats, so that you can check the call and settle it. A call that has begun may still take"
                        + " effect.",
                false);
    }

    /** @param follows what Coordkit does next */
    static Action tookEffect(String follows) {
        return new Action(
                TOOK_EFFECT,
                "It took effect",
                "You have checked that the call took effect, or have done its work by hand. " + follows,
                false,
                true);
    }

    /** @param follows what Coordkit does next */
    static Action noEffect(String follows) {
        return new Action(
                NO_EFFECT,
                "It has no effect",
                "You have checked that the call has no effect, or have undone it by hand. " + follows,
                false);
    }
}
