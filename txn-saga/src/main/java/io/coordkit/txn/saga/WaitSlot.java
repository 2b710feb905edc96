package io.coordkit.txn.saga;

import io.coordkit.txn.Payload;

/**
 * The row of one step that waits. The signal, the timeout and an abort compete for it, and the first one wins.
 *
 * @param untilMs {@link SagaRow#NEVER} until the saga has reached the step
 * @param value empty if there is none, or if it was not read
 * @param readMs the database's time when the row was read
 */
record WaitSlot(int step, State state, long untilMs, Payload value, long readMs) {
    static final Payload NO_VALUE = Payload.of(new byte[0]);

    /** The codes are stored. */
    enum State {
        OPEN(0),
        FILLED(1),
        CLOSED(2),
        /** Filled by an operator, whose value must be read strictly. */
        FILLED_BY_HAND(3);

        final int code;

        State(int code) {
            this.code = code;
        }

        static State of(int code) {
            return values()[code];
        }
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    boolean isFilled() {
        return state == State.FILLED || state == State.FILLED_BY_HAND;
    }

    boolean isReached() {
        return untilMs != SagaRow.NEVER;
    }

    WaitSlot until(long millis) {
        return new WaitSlot(step, state, millis, value, readMs);
    }

    WaitSlot with(State next, Payload newValue) {
        return new WaitSlot(step, next, untilMs, newValue, readMs);
    }
}
