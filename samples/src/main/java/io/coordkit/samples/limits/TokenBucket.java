package io.coordkit.samples.limits;

/**
 * A bucket holds up to {@code burst} tokens. It gets {@code calls} tokens per period, evenly over time. Each call takes
 * one token, and is rejected if there is none.
 *
 * <p><b>At worst {@code burst + calls - 1} calls pass within any window of one period:</b> a full bucket at its start,
 * and all tokens that arrive until its end. Choose this algorithm if callers are idle for some time and then need
 * several calls at once.
 */
final class TokenBucket implements Meter {
    private final Limit limit;
    private double tokens;
    private long at;

    TokenBucket(Limit limit) {
        this.limit = limit;
        this.tokens = limit.burst();
    }

    @Override
    public synchronized Decision request(long now) {
        double present = Math.min(limit.burst(), tokens + limit.callsIn(now - at));
        if (present < 1) {
            return Decision.refuse(limit.timeFor(1 - present));
        }
        tokens = present - 1;
        at = now;
        return Decision.pass();
    }
}
