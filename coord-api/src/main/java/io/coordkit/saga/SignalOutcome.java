package io.coordkit.saga;

/**
 * The outcome of sending a signal to a saga. Compare it with the constants of this class. Later versions may add
 * outcomes.
 *
 * <p>Suppose that the signal reports a payment. The sender must then handle three cases:
 *
 * <ul>
 *   <li>{@link #isTaken}: the saga uses the payment, or compensates it. Do nothing.
 *   <li>{@link #isRejected}: the saga will never take the payment. Refund it. A duplicate signal is rejected again, so
 *       refund each payment only once.
 *   <li>Neither: nothing is stored or decided. Do not refund, and send the signal again later.
 * </ul>
 */
public final class SignalOutcome {
    /** This call has stored the signal. The saga will use it, or compensate it. */
    public static final SignalOutcome ACCEPTED = new SignalOutcome("ACCEPTED", true, false);

    /** An earlier call has stored this signal with the same identity. The saga may have used or compensated it since. */
    public static final SignalOutcome REPEATED = new SignalOutcome("REPEATED", true, false);

    /** An earlier call has stored this signal with another identity, and that value stays. An example is a second payment. */
    public static final SignalOutcome DIFFERENT = new SignalOutcome("DIFFERENT", false, true);

    /** The saga has aborted without this signal, for example at the timeout. Or an operator has abandoned the saga. */
    public static final SignalOutcome TOO_LATE = new SignalOutcome("TOO_LATE", false, true);

    /**
     * The signal was not stored, so send it again later. Its step has no compensation, and the saga can still abort. If
     * the saga accepted the signal now, it could not undo the signal after an abort.
     */
    public static final SignalOutcome TOO_EARLY = new SignalOutcome("TOO_EARLY", false, false);

    /**
     * No saga with this ID is visible to the sender's transaction. Perhaps the transaction that starts the saga has not
     * committed yet. Or the saga has finished, and was deleted after its retention. In the second case, the saga may
     * have accepted the same signal earlier, so do not treat this outcome as a rejection.
     */
    public static final SignalOutcome NO_SUCH_SAGA = new SignalOutcome("NO_SUCH_SAGA", false, false);

    private final String name;
    private final boolean isTaken;
    private final boolean isRejected;

    private SignalOutcome(String name, boolean isTaken, boolean isRejected) {
        this.name = name;
        this.isTaken = isTaken;
        this.isRejected = isRejected;
    }

    /** The name of the constant. */
    public String name() {
        return name;
    }

    /**
     * Whether the saga has the signal, and will use or compensate it. True for {@link #ACCEPTED} and {@link #REPEATED}.
     */
    public boolean isTaken() {
        return isTaken;
    }

    /** Whether the saga will never take this signal. True for {@link #DIFFERENT} and {@link #TOO_LATE}. */
    public boolean isRejected() {
        return isRejected;
    }

    @Override
    public String toString() {
        return name;
    }
}
