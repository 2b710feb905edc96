package io.coordkit.samples.limits;

/**
 * Calls go into a bucket and leave it evenly, {@code calls} per period. So a call runs at once or waits for its turn.
 * If {@code burst} calls wait already, the call is rejected.
 *
 * <p><b>At worst {@code calls} calls pass within any window of one period</b>, and they are evenly spaced. Choose this
 * algorithm to protect a system that cannot serve several calls at once, and if callers can wait.
 */
final class LeakyBucket implements Meter {
    private final Limit limit;
    private double level;
    private long at;

    LeakyBucket(Limit limit) {
        this.limit = limit;
    }

    @Override
    public synchronized Decision request(long now) {
        double ahead = Math.max(0, level - limit.callsIn(now - at));
        if (ahead > limit.burst()) {
            return Decision.refuse(limit.timeFor(ahead - limit.burst()));
        }
        level = ahead + 1;
        at = now;
        return Decision.passAfter(limit.timeFor(ahead));
    }
}
