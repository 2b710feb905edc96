package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.StackTraces;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.spi.BranchCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the failures of participants, each with its stack trace and only once a minute. Thread-safe. */
final class ParticipantFailureLog {
    private static final Logger log = LoggerFactory.getLogger(ParticipantFailureLog.class);

    private final StackTraces traces;

    ParticipantFailureLog(Scheduler clock) {
        this.traces = new StackTraces(clock::nanoTime);
    }

    /** Logs a failure that a participant's endpoint has thrown, or with which it has completed its reply. */
    void failed(BranchCall call, Throwable failure) {
        Throwable trace = traces.ifDue(call.participant(), failure);
        if (trace == null) {
            return;
        }
        log.warn(
                "{} failed: {}. The same failure is logged with its stack trace once a minute",
                call,
                FailureText.of(failure),
                trace);
    }
}
