package io.coordkit.id.segment;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SegmentSetting;
import java.time.Duration;

/**
 * How a {@link SegmentIds} generator fetches ranges of IDs from the store, and how threads share these IDs. Immutable.
 *
 * <p>Defaults: {@code mode} strict, {@code runway} 1 min, {@code maxStep} 1,000,000 IDs, {@code patience} 10 s.
 *
 * @param mode how the threads of a process share the fetched IDs
 * @param runway how far ahead IDs are fetched, as a time; 0 to 1 day. The generator tries to have enough IDs for this
 *     time at the recent rate of use. So the store can be down for about this long before callers have to wait. However
 *     fast IDs are used, at most {@value SegmentSupply#MAX_AHEAD} ranges are kept in addition to the current one. If
 *     {@code maxStep} is 1 and each range has only one ID, one range is kept
 * @param maxStep the greatest number of IDs to request in one call to the store, 1 to 1,000,000,000. The generator
 *     requests fewer if IDs are used slowly. The store may return more if its own step is greater
 * @param patience the maximum wait when no fetched IDs are left, 1 ms to 1 h. After this time, the caller gets an
 *     exception
 */
public record SegmentOptions(SegmentMode mode, Duration runway, int maxStep, Duration patience) {

    /** The default options. */
    public static final SegmentOptions DEFAULTS = of(Settings.NONE);

    public SegmentOptions {
        SegmentSetting.RUNWAY.check(runway);
        SegmentSetting.MAX_STEP.check(maxStep);
        SegmentSetting.PATIENCE.check(patience);
    }

    static SegmentOptions of(Settings settings) {
        return new SegmentOptions(
                SegmentSetting.MODE.choice(settings, SegmentMode.class),
                SegmentSetting.RUNWAY.get(settings),
                SegmentSetting.MAX_STEP.get(settings),
                SegmentSetting.PATIENCE.get(settings));
    }

    /** Returns these options with another {@code mode}. */
    public SegmentOptions withMode(SegmentMode other) {
        return new SegmentOptions(other, runway, maxStep, patience);
    }

    /** Returns these options with another {@code runway}. */
    public SegmentOptions withRunway(Duration other) {
        return new SegmentOptions(mode, other, maxStep, patience);
    }

    /** Returns these options with another {@code maxStep}. */
    public SegmentOptions withMaxStep(int other) {
        return new SegmentOptions(mode, runway, other, patience);
    }

    /** Returns these options with another {@code patience}. */
    public SegmentOptions withPatience(Duration other) {
        return new SegmentOptions(mode, runway, maxStep, other);
    }
}
