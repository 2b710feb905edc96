package io.coordkit.id.redis;

import io.coordkit.config.internal.SegmentSetting;

/**
 * The sizes of ID ranges in Redis. Immutable.
 *
 * @param step the least number of IDs per range, 1 to 1,000,000,000, default 1000
 * @param reserve how many IDs to reserve at a time in the durable store, called the floor; from the step to
 *     1,000,000,000,000, default 1,000,000. A restart of Redis wastes at most this many IDs
 */
public record RedisRangeOptions(int step, long reserve) {

    /** Step 1000 and reserve 1,000,000. */
    public static final RedisRangeOptions DEFAULTS =
            new RedisRangeOptions(SegmentSetting.STEP.byDefault(), SegmentSetting.RESERVE.byDefault());

    public RedisRangeOptions {
        SegmentSetting.STEP.check(step);
        SegmentSetting.RESERVE.atLeast((long) step).check(reserve);
    }
}
