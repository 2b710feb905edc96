package io.coordkit.txn.internal;

import io.coordkit.internal.logging.StackTraces;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.txn.ParticipantBusyException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/** Logs the calls that have failed at a server. An overload gets one line in 10 s, and no stack trace. Thread-safe. */
public final class ServerFailures {
    private final Logger log;
    private final String repetition;
    private final Throttle warnings = Throttle.forWarnings();
    private final AtomicLong suppressed = new AtomicLong();
    private final StackTraces traces = new StackTraces();

    /** @param repetition the sentence that says who repeats a call */
    public ServerFailures(Logger log, String repetition) {
        this.log = log;
        this.repetition = repetition;
    }

    public static boolean isBusy(Throwable cause) {
        return cause instanceof ParticipantBusyException || cause instanceof RejectedExecutionException;
    }

    public void report(Object call, Throwable cause) {
        if (!isBusy(cause)) {
            log.warn("{} failed: {}. {}", call, FailureText.of(cause), repetition, traces.ifDue(cause));
        } else if (warnings.tryPass()) {
            log.warn(
                    "{} was turned away as busy, and {} more calls since the last warning: {}. {}",
                    call,
                    suppressed.getAndSet(0),
                    FailureText.of(cause),
                    repetition);
        } else {
            suppressed.incrementAndGet();
        }
    }
}
