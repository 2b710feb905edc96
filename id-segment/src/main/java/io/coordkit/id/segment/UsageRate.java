package io.coordkit.id.segment;

import java.time.Duration;
import java.util.Optional;

/**
 * Measures how fast IDs are used, and calculates how many IDs to fetch. If the measured rate rises, the new rate is
 * used at once. If it falls, the average of the old and the new rate is used. The time of a measurement counts as at
 * least one second, so that a short burst does not cause a large fetch. Not thread-safe.
 */
final class UsageRate {
    private static final double WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

    private final long runwayNanos;
    private final long maxStep;
    private long windowStart;
    private long usedAtStart;
    private double idsPerNano;

    UsageRate(Duration runway, long maxStep, long now) {
        this.runwayNanos = runway.toNanos();
        this.maxStep = maxStep;
        this.windowStart = now;
    }

    /**
     * Makes a measurement.
     *
     * @param used how many IDs have been used in total
     * @param now the present time in nanoseconds
     */
    void record(long used, long now) {
        double elapsed = now - windowStart;
        double seen = (used - usedAtStart) / Math.max(elapsed, WINDOW_NANOS);
        if (seen > idsPerNano) {
            idsPerNano = seen;
        } else if (elapsed >= WINDOW_NANOS) {
            idsPerNano = (idsPerNano + seen) / 2;
        }
        if (elapsed >= WINDOW_NANOS) {
            windowStart = now;
            usedAtStart = used;
        }
    }

    /**
     * Whether the remaining IDs last for less than 1.5 times the runway, which is the configured time to fetch IDs
     * ahead.
     */
    boolean isLow(long remaining) {
        return remaining < 1.5 * runway();
    }

    /** The number of IDs to request: enough for the configured time ahead, but at most {@code maxStep}. */
    long idsToRequest() {
        return Math.min(maxStep, (long) Math.ceil(runway()));
    }

    /** How long this many IDs last; empty before any were used. */
    Optional<Duration> timeToUse(long ids) {
        return idsPerNano > 0 ? Optional.of(Duration.ofMillis((long) (ids / idsPerNano / 1e6))) : Optional.empty();
    }

    private double runway() {
        return idsPerNano * runwayNanos;
    }
}
