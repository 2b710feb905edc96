package io.coordkit.txn.internal;

import io.coordkit.txn.spi.Operation;
import java.util.EnumSet;
import java.util.List;

/**
 * The words for each way to resolve a stopped call. The console, {@code coordctl} and the runbook all use them.
 *
 * <p>A choice is named after what Coordkit does next. A name for what has happened can be misread: an operator who has
 * refunded a charge has "undone" something, but has done the work of the compensation.
 */
public enum SettleChoice {
    ACTION_DONE(
            true,
            "An action",
            SettleChoice.CONTINUE,
            "Coordkit does not run the action again. The next step follows",
            "the action's work is done, by the call or by you"),
    ACTION_AGAIN(
            false,
            "An action",
            SettleChoice.RUN_AGAIN,
            "Coordkit runs the action again. An outside call gets a new key",
            "none of the action's work exists now. Otherwise that work is done twice"),
    ABORTED_ACTION_DONE(
            true,
            "An action of an aborted saga",
            "Compensate it",
            "Coordkit runs the compensation of this step, and then those of the earlier steps",
            "the action's work exists now, and nobody has reversed it"),
    ABORTED_ACTION_DROPPED(
            false,
            "An action of an aborted saga",
            "Do not compensate it",
            "Coordkit runs neither this action nor its compensation. It compensates the earlier steps",
            "none of the action's work exists now, because it was never done or you have reversed it"),
    ABORTED_REMOTE_ACTION_DROPPED(
            false,
            "A remote action of an aborted saga",
            "Leave it to the participant",
            "Coordkit sends the compensation, and the participant reverses only what it has done itself",
            "no work by hand remains in this step"),
    COMPENSATION_DONE(
            true,
            "A compensation",
            SettleChoice.CONTINUE,
            "Coordkit does not run this compensation again. It compensates the earlier steps",
            "the step is reversed, by the call or by you, for example with a refund by hand"),
    COMPENSATION_AGAIN(
            false,
            "A compensation",
            SettleChoice.RUN_AGAIN,
            "Coordkit runs the compensation again. An outside call gets a new key",
            "nobody has reversed the step yet. Otherwise it is reversed twice, for example with a second refund"),
    LATE_CALL_DISMISSED(
            false,
            "A call that has succeeded late",
            "Dismiss the late call",
            "Coordkit neither repeats nor reverses the late call. The saga is then as it was before this warning",
            "no surplus effect remains"),
    SIGNAL_DISCARDED(
            false,
            "A signal with an unreadable value",
            "Discard the value",
            "Coordkit deletes the value, and compensates nothing for it. Unless the saga has aborted, it waits for the"
                    + " signal again",
            "the signal stands for nothing, for example because it was sent by mistake"),
    TRY_DONE(
            true,
            "A try",
            SettleChoice.CONTINUE,
            "Coordkit does not run the try again. It confirms or cancels the reservation, as the transaction decides",
            "exactly one whole reservation exists"),
    TRY_DROPPED(
            false,
            "A try",
            "End without a cancel",
            "Coordkit ends the branch as cancelled, and makes no more calls. So it releases nothing",
            "nothing is reserved, because the try has failed or you have released the reservation"),
    CONFIRM_DONE(
            true,
            "A confirm",
            SettleChoice.CONTINUE,
            "Coordkit does not run the confirm again. The branch ends as confirmed",
            "the confirm's work is done exactly once, by the call or by you, and this branch reserves nothing else"),
    CONFIRM_AGAIN(
            false,
            "A confirm",
            SettleChoice.RUN_AGAIN,
            "Coordkit runs the confirm again. An outside call gets a new key",
            "the reservation is still open, and none of the confirm's work exists now. Otherwise it is done twice"),
    CANCEL_DONE(
            true,
            "A cancel",
            SettleChoice.CONTINUE,
            "Coordkit does not run the cancel again. The branch ends as cancelled",
            "nothing is reserved any more, for example because you have released the reservation"),
    CANCEL_AGAIN(
            false,
            "A cancel",
            SettleChoice.RUN_AGAIN,
            "Coordkit runs the cancel again. An outside call gets a new key",
            "the reservation is still open. Otherwise it may be released twice");

    /** The usual label of {@link Advice#TOOK_EFFECT}. */
    public static final String CONTINUE = "Mark as done and continue";

    /** The usual label of {@link Advice#NO_EFFECT}. */
    public static final String RUN_AGAIN = "Run it again";

    private final boolean tookEffect;
    private final String call;
    private final String label;
    private final String next;
    private final String condition;

    SettleChoice(boolean tookEffect, String call, String label, String next, String condition) {
        this.tookEffect = tookEffect;
        this.call = call;
        this.label = label;
        this.next = next;
        this.condition = condition;
    }

    public static List<SettleChoice> ofSagas() {
        return List.copyOf(EnumSet.range(ACTION_DONE, SIGNAL_DISCARDED));
    }

    public static List<SettleChoice> ofBranches() {
        return List.copyOf(EnumSet.range(TRY_DONE, CANCEL_AGAIN));
    }

    /** Returns the choice for the stopped call of a branch. */
    public static SettleChoice of(Operation call, boolean tookEffect) {
        return switch (call) {
            case CONFIRM -> tookEffect ? CONFIRM_DONE : CONFIRM_AGAIN;
            case CANCEL -> tookEffect ? CANCEL_DONE : CANCEL_AGAIN;
            default -> tookEffect ? TRY_DONE : TRY_DROPPED;
        };
    }

    /** The console's name of the action. */
    public String action() {
        return tookEffect ? Advice.TOOK_EFFECT : Advice.NO_EFFECT;
    }

    /** The option of {@code coordctl}. */
    public String flag() {
        return "--" + action();
    }

    /** The kind of call that has this choice. */
    public String call() {
        return call;
    }

    /** The words on the button. */
    public String label() {
        return label;
    }

    /** What Coordkit does next, without the last full stop. */
    public String next() {
        return next;
    }

    /** Says what Coordkit does next, and when that is right, without the last full stop. */
    public String text() {
        return next + ". Choose this only if " + condition;
    }

    /** Returns the advice that offers this choice. */
    public Advice advice(Advice.Role role, String heading, String command) {
        return new Advice(role, heading, label, text(), action(), command, "", null);
    }
}
