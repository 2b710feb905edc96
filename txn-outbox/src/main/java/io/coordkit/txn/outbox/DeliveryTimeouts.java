package io.coordkit.txn.outbox;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;

/**
 * The timeouts of deliveries. A return after the interrupt acknowledges nothing, because the destination may have given
 * up. So a slow destination can succeed only if the retry gets a longer timeout. The stored error names the timeout
 * that was exceeded, in the same words in all versions, and any process continues from there.
 */
record DeliveryTimeouts(Duration first) {
    private static final int MAX_TIMES = 8;
    private static final String TIMEOUT = "No answer within ";

    static String error(Duration exceeded) {
        return TIMEOUT + exceeded;
    }

    Duration longest() {
        return first.multipliedBy(MAX_TIMES);
    }

    /** Returns the limit of the attempt that follows this error. */
    Duration after(String error) {
        if (!error.startsWith(TIMEOUT)) {
            return first;
        }
        try {
            Duration twice = Duration.parse(error.substring(TIMEOUT.length())).multipliedBy(2);
            return Collections.max(List.of(first, Collections.min(List.of(twice, longest()))));
        } catch (DateTimeParseException | ArithmeticException e) { // a destination's own exception has these words
            return first;
        }
    }
}
