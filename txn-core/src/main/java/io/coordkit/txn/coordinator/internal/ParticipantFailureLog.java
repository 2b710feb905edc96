package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.Throttle;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.spi.BranchCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the failures of participants with their stack traces. The same failure is logged only once a minute, so an
 * outage does not fill the application's log. Two failures are the same if they have the same participant, the same
 * exception class and the same place in the code. Thread-safe.
 */
final class ParticipantFailureLog {
    private static final Logger log = LoggerFactory.getLogger(ParticipantFailureLog.class);

    private static final int MAX_CAUSES = 20;

    private final Throttle.PerKey warnings;

    ParticipantFailureLog(Scheduler clock) {
        this.warnings = new Throttle.PerKey(clock::nanoTime);
    }

    /** Logs a failure that a participant's endpoint has thrown, or with which it has completed its reply. */
    void failed(BranchCall call, Throwable failure) {
        if (!warnings.tryPass(call.participant() + ' ' + place(failure))) {
            return;
        }
        log.warn(
                "{} failed: {}. The same failure is logged with its stack trace once a minute",
                call,
                FailureText.of(failure),
                failure);
    }

    private static String place(Throwable failure) {
        Throwable root = failure;
        for (int i = 0; i < MAX_CAUSES && root.getCause() != null; i++) {
            root = root.getCause();
        }
        StackTraceElement[] frames = root.getStackTrace();
        return root.getClass().getName() + (frames.length == 0 ? "" : " " + frames[0]);
    }
}
