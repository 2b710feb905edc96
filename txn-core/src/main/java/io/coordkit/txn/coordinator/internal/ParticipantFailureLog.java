package io.coordkit.txn.coordinator.internal;

import io.coordkit.time.Scheduler;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.spi.BranchCall;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the failures of participants with their stack traces. The same failure is logged only once a minute, so an
 * outage does not fill the application's log. Two failures are the same if they have the same participant, the same
 * exception class and the same place in the code. Thread-safe.
 */
final class ParticipantFailureLog {
    private static final Logger log = LoggerFactory.getLogger(ParticipantFailureLog.class);
    private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();
    /**
     * The maximum number of remembered failures. No usual program has so many. The limit protects the memory if classes
     * are generated at run time.
     */
    private static final int MAX_PLACES = 1_000;

    private static final int MAX_CAUSES = 20;

    private final Scheduler clock;
    private final ConcurrentMap<String, Long> logged = new ConcurrentHashMap<>();

    ParticipantFailureLog(Scheduler clock) {
        this.clock = clock;
    }

    /** Logs a failure that a participant's endpoint has thrown, or with which it has completed its reply. */
    void failed(BranchCall call, Throwable failure) {
        long now = clock.nanoTime();
        String place = call.participant() + ' ' + place(failure);
        Long last = logged.get(place);
        if (last != null && now - last < PAUSE_NANOS) {
            return;
        }
        if (logged.size() >= MAX_PLACES) {
            logged.clear();
        }
        logged.put(place, now);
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
