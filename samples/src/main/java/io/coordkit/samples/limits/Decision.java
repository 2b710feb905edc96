package io.coordkit.samples.limits;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * Whether a call passes.
 *
 * @param delay if the call passes, the time before it may run. If it is rejected, the time after which the next call
 *     can pass
 */
record Decision(boolean passes, Duration delay) {
    private static final Decision AT_ONCE = new Decision(true, Duration.ZERO);

    static Decision pass() {
        return AT_ONCE;
    }

    /** @param micros in microseconds */
    static Decision passAfter(long micros) {
        return micros <= 0 ? AT_ONCE : new Decision(true, duration(micros));
    }

    /** @param micros in microseconds */
    static Decision refuse(long micros) {
        return new Decision(false, duration(micros));
    }

    private static Duration duration(long micros) {
        return Duration.of(micros, ChronoUnit.MICROS);
    }
}
