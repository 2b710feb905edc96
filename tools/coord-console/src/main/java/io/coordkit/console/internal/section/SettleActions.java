package io.coordkit.console.internal.section;

import io.coordkit.console.internal.section.Section.Action;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.SettleChoice;

/** The actions by which an operator ends a call: stop it, check its effect, and choose what Coordkit does next. */
public final class SettleActions {
    private SettleActions() {}

    public static Action stop() {
        return new Action(
                Advice.STOP,
                "Stop the call",
                "Coordkit stops retrying this call until you resume it or resolve it manually. A call in"
                        + " flight may still take effect.",
                false);
    }

    /** The page of an item takes the words for this action and the next one from the {@link SettleChoice} for its call. */
    public static Action tookEffect() {
        return new Action(Advice.TOOK_EFFECT, SettleChoice.CONTINUE, "", false, true);
    }

    public static Action noEffect() {
        return new Action(Advice.NO_EFFECT, SettleChoice.RUN_AGAIN, "", false);
    }
}
