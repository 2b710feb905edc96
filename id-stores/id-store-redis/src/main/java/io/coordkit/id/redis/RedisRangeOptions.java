package io.coordkit.id.redis;

/**
 * The sizes of id ranges in Redis. Immutable.
 *
 * @param step the least number of ids per range, 1 to 1,000,000,000, default 1000
 * @param reserve how many ids to reserve at a time in the durable store, called the floor; from the step to
 *     1,000,000,000,000, default 1,000,000. A restart of Redis wastes at most this many ids
 */
public record RedisRangeOptions(int step, long reserve) {
    private static final int MAX_STEP = 1_000_000_000;
    static final long MAX_RESERVE = 1_000_000_000_000L;

    /** Step 1000 and reserve 1,000,000. */
    public static final RedisRangeOptions DEFAULTS = new RedisRangeOptions(1000, 1_000_000);

    public RedisRangeOptions {
        if (step < 1 || step > MAX_STEP) {
            throw new IllegalArgumentException("step must be between 1 and " + MAX_STEP + ", was " + step);
        }
        if (reserve < step || reserve > MAX_RESERVE) {
            throw new IllegalArgumentException(
                    "reserve must be between the step, " + step + ", and " + MAX_RESERVE + ", was " + reserve);
        }
    }
}
