package io.coordkit.txn.saga;

import java.time.Duration;

/** Counts the open sagas of each version for the metrics, if the application has an observer. Not thread-safe. */
final class OpenSagaCounter {
    private static final int POLLS_BETWEEN_COUNTS = 10;

    /** A slow count postpones the next one, so that counting takes at most 1 % of the time. */
    private static final int COUNTING_DIVISOR = 100;

    private final SqlSagaAdmin admin;
    private final SagaReports reports;
    private final Duration pollInterval;
    private long nextCount = System.nanoTime();

    OpenSagaCounter(SqlSagaAdmin admin, SagaReports reports, Duration pollInterval) {
        this.admin = admin;
        this.reports = reports;
        this.pollInterval = pollInterval;
    }

    void countIfDue() {
        long now = System.nanoTime();
        if (reports.isObserved && now - nextCount >= 0) {
            reports.counted(admin.versions());
            long usual = POLLS_BETWEEN_COUNTS * pollInterval.toNanos();
            nextCount = now + Math.max(usual, COUNTING_DIVISOR * (System.nanoTime() - now));
        }
    }
}
