package io.coordkit.saga;

/**
 * What has happened to a signal. Compare it with the constants of this class. Later versions may add outcomes.
 *
 * <p>For a payment, the sender has three cases:
 *
 * <ul>
 *   <li>{@link #isTaken}: the saga uses the payment, or compensates it. Do nothing.
 *   <li>{@link #isRejected}: the saga will never take the payment. Refund it. A repeated signal is rejected again, so
 *       refund each payment only once.
 *   <li>Neither: nothing is stored or decided. Do not refund, and send the signal again later.
 * </ul>
 */
public final class SignalOutcome {
    /** This call has stored the signal. The saga will use it, or compensate it. */
    public static final SignalOutcome ACCEPTED = new SignalOutcome("ACCEPTED", true, false);

    /** An earlier call has stored this signal with an equal value. The saga may have used or compensated it since. */
    public static final SignalOutcome REPEATED = new SignalOutcome("REPEATED", true, false);

    /** An earlier call has stored this signal with another value, which stays. An example is a second payment. */
    public static final SignalOutcome DIFFERENT = new SignalOutcome("DIFFERENT", false, true);

    /** The saga has aborted without this signal, for example at the timeout. Or an operator has abandoned the saga. */
    public static final SignalOutcome TOO_LATE = new SignalOutcome("TOO_LATE", false, true);

    /** The step has no compensation, and the saga can still abort. An accepted signal could be lost then. */
    public static final SignalOutcome TOO_EARLY = new SignalOutcome("TOO_EARLY", false, false);

    /**
     * The sender's transaction sees no saga with this id. Its start may not have committed yet. Or its retention is over,
     * and it may have taken an earlier copy of the signal.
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

    /** True for {@link #ACCEPTED} and {@link #REPEATED}. */
    public boolean isTaken() {
        return isTaken;
    }

    /** True for {@link #DIFFERENT} and {@link #TOO_LATE}. */
    public boolean isRejected() {
        return isRejected;
    }

    @Override
    public String toString() {
        return name;
    }
}
